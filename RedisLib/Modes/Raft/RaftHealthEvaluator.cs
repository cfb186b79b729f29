using RedisLib.Administration;

namespace RedisLib.Modes.Raft;

/// <summary>Evaluates the health of a Raft group from the reports of its nodes.</summary>
internal static class RaftHealthEvaluator
{
    /// <summary>
    /// Returns the leader, or null if there is none. If several nodes claim leadership, the one with the highest term wins, because a
    /// partitioned leader may not know that it was replaced.
    /// </summary>
    public static RaftNodeReport? FindLeader(IReadOnlyList<RaftNodeReport> reports) =>
        reports.Where(report => report.Info is { IsLeader: true }).MaxBy(report => report.Info!.Term);

    /// <summary>Describes the Raft group and its health. Unresponsive servers that aren't in the group are ignored.</summary>
    public static TopologyDescription Describe(IReadOnlyList<RaftNodeReport> queried)
    {
        var leader = FindLeader(queried);
        RaftNodeReport[] reports =
            [.. queried.Where(report => report.Info is not null || report.IsAuthFailure || MayBeMember(report.Endpoint, leader))];
        var nodes = reports.Select(report => Describe(report, leader)).ToList();
        var problems = nodes.Where(node => node.Problem is not null).Select(node => node.Problem!).ToList();
        if (leader is not { IsServing: true })
        {
            problems.Insert(0, DescribeNoLeader(reports, leader));
        }

        problems.AddRange(leader is null ? [] : GetPeerProblems(leader, reports));
        var health = leader is not { IsServing: true } ? TopologyHealth.Unhealthy
            : problems.Count > 0 ? TopologyHealth.Degraded
            : TopologyHealth.Healthy;
        return new TopologyDescription(
            RedisMode.Raft,
            health,
            problems,
            leader is { IsServing: true } ? [leader.Endpoint] : [],
            GetFollowers(reports, leader),
            nodes);
    }

    public static IReadOnlyList<RedisEndpoint> GetFollowers(IReadOnlyList<RaftNodeReport> reports, RaftNodeReport? leader) =>
        [.. reports.Where(report => IsFollower(report, leader)).Select(report => report.Endpoint)];

    public static bool IsFollower(RaftNodeReport report, RaftNodeReport? leader) =>
        leader is not null
            && report != leader
            && report.Info is { State: "up", IsLeader: false } info
            && info.LeaderId == leader.Info!.Id
            && IsInSameGroup(report, leader);

    /// <summary>
    /// Returns whether the endpoint may belong to the group, according to the leader's peer list. Without a leader, any endpoint may belong
    /// to it.
    /// </summary>
    private static bool MayBeMember(RedisEndpoint endpoint, RaftNodeReport? leader) =>
        leader is null || leader.Info!.Peers.Any(peer => peer.Client == endpoint);

    private static bool IsInSameGroup(RaftNodeReport report, RaftNodeReport leader) => report.Info!.ClusterId == leader.Info!.ClusterId;

    private static string DescribeNoLeader(IReadOnlyList<RaftNodeReport> reports, RaftNodeReport? leader)
    {
        if (leader is not null)
        {
            return $"{leader.Endpoint} is the primary but is not ready to serve reads and writes yet";
        }

        var elsewhere = reports.Select(report => report.Info?.LeaderEndpoint)
            .FirstOrDefault(endpoint => endpoint is not null && reports.All(report => report.Endpoint != endpoint));
        return elsewhere is null
            ? "the group has no primary, so it cannot serve reads or writes"
            : $"the primary is {elsewhere}, which is not one of the known nodes";
    }

    /// <summary>Returns the problems that are visible only in the leader's peer list, such as unreachable peers.</summary>
    private static IEnumerable<string> GetPeerProblems(RaftNodeReport leader, IReadOnlyList<RaftNodeReport> reports)
    {
        foreach (var peer in leader.Info!.Peers)
        {
            var own = reports.FirstOrDefault(report => report.Info is { } info && info.Id == peer.Id && IsInSameGroup(report, leader));
            var name = own?.Endpoint ?? peer.Client;
            var isUnresponsive = reports.Any(report => report.Info is null && report.Endpoint == name);
            if (!peer.IsConnected && !isUnresponsive)
            {
                yield return $"{name}: is unreachable from the primary {leader.Endpoint}";
            }
            else if (!peer.IsVoting && own is null)
            {
                yield return $"{name}: is not a voter yet";
            }
        }
    }

    private static NodeDescription Describe(RaftNodeReport report, RaftNodeReport? leader)
    {
        if (report.Info is not { } info)
        {
            return new NodeDescription(
                report.Endpoint, NodeRole.Unknown, null, [], report.Error ?? $"{report.Endpoint}: is not responding");
        }

        var isLeader = report == leader;
        var problem = info switch
        {
            { IsUninitialized: true } => "does not belong to a Raft group",
            { State: "joining" } => "is joining the group",
            { Error: { } reported } => reported,
            { State: "loading" } => "is loading its log",
            _ when leader is not null && !IsInSameGroup(report, leader) => $"belongs to a different Raft group than {leader.Endpoint}",
            { IsLeader: true } when !isLeader => $"claims leadership in term {info.Term}, but {leader!.Endpoint} was elected later",
            { IsLeader: false } when leader is null || info.LeaderId != leader.Info!.Id => "is not following a primary",
            { IsVoting: false } => "is catching up and is not a voter yet",
            _ => null,
        };
        return new NodeDescription(
            report.Endpoint,
            isLeader && report.IsServing ? NodeRole.Master : NodeRole.Replica,
            isLeader || !IsFollower(report, leader) ? null : leader!.Endpoint,
            [],
            problem is null ? null : $"{report.Endpoint}: {problem}")
        {
            Raft = new RaftMemberState(
                info.Id, info.State, info.Role, info.IsVoting, info.Term, info.CommitIndex, info.AppliedIndex, GetLag(info, leader)),
        };
    }

    /// <summary>
    /// Returns how many committed entries a node has yet to apply. The result is clamped to zero because the reports are taken at slightly
    /// different times.
    /// </summary>
    private static long? GetLag(RaftInfoReply info, RaftNodeReport? leader) =>
        leader is null ? null : Math.Max(0, leader.Info!.CommitIndex - info.AppliedIndex);
}
