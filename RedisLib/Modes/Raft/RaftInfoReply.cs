using RedisLib.Administration;

namespace RedisLib.Modes.Raft;

/// <summary>The reply to RAFT.INFO: a RaftNode server's view of its group, under the names that RedisRaft has.</summary>
/// <param name="State"><c>uninitialized</c>, <c>joining</c>, <c>loading</c> or <c>up</c>.</param>
/// <param name="ClusterId">The group's id; empty while the server does not know it.</param>
/// <param name="Id">The node's own id in the group, or 0.</param>
/// <param name="Role">Such as <c>leader</c>.</param>
/// <param name="IsVoting">Whether it counts for majorities.</param>
/// <param name="LeaderId">The member that it follows, its own id when it leads, or -1 while it knows none.</param>
/// <param name="Term">The highest term that it knows.</param>
/// <param name="CommitIndex">The last entry of which it knows that a majority has it.</param>
/// <param name="AppliedIndex">The last entry that it has executed.</param>
/// <param name="Peers">The other members.</param>
internal sealed record RaftInfoReply(
    string State,
    string ClusterId,
    long Id,
    string Role,
    bool IsVoting,
    long LeaderId,
    long Term,
    long CommitIndex,
    long AppliedIndex,
    IReadOnlyList<RaftPeer> Peers)
{
    private const string PeerPrefix = "raft_node";

    public static RedisCommand Command { get; } = RedisCommand.Create("RAFT.INFO");

    /// <summary>The node's own explanation of why it can't take part in its group, or null.</summary>
    public string? Problem { get; init; }

    /// <summary>Whether it is a member of a group, if only of one whose log it still loads.</summary>
    public bool IsMember => State is "up" or "loading";

    /// <summary>Whether it belongs to no group and is not joining one.</summary>
    public bool IsUninitialized => State == "uninitialized";

    /// <summary>Whether it leads, or still takes itself for the leader.</summary>
    public bool IsLeader => Role == "leader";

    /// <summary>Reads lines such as <c>raft_node1:id=2,state=connected,voting=yes,...,client=h:6380,...</c>.</summary>
    public static RaftInfoReply Parse(string text)
    {
        var fields = InfoReply.Parse(text);
        return new RaftInfoReply(
            fields.GetValueOrDefault("raft_state", ""),
            fields.GetValueOrDefault("raft_dbid", ""),
            fields.Number("raft_node_id"),
            fields.GetValueOrDefault("raft_role", "(none)"),
            fields.GetValueOrDefault("raft_is_voting") == "yes",
            fields.Number("raft_leader_id", absent: -1),
            fields.Number("raft_current_term"),
            fields.Number("raft_commit_index"),
            fields.Number("raft_last_applied_index"),
            [.. fields.Where(field => IsPeer(field.Key)).Select(field => ParsePeer(field.Value))])
        {
            Problem = fields.GetValueOrDefault("raft_problem"),
        };
    }

    /// <summary>The address for clients of the member that it follows, or null while it follows none or leads itself.</summary>
    public RedisEndpoint? LeaderEndpoint => Peers.FirstOrDefault(peer => peer.Id == LeaderId)?.Client;

    /// <summary>Not <c>raft_node_id</c>.</summary>
    private static bool IsPeer(string name) =>
        name.StartsWith(PeerPrefix, StringComparison.Ordinal)
            && name.Length > PeerPrefix.Length
            && char.IsAsciiDigit(name[PeerPrefix.Length]);

    private static RaftPeer ParsePeer(string text)
    {
        var fields = text.Split(',')
            .Select(part => part.Split('=', 2))
            .Where(pair => pair.Length == 2)
            .ToDictionary(pair => pair[0], pair => pair[1], StringComparer.Ordinal);
        return new RaftPeer(
            fields.Number("id"),
            RedisEndpoint.TryParse(fields.GetValueOrDefault("client"), out var client) ? client : null,
            fields.GetValueOrDefault("state") == "connected",
            fields.GetValueOrDefault("voting") == "yes");
    }
}
