namespace RedisLib.Modes.Raft;

/// <summary>The nodes that serve a Raft group, as its members say. Immutable.</summary>
/// <param name="Leader">The member that executes commands, or null while none is known to.</param>
/// <param name="Followers">The members that follow the leader and answer reads.</param>
/// <param name="Known">The nodes to ask: those that are configured, and members that are none of them.</param>
internal sealed record RaftView(RedisEndpoint? Leader, IReadOnlyList<RedisEndpoint> Followers, IReadOnlyList<RedisEndpoint> Known)
{
    /// <summary>Makes a view from the reports.</summary>
    /// <param name="reports">The answers of the nodes.</param>
    /// <param name="configured">The nodes to start from, which are always asked.</param>
    /// <param name="before">The members known before. They count until a node that has a leader lists the members.</param>
    public static RaftView Of(IReadOnlyList<RaftNodeReport> reports, IReadOnlyList<RedisEndpoint> configured, RaftView? before)
    {
        var own = RaftJudge.FindLeader(reports);
        var opinion = reports.Where(report => report.Info is { State: "up", IsLeader: false, LeaderEndpoint: not null })
            .MaxBy(report => report.Info!.Term);
        var isElsewhere = opinion is not null && (own is null || own.Info!.Term < opinion.Info!.Term);
        return new RaftView(
            isElsewhere ? Elsewhere(opinion!.Info!, reports) : own is { IsServing: true } ? own.Endpoint : null,
            isElsewhere ? [] : RaftJudge.Followers(reports, own),
            (isElsewhere ? opinion : own) is { } teller ? KnownTo(teller, reports, configured) : before?.Known ?? configured);
    }

    /// <summary>
    /// A leader that others name and that has not answered in time stays the leader until they name another. A node that answers and does
    /// not claim the lead has given it up.
    /// </summary>
    private static RedisEndpoint? Elsewhere(RaftInfoReply opinion, IReadOnlyList<RaftNodeReport> reports) =>
        reports.Any(report => report.Info is { } info && info.ClusterId == opinion.ClusterId && info.Id == opinion.LeaderId)
            ? null
            : opinion.LeaderEndpoint;

    /// <summary>
    /// A member that answers under a configured address is known by that one: the address that it announces may be for others.
    /// </summary>
    private static RedisEndpoint[] KnownTo(
        RaftNodeReport teller, IReadOnlyList<RaftNodeReport> reports, IReadOnlyList<RedisEndpoint> configured)
    {
        var configuredIds = reports.Where(report => report.Info is not null && configured.Contains(report.Endpoint))
            .Select(report => report.Info!.Id)
            .ToHashSet();
        return
        [
            .. configured.Concat(
                teller.Info!.Peers.Where(peer => !configuredIds.Contains(peer.Id)).Select(peer => peer.Client).OfType<RedisEndpoint>())
            .Append(teller.Endpoint)
            .Distinct(),
        ];
    }
}
