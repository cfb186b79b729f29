namespace RedisLib.Slots;

/// <summary>An immutable mapping of the 16,384 hash slots to cluster shards.</summary>
internal sealed class SlotMap
{
    private const ushort NoShard = ushort.MaxValue;

    /// <summary>Maps each hash slot to the index of its shard in <see cref="Shards"/>.</summary>
    private readonly ushort[] _shardOfSlot;

    private SlotMap(ushort[] shardOfSlot, ClusterShard[] shards)
    {
        _shardOfSlot = shardOfSlot;
        Shards = shards;
        IsComplete = !shardOfSlot.AsSpan().Contains(NoShard);
    }

    public static SlotMap Empty { get; } = new(NoShards(), []);

    /// <summary>Gets the shards, ordered by their lowest slot.</summary>
    public IReadOnlyList<ClusterShard> Shards { get; }

    /// <summary>Gets a value indicating whether every slot is assigned to a shard.</summary>
    public bool IsComplete { get; }

    /// <summary>Gets the distinct endpoints of all masters and replicas.</summary>
    public IEnumerable<RedisEndpoint> Nodes => Shards.SelectMany(shard => shard.Replicas.Prepend(shard.Master)).Distinct();

    /// <summary>Returns the index in <see cref="Shards"/> of the shard that owns a slot, or -1 if the slot is unassigned.</summary>
    public int GetShardIndex(int slot) => _shardOfSlot[slot] is var index && index != NoShard ? index : -1;

    /// <summary>
    /// Creates a slot map from the claims of several nodes. As in Redis Cluster, the claim with the highest configuration epoch wins each
    /// slot, so stale claims are ignored.
    /// </summary>
    public static SlotMap Create(IEnumerable<SlotClaim> claims)
    {
        var shards = new List<ClusterShard>();
        var indexes = new Dictionary<RedisEndpoint, ushort>();
        var shardOfSlot = NoShards();
        foreach (var claim in claims.OrderBy(claim => claim.ConfigEpoch))
        {
            if (!indexes.TryGetValue(claim.Shard.Master, out var index))
            {
                indexes[claim.Shard.Master] = index = checked((ushort)shards.Count);
                shards.Add(claim.Shard);
            }

            shards[index] =
                claim.Shard with { Replicas = [.. shards[index].Replicas.Union(claim.Shard.Replicas)], ConfigEpoch = claim.ConfigEpoch };
            shardOfSlot.AsSpan(claim.Slots.First, claim.Slots.Count).Fill(index);
        }

        return Compact(shardOfSlot, shards);
    }

    /// <summary>Returns a slot map that is updated for a MOVED redirection.</summary>
    /// <remarks>
    /// A redirection to a replica of the same shard indicates a failover, so all of that shard's slots move. The new master is given a
    /// higher epoch than the old one.
    /// </remarks>
    public SlotMap WithMoved(int slot, RedisEndpoint master)
    {
        var current = _shardOfSlot[slot];
        if (current != NoShard && Shards[current].Master == master)
        {
            return this;
        }

        var shards = Shards.ToList();
        if (current != NoShard && shards[current].Replicas.Contains(master))
        {
            shards[current] = new ClusterShard(
                master, [.. shards[current].Replicas.Where(replica => replica != master)], shards[current].ConfigEpoch + 1);
            return new SlotMap(_shardOfSlot, [.. shards]);
        }

        var index = shards.FindIndex(shard => shard.Master == master);
        if (index < 0)
        {
            index = shards.Count;
            shards.Add(new ClusterShard(master, []));
        }

        if (current != NoShard && shards[index].ConfigEpoch <= shards[current].ConfigEpoch)
        {
            shards[index] = shards[index] with { ConfigEpoch = shards[current].ConfigEpoch + 1 };
        }

        var shardOfSlot = (ushort[])_shardOfSlot.Clone();
        shardOfSlot[slot] = (ushort)index;
        return Compact(shardOfSlot, shards);
    }

    /// <summary>
    /// Returns a copy of this map that keeps the earlier map's owner for each slot where that owner has a higher epoch. This ignores stale
    /// claims from replaced masters. Returns this instance if no slots are affected.
    /// </summary>
    public SlotMap MergeNewer(SlotMap earlier)
    {
        var shards = Shards.ToList();
        var shardOfSlot = (ushort[])_shardOfSlot.Clone();
        for (var slot = 0; slot < HashSlot.Count; slot++)
        {
            var (now, before) = (_shardOfSlot[slot], earlier._shardOfSlot[slot]);
            if (now == NoShard || before == NoShard)
            {
                continue;
            }

            var known = earlier.Shards[before];
            if (Shards[now].Master == known.Master || Shards[now].ConfigEpoch >= known.ConfigEpoch)
            {
                continue;
            }

            var index = shards.FindIndex(shard => shard.Master == known.Master);
            if (index < 0)
            {
                index = shards.Count;
                shards.Add(known);
            }
            else if (shards[index].ConfigEpoch < known.ConfigEpoch)
            {
                shards[index] = shards[index] with { ConfigEpoch = known.ConfigEpoch };
            }

            shardOfSlot[slot] = (ushort)index;
        }

        return shardOfSlot.AsSpan().SequenceEqual(_shardOfSlot) ? this : Compact(shardOfSlot, shards);
    }

    /// <summary>Returns whether another map assigns every slot to the same master as this map.</summary>
    public bool HasSameMasters(SlotMap other) =>
        _shardOfSlot.AsSpan().SequenceEqual(other._shardOfSlot)
            && Shards.Select(shard => shard.Master).SequenceEqual(other.Shards.Select(shard => shard.Master));

    /// <summary>Returns the slot ranges that a shard owns, in ascending order.</summary>
    public IReadOnlyList<SlotRange> GetSlots(ClusterShard shard)
    {
        var index = Shards.IndexOf(shard);
        return SlotRange.FromSlots(Enumerable.Range(0, HashSlot.Count).Where(slot => _shardOfSlot[slot] == index));
    }

    private static ushort[] NoShards()
    {
        var shardOfSlot = new ushort[HashSlot.Count];
        Array.Fill(shardOfSlot, NoShard);
        return shardOfSlot;
    }

    /// <summary>Creates a map that omits shards without slots and orders the remaining shards by their lowest slot.</summary>
    private static SlotMap Compact(ushort[] shardOfSlot, List<ClusterShard> shards)
    {
        var order = shardOfSlot.Where(index => index != NoShard).Distinct().ToArray();
        var newIndexes = new ushort[shards.Count];
        for (var i = 0; i < order.Length; i++)
        {
            newIndexes[order[i]] = (ushort)i;
        }

        var renumbered = Array.ConvertAll(shardOfSlot, index => index == NoShard ? NoShard : newIndexes[index]);
        return new SlotMap(renumbered, [.. order.Select(index => shards[index])]);
    }
}
