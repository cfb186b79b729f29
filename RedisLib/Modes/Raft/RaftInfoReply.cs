using RedisLib.Administration;

namespace RedisLib.Modes.Raft;

/// <summary>Represents the reply to RAFT.INFO, which describes a node's view of its Raft group. The field names match RedisRaft.</summary>
/// <param name="State">The node's state: <c>uninitialized</c>, <c>joining</c>, <c>loading</c>, or <c>up</c>.</param>
/// <param name="ClusterId">The group ID, or an empty string if the node doesn't know it yet.</param>
/// <param name="Id">The node's ID in the group, or 0 if it has none.</param>
/// <param name="Role">The node's Raft role, such as <c>leader</c>.</param>
/// <param name="IsVoting">Whether the node is a voter.</param>
/// <param name="LeaderId">The ID of the leader, or -1 if the leader is unknown.</param>
/// <param name="Term">The node's current term.</param>
/// <param name="CommitIndex">The index of the last entry that the node knows to be committed.</param>
/// <param name="AppliedIndex">The index of the last entry that the node has applied.</param>
/// <param name="Peers">The other nodes in the group.</param>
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

    /// <summary>Gets the reason that the node can't participate in its group, as reported by the node, or null if there is none.</summary>
    public string? Error { get; init; }

    /// <summary>Gets a value indicating whether the node belongs to a Raft group, even if it is still loading its log.</summary>
    public bool IsMember => State is "up" or "loading";

    /// <summary>Gets a value indicating whether the node neither belongs to a Raft group nor is joining one.</summary>
    public bool IsUninitialized => State == "uninitialized";

    /// <summary>
    /// Gets a value indicating whether the node considers itself the leader. A deposed leader may not know yet that it was replaced.
    /// </summary>
    public bool IsLeader => Role == "leader";

    /// <summary>
    /// Parses a RAFT.INFO reply, including peer lines such as <c>raft_node1:id=2,state=connected,voting=yes,...,client=h:6380,...</c>.
    /// </summary>
    public static RaftInfoReply Parse(string text)
    {
        var fields = InfoReply.Parse(text);
        return new RaftInfoReply(
            fields.GetValueOrDefault("raft_state", ""),
            fields.GetValueOrDefault("raft_dbid", ""),
            fields.GetNumber("raft_node_id"),
            fields.GetValueOrDefault("raft_role", "(none)"),
            fields.GetValueOrDefault("raft_is_voting") == "yes",
            fields.GetNumber("raft_leader_id", defaultValue: -1),
            fields.GetNumber("raft_current_term"),
            fields.GetNumber("raft_commit_index"),
            fields.GetNumber("raft_last_applied_index"),
            [.. fields.Where(field => IsPeer(field.Key)).Select(field => ParsePeer(field.Value))])
        {
            Error = fields.GetValueOrDefault("raft_problem"),
        };
    }

    /// <summary>Gets the leader's client endpoint, or null if the leader is unknown or is this node.</summary>
    public RedisEndpoint? LeaderEndpoint => Peers.FirstOrDefault(peer => peer.Id == LeaderId)?.Client;

    /// <summary>
    /// Returns whether a field describes a peer, such as <c>raft_node1</c>, as opposed to a field such as <c>raft_node_id</c>.
    /// </summary>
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
            fields.GetNumber("id"),
            RedisEndpoint.TryParse(fields.GetValueOrDefault("client"), out var client) ? client : null,
            fields.GetValueOrDefault("state") == "connected",
            fields.GetValueOrDefault("voting") == "yes");
    }
}
