namespace RedisTopologies.Hosting.Control.Status;

/// <summary>
/// Describes the faults that dashboard commands have injected into a node. Clients can't distinguish them from real faults.
/// </summary>
/// <param name="IsPaused">Whether the node is paused.</param>
/// <param name="IsPartitioned">Whether the node is partitioned from its peers.</param>
/// <param name="Network">A description of the network faults that name the node, or null if there are none.</param>
internal readonly record struct InjectedFaults(bool IsPaused, bool IsPartitioned, string? Network = null);
