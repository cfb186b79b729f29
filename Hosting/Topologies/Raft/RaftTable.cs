using RedisLib;
using RedisTopologies.Hosting.Control.Lifecycle;
using RedisTopologies.Hosting.Control.Statistics;
using RedisTopologies.Hosting.Dashboard.Commands;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Topologies.Raft;

/// <summary>Builds the dashboard table of Raft nodes from their <c>RAFT.INFO</c> replies.</summary>
internal sealed class RaftTable() : NodeTable("show-raft", "Show Raft group")
{
    private static readonly string[] Columns =
    [
        "id", "role", "term", "commit index", "applied index", "log entries", "snapshot index", "elections won since startup",
        "connected to",
    ];

    private static readonly string[] Fields =
        ["raft_node_id", "raft_role", "raft_current_term", "raft_commit_index", "raft_last_applied_index", "raft_log_entries",
            "raft_snapshot_last_idx", "raft_elections_won"];

    public override IReadOnlyList<IRedisNodeResource> GetNodes(TopologyPlan plan) => plan.Members;

    public override RedisCommand GetQuery(RedisTopologyResource topology) => RaftPeers.InfoCommand;

    public override string Write(
        IReadOnlyList<NodeReply> replies, Func<string, RedisEndpoint> getEndpoint, Func<RedisEndpoint, string> getName) =>
        WriteRows(Columns, replies, reply => GetRow(ReplyFields.ParseInfo(reply), getName));

    private static string[] GetRow(IReadOnlyDictionary<string, string> info, Func<RedisEndpoint, string> nameOf)
    {
        return
        [
            .. Fields.Select(field => info.GetValueOrDefault(field, "")),
            string.Join(
                ' ',
                RaftPeers.GetConnectedPeers(info).Select(peer => RedisEndpoint.TryParse(peer, out var endpoint) ? nameOf(endpoint) : peer)),
        ];
    }
}
