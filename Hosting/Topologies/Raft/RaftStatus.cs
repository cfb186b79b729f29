using System.Globalization;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Status;

namespace RedisTopologies.Hosting.Topologies.Raft;

/// <summary>Formats the status of a Raft node for the dashboard.</summary>
internal static class RaftStatus
{
    public const string TermProperty = NodeStatus.PropertyPrefix + "term";
    public const string CommitIndexProperty = NodeStatus.PropertyPrefix + "commit-index";
    public const string LagProperty = NodeStatus.PropertyPrefix + "lag";

    /// <summary>Returns the role to display for a responsive node.</summary>
    /// <param name="member">The state that the node reports.</param>
    /// <param name="isLeader">Whether the node is the group's current leader.</param>
    public static string GetRoleText(RaftMemberState member, bool isLeader) => member switch
    {
        { State: "uninitialized" } => NodeStatus.NonMemberRole,
        { State: "up" } when isLeader => "leader",
        { State: "up", Role: "leader" } => "leader, not serving",
        { State: "up", IsVoting: false } => "learner",

        // Show both states as "candidate", because a node without a quorum alternates between pre-vote and election.
        { State: "up", Role: "candidate" or "pre-candidate" } => "candidate",
        { State: "up" } => member.Role,
        _ => member.State,
    };

    /// <summary>Returns the node's term, commit index and replication lag as dashboard properties.</summary>
    public static IReadOnlyDictionary<string, string> GetStatistics(NodeDescription node)
    {
        var statistics = new SortedDictionary<string, string>(StringComparer.Ordinal);
        if (node.Raft is { Id: not 0 } member)
        {
            statistics[TermProperty] = member.Term.ToString(CultureInfo.InvariantCulture);
            statistics[CommitIndexProperty] = member.CommitIndex.ToString(CultureInfo.InvariantCulture);
            if (member.Lag is { } lag)
            {
                statistics[LagProperty] = lag.ToString(CultureInfo.InvariantCulture);
            }
        }

        return statistics;
    }
}
