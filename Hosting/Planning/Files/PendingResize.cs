namespace RedisTopologies.Hosting.Planning.Files;

/// <summary>Describes a resize that hasn't finished. It's saved with the data, so that the next run can continue it.</summary>
/// <param name="Joining">The names of the spare nodes to add.</param>
/// <param name="Leaving">The names of the nodes to remove.</param>
/// <param name="Shards">The number of shards to divide a cluster's slots among, or null to leave the slots where they are.</param>
internal sealed record PendingResize(IReadOnlyList<string> Joining, IReadOnlyList<string> Leaving, int? Shards);

/// <summary>Holds the counts that the AppHost declares for a topology. When they change between runs, the topology is resized.</summary>
/// <param name="DataNodes">The number of data nodes, excluding spares.</param>
/// <param name="Masters">The number of masters.</param>
internal sealed record DeclaredSize(int DataNodes, int Masters);
