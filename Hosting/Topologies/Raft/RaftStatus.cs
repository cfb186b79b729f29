using System.Globalization;
using RedisLib.Administration;
using RedisTopologies.Hosting.Dashboard;

namespace RedisTopologies.Hosting.Topologies.Raft;

/// <summary>Texts of the dashboard for a member of a Raft group.</summary>
internal static class RaftStatus
{
    public const string TermProperty = NodeStatus.PropertyPrefix + "term";
    public const string CommitIndexProperty = NodeStatus.PropertyPrefix + "commit-index";
    public const string LagProperty = NodeStatus.PropertyPrefix + "lag";

    /// <summary>The role of a member that answers.</summary>
    /// <param name="member">The state of the member, as it describes itself.</param>
    /// <param name="isLeader">Whether it is the one that the others follow.</param>
    public static string RoleText(RaftMemberState member, bool isLeader) => member switch
    {
        { State: "uninitialized" } => NodeStatus.NoMemberRole,
        { State: "up" } when isLeader => "leader",
        { State: "up", Role: "leader" } => "leader, not serving",
        { State: "up", IsVoting: false } => "learner",

        // A member without a majority alternates between pre-vote and election.
        { State: "up", Role: "candidate" or "pre-candidate" } => "candidate",
        { State: "up" } => member.Role,
        _ => member.State,
    };

    /// <summary>The figures that move with every write.</summary>
    public static IReadOnlyDictionary<string, string> Figures(NodeDescription node)
    {
        var figures = new SortedDictionary<string, string>(StringComparer.Ordinal);
        if (node.Raft is { Id: not 0 } member)
        {
            figures[TermProperty] = member.Term.ToString(CultureInfo.InvariantCulture);
            figures[CommitIndexProperty] = member.CommitIndex.ToString(CultureInfo.InvariantCulture);
            if (member.Lag is { } lag)
            {
                figures[LagProperty] = lag.ToString(CultureInfo.InvariantCulture);
            }
        }

        return figures;
    }
}
