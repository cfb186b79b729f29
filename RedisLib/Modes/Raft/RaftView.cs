namespace RedisLib.Modes.Raft;

/// <summary>An immutable view of a Raft group, based on the reports of its nodes.</summary>
/// <param name="Leader">The leader, or null if no ready leader is known.</param>
/// <param name="Followers">The followers that can serve reads.</param>
/// <param name="Known">The nodes to query, both configured and discovered.</param>
internal sealed record RaftView(RedisEndpoint? Leader, IReadOnlyList<RedisEndpoint> Followers, IReadOnlyList<RedisEndpoint> Known)
{
    /// <summary>Creates a view from the nodes' reports.</summary>
    /// <param name="reports">The reports from the nodes.</param>
    /// <param name="configured">The configured seed nodes, which are always queried.</param>
    /// <param name="before">The previous view. Its node list is kept until a node that knows the leader reports the membership.</param>
    public static RaftView Create(IReadOnlyList<RaftNodeReport> reports, IReadOnlyList<RedisEndpoint> configured, RaftView? before)
    {
        var own = RaftHealthEvaluator.FindLeader(reports);
        var followerReport = reports.Where(report => report.Info is { State: "up", IsLeader: false, LeaderEndpoint: not null })
            .MaxBy(report => report.Info!.Term);
        var usesReportedLeader = followerReport is not null && (own is null || own.Info!.Term < followerReport.Info!.Term);
        return new RaftView(
            usesReportedLeader ? GetReportedLeader(followerReport!.Info!, reports) : own is { IsServing: true } ? own.Endpoint : null,
            usesReportedLeader ? [] : RaftHealthEvaluator.GetFollowers(reports, own),
            (usesReportedLeader ? followerReport : own) is { } source
                ? GetKnownNodes(source, reports, configured)
                : before?.Known ?? configured);
    }

    /// <summary>
    /// Returns the leader that a follower reports if that leader hasn't responded. Returns null if it did respond, because that means it
    /// has stepped down.
    /// </summary>
    private static RedisEndpoint? GetReportedLeader(RaftInfoReply followerReport, IReadOnlyList<RaftNodeReport> reports) =>
        reports.Any(report => report.Info is { } info && info.ClusterId == followerReport.ClusterId && info.Id == followerReport.LeaderId)
            ? null
            : followerReport.LeaderEndpoint;

    /// <summary>
    /// Returns the configured endpoints and those of any other nodes in the group. A node's configured address takes precedence, because
    /// its announced address may be unreachable from this client.
    /// </summary>
    private static RedisEndpoint[] GetKnownNodes(
        RaftNodeReport source, IReadOnlyList<RaftNodeReport> reports, IReadOnlyList<RedisEndpoint> configured)
    {
        var configuredIds = reports.Where(report => report.Info is not null && configured.Contains(report.Endpoint))
            .Select(report => report.Info!.Id)
            .ToHashSet();
        return
        [
            .. configured.Concat(
                source.Info!.Peers.Where(peer => !configuredIds.Contains(peer.Id)).Select(peer => peer.Client).OfType<RedisEndpoint>())
            .Append(source.Endpoint)
            .Distinct(),
        ];
    }
}
