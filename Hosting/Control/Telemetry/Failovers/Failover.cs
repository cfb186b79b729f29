using RedisTopologies.Hosting.Control.Telemetry.Tracing;

namespace RedisTopologies.Hosting.Control.Telemetry.Failovers;

/// <summary>Holds the state of a possible failover, from the primary's failure or the promotion request to the outcome.</summary>
internal sealed class Failover(TopologyTrace trace)
{
    public TopologyTrace Trace => trace;

    /// <summary>Gets or sets the name of the old primary. It's null while the administrator chooses a shard for a request.</summary>
    public string? OldPrimary { get; set; }

    /// <summary>Gets or sets the name of the promoted replica, or null if none has been promoted.</summary>
    public string? NewPrimary { get; set; }

    public PrimaryFailure? Failure { get; set; }

    public PromotionRequest? Request { get; set; }

    /// <summary>Gets or sets a value indicating whether the old primary has missed a poll.</summary>
    public bool WasSilent { get; set; }

    /// <summary>Gets or sets a value indicating whether the old primary was serving after the failure or the request.</summary>
    public bool HasRecovered { get; set; }

    /// <summary>Gets or sets the time of the promotion, or of the old primary's recovery if no replica was promoted.</summary>
    public TimeRange Outcome { get; set; }

    /// <summary>Gets the earliest possible start time of the failover.</summary>
    public DateTimeOffset Earliest => new[] { Failure?.Time.Earliest, Request?.Start }.Min() ?? Outcome.Earliest;

    /// <summary>Gets or sets a lower bound on the promoted replica's lag in bytes, or null if the lag is unknown.</summary>
    public long? MinLag { get; set; }

    /// <summary>Gets the nodes that don't replicate the new primary yet.</summary>
    public HashSet<string> Followers { get; } = new(StringComparer.Ordinal);

    /// <summary>
    /// Gets a value indicating whether there is evidence of an event, so that the trace will be exported. A missed poll isn't evidence,
    /// because a healthy node can miss one on a busy machine.
    /// </summary>
    public bool IsConfirmed => NewPrimary is not null || Request is not null || Failure is { IsConfirmed: true };
}

/// <summary>Describes how a primary failed.</summary>
/// <param name="Cause">The phrase that follows the name of the node, such as <c>was killed</c>.</param>
/// <param name="Time">The time of the failure.</param>
internal sealed record PrimaryFailure(string Cause, TimeRange Time)
{
    /// <summary>Gets a value indicating whether the AppHost injected the failure. Otherwise, polling found it.</summary>
    public bool IsInjected { get; init; }

    public bool IsConfirmed { get; init; }
}

/// <summary>Specifies how an operator has asked for a promotion.</summary>
internal enum PromotionReason
{
    Planned,
    Forced,
}

/// <summary>Describes a promotion that an operator has requested.</summary>
internal sealed class PromotionRequest(PromotionReason reason, DateTimeOffset start)
{
    public PromotionReason Reason => reason;

    public DateTimeOffset Start => start;

    /// <summary>Gets or sets the time at which the request completed or failed, or null if it's in progress.</summary>
    public DateTimeOffset? End { get; set; }

    /// <summary>Gets or sets the name of the promoted replica, or null if the request hasn't succeeded.</summary>
    public string? Promoted { get; set; }

    public bool IsLossless { get; set; }
}

/// <summary>Reports the outcome of a failover, or that a node has begun to follow the new primary.</summary>
/// <param name="Failover">The failover, which no longer changes apart from its followers.</param>
/// <param name="Follower">The name of the node and the time at which it followed, or null to report the outcome.</param>
internal sealed record FailoverUpdate(Failover Failover, (string Node, TimeRange Time)? Follower = null);
