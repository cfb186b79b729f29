namespace RedisTopologies.Hosting.Model;

/// <summary>Describes a phase of a failover, which ends when a node logs a certain message.</summary>
/// <param name="Name">The name of the phase's span.</param>
/// <param name="Messages">The texts that end the phase if a log line contains one of them.</param>
internal sealed record FailoverPhase(string Name, params string[] Messages)
{
    /// <summary>Gets a value indicating whether the phase occurs only in a planned failover.</summary>
    public bool IsPlannedOnly { get; init; }

    /// <summary>Gets a value indicating whether the phase occurs only after the primary has failed.</summary>
    public bool NeedsFailure { get; init; }

    /// <summary>Gets a value indicating whether only the new primary's log counts, because other shards log the same messages.</summary>
    public bool IsOnNewPrimary { get; init; }

    /// <summary>Gets a value indicating whether the phase follows the promotion instead of preceding it.</summary>
    public bool FollowsPromotion { get; init; }

    /// <summary>Gets the phase that ends when a replica's agent considers its primary failed.</summary>
    public static FailoverPhase Detection { get; } =
        new("detection: the primary has exited or is unresponsive", "asking for votes") { NeedsFailure = true, IsOnNewPrimary = true };

    /// <summary>Gets the catch-up phase of a topology whose agents perform the handover.</summary>
    public static FailoverPhase Handover { get; } = CatchUp("handing over to ") with { IsOnNewPrimary = false };

    /// <summary>Creates the phase of a planned failover in which the replica receives the last writes.</summary>
    public static FailoverPhase CatchUp(params string[] messages) =>
        new("catch-up: the replica receives the last writes", messages) { IsPlannedOnly = true, IsOnNewPrimary = true };
}
