namespace RedisTopologies.Hosting.Dashboard;

/// <summary>Faults that a command has caused in a node. From outside they look like real ones.</summary>
/// <param name="IsPaused">Whether the node is frozen.</param>
/// <param name="IsPartitioned">Whether the node neither sends to its peers nor hears them.</param>
internal readonly record struct NodeHindrance(bool IsPaused, bool IsPartitioned);
