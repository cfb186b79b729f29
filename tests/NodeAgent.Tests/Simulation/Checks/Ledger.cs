using NodeAgent.Core.Settings;
using NodeAgent.Tests.Simulation.Platform;
using NodeAgent.Tests.Simulation.Runtime;
using NodeAgent.Tests.Simulation.Servers;

namespace NodeAgent.Tests.Simulation.Checks;

/// <summary>Records the acknowledged writes, and fails the run if one is lost without a documented exception for that write.</summary>
internal sealed class Ledger(World world)
{
    /// <summary>The time in which a healthy primary must have recorded that a replica lacks a write.</summary>
    public const int Window = 3000;

    private readonly Dictionary<int, ShardHistory> _shards = [];
    private readonly Dictionary<RedisServer, (long Since, long Until)> _failures = [];

    /// <summary>Writes that a primary hadn't saved when it crashed, and the nodes that couldn't reach it at that time.</summary>
    /// <remarks>Such a node may have the write, but can't prove that its data is newer than the primary's.</remarks>
    private readonly HashSet<(Write Write, SimulatedNode Primary, SimulatedNode Other)> _unprovable = [];

    public bool IsWriting { get; set; } = true;

    /// <summary>Gets or sets a value indicating whether the user has accepted losses, by forcing a promotion.</summary>
    public bool IsForced { get; set; }

    /// <summary>Gets a value indicating whether any primary has failed during the run.</summary>
    /// <remarks>A primary also counts as failed if a majority of the voters is unreachable or has a full disk.</remarks>
    public bool HasPrimaryFailed { get; private set; }

    public int LostWrites => _shards.Values.Sum(shard => shard.Acknowledged.Count(write => write.Excuse is not null));

    private Scheduler Scheduler => world.Scheduler;

    private long Now => Scheduler.Now;

    public ShardHistory this[int shard] => _shards.GetValueOrDefault(shard) ?? (_shards[shard] = new());

    /// <summary>Records a write that a Raft group has committed.</summary>
    public void Commit(Write write)
    {
        if (write.Previous != this[0].Acknowledged.LastOrDefault())
        {
            Scheduler.Fail("a second Raft group was created, and accepts writes");
        }

        this[0].Acknowledged.Add(write);
    }

    public void Acknowledge(RedisServer server, Write write)
    {
        var shard = this[write.Shard];
        shard.Acknowledged.Add(write);
        CheckForFailure(server.Node);
        var hasFailed = _failures.TryGetValue(server, out var failure) && Now - failure.Until <= Window;
        write.IsExposed = write.IsLate = hasFailed;
        if (server == shard.Primary)
        {
            return;
        }

        // A cluster's server fences itself only when its own view has no majority. A node that hangs can't until it resumes.
        var since = server.Cluster is null ? failure.Since : Math.Max(failure.Since, world.Faults.LastPartition);
        var fenceTime = Math.Max(since + world.Options.DetectionTime, server.Node.LastHang) + Window;
        var isUnaware = Now <= fenceTime || server.Cluster is { HasVoterWithoutAddress: true };
        write.Excuse = IsForced ? "forced promotion" : hasFailed && isUnaware ? "a replaced primary hadn't noticed yet" : null;
        if (write.Excuse is not null)
        {
            return;
        }

        // If the new primary has exited, the old one can take over again, provided that no more writes are lost.
        if (shard.Primary is { Process.IsAlive: false } && !shard.FindMissing(write).Any())
        {
            (shard.Primary, shard.TermStart, shard.LastTrouble) = (server, server.MasterSince, Now);
            return;
        }

        Scheduler.Fail($"{server.Node} acknowledged {write}, although {shard.Primary!.Node} had replaced it");
    }

    /// <summary>Checks the copy of a master that accepts writes or overwrites a replica, if it has just begun to.</summary>
    public void OnServing(RedisServer server, int index)
    {
        var shard = this[index];
        if (server.MasterSince < shard.TermStart && shard.Primary is { Process.IsAlive: true, Replication.IsMaster: true })
        {
            return;
        }

        var isCurrent = server == shard.Primary && server.MasterSince == shard.TermStart;
        if (isCurrent
            || (server.MasterSince < shard.TermStart && _failures.TryGetValue(server, out var last) && Now - last.Until <= Window))
        {
            return;
        }

        Scheduler.Log(server.Process.Name, $"SERVES shard {index} with {server.Data}");
        ExposeIfFormerPrimaryIsPartitioned(shard, server.Node);
        (shard.Primary, shard.TermStart, shard.LastTrouble) = (server, server.MasterSince, Now);
        foreach (var write in shard.FindMissing(server.Data))
        {
            var holder = world.Nodes.Find(node => IsAvailable(node, server.Node, write));
            write.Excuse = IsForced ? "forced promotion" : write.IsExposed && holder is null ? "its primary failed" : null;
            if (write.Excuse is null)
            {
                Scheduler.Fail($"{server.Node} became the primary without {write}, " + (write.IsExposed
                    ? $"although {holder} had it and was reachable"
                    : "although no primary failed within seconds of that write"));
                return;
            }
        }
    }

    /// <summary>Records that a node's server is about to end without a shutdown.</summary>
    public void OnCrash(SimulatedNode node)
    {
        (node.LastFault, node.LastCrash) = (Now, Now);
        foreach (var shard in _shards.Values.Where(shard => shard.Primary is not null && shard.Primary == node.Redis))
        {
            Expose(shard);
            if (node.Redis!.Storage.IsAofOn)
            {
                _unprovable.UnionWith(
                    from write in shard.FindMissing(RedisStorage.ReadFiles(node))
                    from other in world.Nodes
                    where !world.Network.AreConnected(node, other)
                    select (write, node, other));
            }
        }

        HasPrimaryFailed |= _shards.Values.Any(shard => shard.Primary?.Node == node);
        OnCopyLost();
    }

    /// <summary>Updates which writes can be lost when a node's machine loses power.</summary>
    /// <remarks>A primary regards a replica that has lost power as connected for two more heartbeats.</remarks>
    public void OnPowerFailure(SimulatedNode node)
    {
        const int TwoHeartbeats = 2000;
        if (GetCopy(node) is { } copy)
        {
            var shard = this[copy.Shard];
            shard.LastTrouble = Now + TwoHeartbeats;

            // A successor that has just taken over is the primary, although it doesn't serve clients until it has flushed its AOF.
            if (node.Redis is { Replication.IsMaster: true } server && server.MasterSince > shard.TermStart
                && !shard.FindMissing(copy).Any())
            {
                Expose(shard);
            }
        }
    }

    /// <summary>Excuses the writes whose last copy is being destroyed by a fault, or by a stop without persistence.</summary>
    public void OnCopyLost() => Scheduler.After(0, () =>
    {
        foreach (var shard in _shards.Values.Where(shard => shard.Primary is not null))
        {
            FindMissing(shard, world.Nodes.Where(node => world.IsMember(node) || node == shard.Primary!.Node))
                .ForEach(write => write.Excuse = "its last copy was destroyed");
        }
    });

    /// <summary>Excuses the writes of a destroyed disk that only replicas have whose records don't show them.</summary>
    public void OnDiskLost(SimulatedNode lost)
    {
        var known = world.Nodes.Except([lost]).Where(node => node.Redis is { Replication.HasSynchronized: true, IsLoading: false }
            || (node.LastCrash is null && node.Disk.Find("record-v1") is not null));
        foreach (var (index, shard) in _shards.Where(shard => shard.Value.Primary?.Node == lost))
        {
            // Any replica can be promoted, but a node without data can't.
            var replicas = world.Nodes.Where(node => node != lost && GetCopy(node)?.Shard == index);
            var atRisk = replicas.SelectMany(node => FindMissing(shard, [node])).Intersect(FindMissing(shard, known)).ToList();
            atRisk.ForEach(write => write.Excuse = "only crashed or new replicas had it");
        }

        OnCopyLost();
    }

    /// <summary>Returns whether these nodes have every write, apart from the last ones of a primary that has failed.</summary>
    public bool IsAllDataOn(IEnumerable<SimulatedNode> nodes) =>
        _shards.Values.All(shard => FindMissing(shard, nodes).TrueForAll(write => write.IsExposed));

    public bool IsEveryWriteOn(IEnumerable<SimulatedNode> nodes) => _shards.Values.All(shard => FindMissing(shard, nodes).Count == 0);

    /// <summary>Updates which writes are secure, which are those that a primary has had time to record floors for.</summary>
    public void Observe()
    {
        foreach (var node in world.Nodes)
        {
            CheckForFailure(node);
            if (Now - node.LastCrash > Window && node.Redis is { Replication.State: LinkState.Up })
            {
                node.LastCrash = null;
            }
        }

        foreach (var shard in _shards.Values)
        {
            if (shard.Primary is not { Process.IsAlive: true, Replication.IsMaster: true } primary)
            {
                shard.LastTrouble = Now;
                continue;
            }

            HasPrimaryFailed |= primary.Node.Faults > 0;
            if (world.IsTroubled && (primary.Node.Faults > 0 || !HasQuorum(primary.Node, voter => voter is { IsRunning: true, Faults: 0 })))
            {
                shard.LastTrouble = Now;
            }

            // Voters that can't save the floors forget them when they restart.
            if (world.Faults.IsAnyActive && !HasQuorum(primary.Node, voter => !voter.Disk.IsFull))
            {
                HasPrimaryFailed = true;
                shard.LastTrouble = Now;
                Expose(shard);
            }

            // As in stock Redis, a replica that is connected can be promoted however far it lags.
            if (primary.Replication.Replicas.Exists(link => link.DrainTime > Now || link.Socket.Peer.Node.PacketLoss > 0))
            {
                shard.LastTrouble = Now;
            }

            var writes = shard.Acknowledged;
            for (; shard.Secured < writes.Count && Now - Math.Max(writes[shard.Secured].Time, shard.LastTrouble) > Window; shard.Secured++)
            {
                writes[shard.Secured].IsExposed = false;
            }
        }
    }

    private static List<Write> FindMissing(ShardHistory shard, IEnumerable<SimulatedNode> nodes)
    {
        var missing = shard.FindMissing(null).ToHashSet();
        foreach (var node in nodes)
        {
            for (var copy = GetCopy(node); copy is not null; copy = copy.Previous)
            {
                missing.Remove(copy);
            }
        }

        return [.. missing];
    }

    private static Write? GetCopy(SimulatedNode node) =>
        node.Disk.Find("is-removed") is not null || node.Redis is { HasUndatedData: true } ? null
        : node.Redis is { HasLoaded: true, IsLoading: false } server ? server.Data
        : RedisStorage.ReadFiles(node);

    private static void Expose(ShardHistory shard) => shard.Acknowledged[shard.Secured..].ForEach(write => write.IsExposed = true);

    /// <summary>Allows the loss of recent writes if a partition interrupts a handover and a crashed replica is promoted.</summary>
    /// <remarks>The former primary has stepped down, so <see cref="CheckForFailure"/> doesn't treat the partition as its failure.</remarks>
    private void ExposeIfFormerPrimaryIsPartitioned(ShardHistory shard, SimulatedNode promoted)
    {
        if (shard.Primary is { Replication.IsMaster: false } former && !world.Network.AreConnected(former.Node, promoted))
        {
            HasPrimaryFailed = true;
            shard.Acknowledged[shard.Secured..].FindAll(write => write.Time <= promoted.LastCrash).ForEach(write => write.IsExposed = true);
        }
    }

    /// <summary>Records a failure if a primary hangs, or is partitioned from a quorum.</summary>
    private void CheckForFailure(SimulatedNode node)
    {
        if (world.Faults.IsAnyActive && node.Redis is { Replication.IsMaster: true } primary
            && (node.IsHung || node.PacketLoss > 0 || !HasQuorum(node, IsUndisturbed)))
        {
            var isOngoing = _failures.TryGetValue(primary, out var failure) && Now - failure.Until <= Window;
            _failures[primary] = (isOngoing ? failure.Since : Now, Now);
            foreach (var shard in _shards.Values.Where(shard => shard.Primary == primary))
            {
                shard.LastTrouble = Now;
                Expose(shard);
            }
        }
    }

    private bool IsUndisturbed(SimulatedNode voter) => voter is { PacketLoss: 0, IsHung: false } && !(Now - voter.LastCrash <= Window);

    private bool HasQuorum(SimulatedNode primary, Func<SimulatedNode, bool> isUsable)
    {
        var voters = world.Options.Topology switch
        {
            // A replaced master keeps voting until it learns of its successor.
            NodeKind.Cluster => world.Nodes.FindAll(node => _shards.Any(shard => shard.Value.Primary?.Node == node
                || node.Redis is { HasLoaded: true, Replication.IsMaster: true } server && server.Cluster!.Owns(shard.Key))),
            NodeKind.Monitored => [.. world.Members.Where(node => node.Kind == NodeKind.Sentinel)],
            _ => [.. world.Members],
        };
        return voters.Count(voter => isUsable(voter) && world.Network.AreConnected(primary, voter)) * 2 > voters.Count;
    }

    /// <summary>Returns whether a replica had a write, knew its position, and could be asked before another node was promoted.</summary>
    private bool IsAvailable(SimulatedNode holder, SimulatedNode promoted, Write write) =>
        holder is { Faults: 0, LastCrash: null, Host.IsStopping: false }
        && !_unprovable.Contains((write, promoted, holder))
        && holder.Redis is { Replication.HasSynchronized: true, IsLoading: false } server
        && Now - Math.Max(holder.LastFault, promoted.LastNetworkFault) > Window && world.IsMember(holder)
        && !(write.Time - server.Cluster?.AssignedAt < world.Options.DetectionTime / 2) && !write.IsLate && write.IsIn(server.Data);
}
