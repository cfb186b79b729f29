namespace RedisTopologies.Hosting.Dashboard;

/// <summary>
/// Describes the faults that dashboard commands have injected into a node. Clients can't distinguish them from real faults.
/// </summary>
/// <param name="IsPaused">Whether the node is paused.</param>
/// <param name="IsPartitioned">Whether the node is isolated from its peers.</param>
internal readonly record struct InjectedFaults(bool IsPaused, bool IsPartitioned);
