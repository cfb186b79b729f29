namespace RedisLib.Modes.Raft;

/// <summary>Selects the target of a Raft leadership transfer and determines when the transfer is complete.</summary>
internal static class LeaderTransfer
{
    /// <summary>
    /// Returns the requested follower or, by default, the follower with the highest applied index. The follower must be a reachable voter.
    /// </summary>
    /// <exception cref="RedisAdministrationException">No follower is eligible, or the requested node can't become the leader.</exception>
    public static RaftNodeReport Choose(IReadOnlyList<RaftNodeReport> reports, RaftNodeReport leader, RedisEndpoint? requested)
    {
        var candidates = reports
            .Where(report =>
                report != leader && report.Info is { State: "up", IsVoting: true } info && info.ClusterId == leader.Info!.ClusterId)
            .OrderByDescending(report => report.Info!.AppliedIndex)
            .ToList();
        if (requested is not { } endpoint)
        {
            return candidates.FirstOrDefault()
                ?? throw new RedisAdministrationException("Leadership cannot be transferred because no voting follower is reachable.");
        }

        return candidates.Find(report => report.Endpoint == endpoint)
            ?? throw new RedisAdministrationException(endpoint == leader.Endpoint
                ? $"{endpoint} is already the primary."
                : $"{endpoint} cannot become the primary because it is not a reachable voting follower.");
    }

    /// <summary>
    /// Returns the reason that a leadership transfer isn't complete yet, or null if all reachable nodes agree on the new leader.
    /// </summary>
    /// <param name="reports">The reports from the nodes.</param>
    /// <param name="target">The node that should become the leader.</param>
    public static string? GetPendingReason(IReadOnlyList<RaftNodeReport> reports, RedisEndpoint target)
    {
        var leader = RaftHealthEvaluator.FindLeader(reports);
        return leader is not { IsServing: true } || leader.Endpoint != target
            ? $"{target} is not the primary yet"
            : reports.FirstOrDefault(
                report =>
                    report.Info is { IsMember: true } && report != leader && !RaftHealthEvaluator.IsFollower(report, leader)) is { } late
                ? $"{late.Endpoint} does not recognize the new primary yet"
                : null;
    }
}
