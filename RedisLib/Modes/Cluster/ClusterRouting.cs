using RedisLib.Connections;
using RedisLib.Routing;
using RedisLib.Slots;

namespace RedisLib.Modes.Cluster;

/// <summary>An immutable routing table that pairs a slot map with the connections to its nodes.</summary>
internal sealed class ClusterRouting
{
    private readonly ServingNodes[] _shards;

    private ClusterRouting(SlotMap map, ServingNodes[] shards)
    {
        Map = map;
        _shards = shards;
    }

    public static ClusterRouting Empty { get; } = new(SlotMap.Empty, []);

    /// <summary>Gets the mapping of hash slots to shards.</summary>
    public SlotMap Map { get; }

    /// <summary>Gets the master and replica connections for each shard.</summary>
    public IReadOnlyList<ServingNodes> Shards => _shards;

    /// <summary>Gets a value indicating whether every slot has a connected master.</summary>
    public bool HasAllMasters => Map.IsComplete && Array.TrueForAll(_shards, shard => shard.Master is { IsConnected: true });

    /// <summary>Creates a routing table for a slot map, opening connections to its nodes as needed.</summary>
    /// <param name="map">The slot map.</param>
    /// <param name="replicas">The replicas that can serve reads.</param>
    /// <param name="nodes">The connection pool.</param>
    public static ClusterRouting Create(SlotMap map, ClusterReplicas replicas, NodePool nodes) =>
        new(map, [.. map.Shards.Select(shard => new ServingNodes(
            nodes.Get(shard.Master),
            [.. shard.Replicas.Where(replicas.InSync.Contains).Select(nodes.Get)],
            [.. shard.Replicas.Where(replicas.Stale.Contains).Select(nodes.Get)])
        {
            // During a slot migration, or after an interrupted one, some keys are on the target node.
            // Only the master sends redirections for those keys.
            MayReplicasLackKeys = true,
        })]);

    /// <summary>
    /// Returns the nodes that serve a slot. For <see cref="CommandKeys.NoSlot"/>, returns any shard that has a connected master.
    /// </summary>
    public ServingNodes GetServingNodes(int slot, int start)
    {
        if (slot >= 0)
        {
            var index = Map.GetShardIndex(slot);
            return index < 0 ? ServingNodes.None : _shards[index];
        }

        for (var i = 0; i < _shards.Length; i++)
        {
            var shard = _shards[(int)((uint)(start + i) % (uint)_shards.Length)];
            if (shard.Master is { IsConnected: true })
            {
                return shard;
            }
        }

        return ServingNodes.None;
    }
}
