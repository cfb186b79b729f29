namespace RedisLib.Modes.Raft;

/// <summary>
/// Decides the next step so that servers become one Raft group. A group is founded only when every server has said that it is a member of
/// nothing: a silent one may be a member, and a second group beside its own would be another history of the same data.
/// </summary>
internal static class RaftPlan
{
    /// <summary>The next step, or null when there is only to wait. The first of the reports founds the group.</summary>
    /// <exception cref="RedisAdministrationException">The servers cannot become one group.</exception>
    public static RaftStep? Next(IReadOnlyList<RaftNodeReport> reports)
    {
        RefuseTwoGroups(reports);
        if (reports.All(report => report.Info is { IsUninitialized: true }))
        {
            return new RaftStep(reports[0].Endpoint, RedisCommand.Create("RAFT.CLUSTER", "INIT"));
        }

        // One after the other: a group changes by one member at a time, and the members are the fewer to catch up at once.
        var newcomer = reports.FirstOrDefault(report => report.Info is { IsUninitialized: true });
        var leader = RaftJudge.FindLeader(reports);
        return newcomer is null || leader is not { IsServing: true } || reports.Any(IsUnderway)
            ? null
            : Forget(leader, newcomer) ?? Join(leader, newcomer, reports);
    }

    /// <summary>Whether the group serves and all servers that answer are voters, so that only silent servers are missing.</summary>
    public static bool IsLeftToTheSilent(IReadOnlyList<RaftNodeReport> reports) =>
        RaftJudge.FindLeader(reports) is { IsServing: true } leader
        && reports.All(report => report.Info is null or { IsMember: true, State: "up", IsVoting: true })
        && RaftJudge.Followers(reports, leader).Count == reports.Count(report => report.Info is not null) - 1;

    private static bool IsUnderway(RaftNodeReport report) =>
        report.Info is { State: "joining" } or { IsMember: true, State: "up", IsVoting: false };

    /// <summary>
    /// A server without a log is not the member any more that it was at this address, and will never be it again: in the count of a
    /// majority it would stand for one that is always down.
    /// </summary>
    private static RaftStep? Forget(RaftNodeReport leader, RaftNodeReport newcomer) =>
        leader.Info!.Peers.FirstOrDefault(peer => peer.Client == newcomer.Endpoint) is { } former
            ? new RaftStep(leader.Endpoint, RedisCommand.Create("RAFT.NODE", "REMOVE", former.Id))
            : null;

    private static RaftStep Join(RaftNodeReport leader, RaftNodeReport newcomer, IReadOnlyList<RaftNodeReport> reports)
    {
        var members = reports.Where(report => report.Info is { IsMember: true }).OrderByDescending(report => report == leader);
        return new RaftStep(
            newcomer.Endpoint,
            RedisCommand.Create("RAFT.CLUSTER", ["JOIN", .. members.Select(member => (RedisArgument)member.Endpoint.ToString())]));
    }

    private static void RefuseTwoGroups(IReadOnlyList<RaftNodeReport> reports)
    {
        var groups = reports
            .Where(report => report.Info is { ClusterId.Length: > 0 })
            .GroupBy(report => report.Info!.ClusterId)
            .Select(group => $"{string.Join(", ", group.Select(report => report.Endpoint))} of {group.Key}")
            .ToList();
        if (groups.Count > 1)
        {
            throw new RedisAdministrationException(
                $"The servers are members of different groups: {string.Join("; ", groups)}. Groups are not merged: "
                + "keep the servers of one, and remove the data of the others.");
        }
    }
}
