using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Telemetry.Tracing;

namespace RedisTopologies.Hosting.Control.Telemetry.Failovers;

/// <summary>Tracks when a node last changed its role or its primary. Each time is a range between two polls.</summary>
internal sealed record NodeHistory
{
    /// <summary>Gets the name of the last node that this node was seen to replicate.</summary>
    public string? Follows { get; private init; }

    /// <summary>Gets the time at which the node changed from a replica to a primary, or null if it hasn't.</summary>
    public TimeRange? Promotion { get; private init; }

    /// <summary>Gets the time at which the node last became a healthy replica, or changed its primary.</summary>
    public TimeRange Link { get; private init; }

    /// <summary>Gets a value indicating whether the node was replaced as the primary, and hasn't been a replica since.</summary>
    public bool IsReplaced { get; init; }

    private DateTimeOffset? LastSeenAsReplica { get; init; }

    private (string? HealthyLink, DateTimeOffset? Time) LastPoll { get; init; }

    /// <summary>Marks the node as a replaced primary, unless the last poll already found it to be a replica.</summary>
    public NodeHistory Replace() =>
        LastSeenAsReplica == LastPoll.Time ? this : this with { IsReplaced = true, Promotion = null, LastSeenAsReplica = null };

    public NodeHistory Update(NodeSample node, TimeRange poll)
    {
        var link = node.IsHealthy ? node.Follows : null;
        var updated = this with
        {
            Link = link == LastPoll.HealthyLink ? Link : poll with { Earliest = LastPoll.Time ?? poll.Earliest },
            LastPoll = (link, poll.Earliest),
        };
        return node.Role switch
        {
            NodeRole.Replica =>
                updated with { Follows = node.Follows ?? Follows, LastSeenAsReplica = poll.Earliest, Promotion = null, IsReplaced = false },
            NodeRole.Master when Promotion is null && LastSeenAsReplica is { } before =>
                updated with { Promotion = new(before, poll.Latest) },
            _ => updated,
        };
    }
}
