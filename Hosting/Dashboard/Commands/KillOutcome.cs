using System.Globalization;

namespace RedisTopologies.Hosting.Dashboard.Commands;

/// <summary>Describes what a topology does after one of its nodes is killed. This type performs no I/O.</summary>
internal static class KillOutcome
{
    private const string AfterSentinel = "Automatic failover keeps working as long as a majority of the sentinels are running.";

    /// <summary>Returns the description of the kill command, which has to apply to every role that the node can have.</summary>
    public static string GetDescription(RedisTopologyResource topology, bool hasReplicas, bool isSentinel) =>
        "Kills the server immediately to simulate a crash. "
        + (isSentinel ? AfterSentinel : $"If it's the primary, {AfterPrimary(topology, hasReplicas)}.")
        + " The node stays down until you start it.";

    /// <summary>Returns the result of the kill command.</summary>
    public static string GetResult(RedisTopologyResource topology, bool hasReplicas, IRedisNodeResource node, bool wasPrimary)
    {
        var next = node.IsSentinel ? AfterSentinel
            : wasPrimary ? $"It was the primary, so {AfterPrimary(topology, hasReplicas)}."
            : topology.VotesOnMembership ? "The group keeps serving as long as a majority of its nodes are running."
            : "It wasn't the primary, so no failover is needed.";
        return $"{node.Name} was killed. {next} Use Start to bring it back.";
    }

    private static string AfterPrimary(RedisTopologyResource topology, bool hasReplicas) => topology switch
    {
        _ when !hasReplicas => "its data is unavailable, because no replica can take over",
        { VotesOnMembership: true } => "the other nodes elect a new primary within seconds if a majority is still running",
        { FailureDetectionTime: not null } => "the other nodes notice at once and promote a synchronized replica",
        { Settings.AvailabilityAfter: { } wait } => $"writes fail until a replica takes over after {Format(wait)}",
        _ => $"writes fail until it's back or you run Fail over on {topology.Name}. No replica is promoted automatically",
    };

    private static string Format(TimeSpan time) => string.Create(CultureInfo.InvariantCulture, $"{time.TotalSeconds:0.#} s");
}
