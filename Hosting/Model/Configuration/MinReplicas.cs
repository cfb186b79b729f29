namespace RedisTopologies.Hosting.Model.Configuration;

/// <summary>Defines the settings that make a master reject writes while too few replicas are in contact with it.</summary>
internal static class MinReplicas
{
    public const string ReplicasSetting = "min-replicas-to-write";
    public const string MaxLagSetting = "min-replicas-max-lag";

    /// <summary>
    /// The default value of <see cref="MaxLagSetting"/>. With the server's default of 10 seconds, a partitioned master keeps accepting
    /// writes long after it has been replaced.
    /// </summary>
    /// <remarks>
    /// Replicas acknowledge slightly less than once a second, and the server measures lag in whole seconds. A value of 1 therefore
    /// occasionally rejects writes on a healthy topology.
    /// </remarks>
    public const int DefaultMaxLagSeconds = 2;

    /// <summary>Returns the reason that a topology can't require a number of replicas, or null if it can.</summary>
    /// <param name="required">The number of replicas to require.</param>
    /// <param name="available">The number of asynchronous replicas per master.</param>
    public static string? GetError(int required, int available) =>
        required <= available ? null
        : available == 0
            ? "the topology has no asynchronous replicas. A single server has no replicas, and a Raft group already stores every write on "
                + "a majority of its nodes. Remove the setting"
            : $"{required} replicas are required, but each primary has only {available}, so every write would be rejected. Require fewer "
                + "replicas, or add more";
}
