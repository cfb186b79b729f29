namespace RedisLib.Modes.Raft;

/// <summary>Decides which member of a Raft group its leader hands over to, and when that is done.</summary>
internal static class LeaderTransfer
{
    /// <summary>The follower asked for, else the one that has executed most; both vote and answer.</summary>
    /// <exception cref="RedisAdministrationException">There is none, or the one asked for cannot lead.</exception>
    public static RaftNodeReport Choose(IReadOnlyList<RaftNodeReport> reports, RaftNodeReport leader, RedisEndpoint? wanted)
    {
        var candidates = reports
            .Where(report =>
                report != leader && report.Info is { State: "up", IsVoting: true } info && info.ClusterId == leader.Info!.ClusterId)
            .OrderByDescending(report => report.Info!.AppliedIndex)
            .ToList();
        if (wanted is not { } endpoint)
        {
            return candidates.FirstOrDefault()
                ?? throw new RedisAdministrationException("No follower that votes answers, so none can take over.");
        }

        return candidates.Find(report => report.Endpoint == endpoint)
            ?? throw new RedisAdministrationException(endpoint == leader.Endpoint
                ? $"{endpoint} leads already."
                : $"{endpoint} is not a follower that votes and answers, so it cannot take over.");
    }

    /// <summary>The reason why a transfer is not complete, or null when all that answer agree on the new leader.</summary>
    /// <param name="reports">The answers of the nodes.</param>
    /// <param name="target">The node that is to lead.</param>
    public static string? Problem(IReadOnlyList<RaftNodeReport> reports, RedisEndpoint target)
    {
        var leader = RaftJudge.FindLeader(reports);
        return leader is not { IsServing: true } || leader.Endpoint != target
            ? $"{target} does not lead yet"
            : reports.FirstOrDefault(
                report => report.Info is { IsMember: true } && report != leader && !RaftJudge.IsFollower(report, leader)) is { } late
                ? $"{late.Endpoint} has not heard of the new leader yet"
                : null;
    }
}
