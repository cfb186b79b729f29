using RedisLib.Connections;
using RedisLib.Routing;
using RedisLib.Slots;

namespace RedisLib.Modes.Cluster;

/// <summary>A slot map with the connections to its nodes. Immutable.</summary>
internal sealed class ClusterRouting
{
    private readonly ServingNodes[] _shards;

    private ClusterRouting(SlotMap map, ServingNodes[] shards)
    {
        Map = map;
        _shards = shards;
    }

    public static ClusterRouting Empty { get; } = new(SlotMap.Empty, []);

    /// <summary>The slots with their masters.</summary>
    public SlotMap Map { get; }

    /// <summary>Each master with its replicas.</summary>
    public IReadOnlyList<ServingNodes> Shards => _shards;

    /// <summary>Whether every slot has a master that is connected.</summary>
    public bool IsSettled => Map.IsComplete && Array.TrueForAll(_shards, shard => shard.Master is { IsConnected: true });

    /// <summary>Connects to the nodes of a map.</summary>
    /// <param name="map">The map.</param>
    /// <param name="replicas">The replicas of the map that may serve.</param>
    /// <param name="nodes">The connections.</param>
    public static ClusterRouting Of(SlotMap map, ClusterReplicas replicas, NodePool nodes) =>
        new(map, [.. map.Shards.Select(shard => new ServingNodes(
            nodes.Get(shard.Master),
            [.. shard.Replicas.Where(replicas.InSync.Contains).Select(nodes.Get)],
            [.. shard.Replicas.Where(replicas.Stale.Contains).Select(nodes.Get)])
        {
            // While a slot moves, and for good where that was broken off, some of its keys are elsewhere. Only the master redirects
            // requests for them.
            MayReplicasLackKeys = true,
        })]);

    /// <summary>The nodes that serve a slot; for <see cref="CommandKeys.NoSlot"/> those of any shard whose master is connected.</summary>
    public ServingNodes Serving(int slot, int turn)
    {
        if (slot >= 0)
        {
            var index = Map.ShardIndexOf(slot);
            return index < 0 ? ServingNodes.None : _shards[index];
        }

        for (var i = 0; i < _shards.Length; i++)
        {
            var shard = _shards[(int)((uint)(turn + i) % (uint)_shards.Length)];
            if (shard.Master is { IsConnected: true })
            {
                return shard;
            }
        }

        return ServingNodes.None;
    }
}
