namespace RedisLib.Slots;

/// <summary>Represents a master and its replicas, which serve the same hash slots.</summary>
/// <param name="Master">The node that accepts writes.</param>
/// <param name="Replicas">The master's replicas.</param>
/// <param name="ConfigEpoch">The master's configuration epoch. A higher epoch indicates a newer slot assignment.</param>
internal sealed record ClusterShard(RedisEndpoint Master, IReadOnlyList<RedisEndpoint> Replicas, long ConfigEpoch = 0);

/// <summary>Represents a node's report that a shard owns a range of hash slots.</summary>
/// <param name="Slots">The slot range.</param>
/// <param name="ConfigEpoch">The master's configuration epoch. When claims conflict, the higher epoch wins.</param>
/// <param name="Shard">The shard that owns the slots.</param>
internal readonly record struct SlotClaim(SlotRange Slots, long ConfigEpoch, ClusterShard Shard);
