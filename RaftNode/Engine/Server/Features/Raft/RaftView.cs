using RaftNode.Commands;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Host;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Features.Raft;

/// <summary>
/// A read-only view of the Raft group from this node, used to describe the group to clients. It can be queried in every lifecycle phase.
/// </summary>
internal sealed class RaftView(RaftLifecycle lifecycle, RaftHostSettings settings, CommandContext running)
{
    public const string RemovedError = $"NOCLUSTER {RemovedMessage}";

    private const string RemovedMessage = "This server was removed from its Raft Cluster: restart it before joining a Raft group again";

    // Clients recognize these errors by their initial text, so any details are appended after a colon.
    private const string NoGroup = "NOCLUSTER No Raft Cluster";
    private const string NoLeader = "CLUSTERDOWN No raft leader";

    private const int ClusterDigits = 24;

    public bool IsEnabled => settings.IsEnabled;

    public RaftPhase Phase => lifecycle.Phase;

    public RaftHost? Node => lifecycle.Node;

    public ulong Id => lifecycle.Identity.MemberId;

    public UInt128 ClusterId => lifecycle.Identity.ClusterId;

    public long Term => Node?.Core.Term ?? 0;

    public long CommitIndex => Node?.Core.Commit ?? 0;

    public LogProgress Progress
    {
        get
        {
            if (!IsEnabled)
            {
                return LogProgress.Standalone;
            }

            if (Node is not { Execution.IsLoading: false } node || !node.Core.Has(node.Execution.Position))
            {
                return default;
            }

            return new LogProgress(
                node.Leadership is { HasUnproposed: true } ? null : node.Execution.Position.Index,
                node.Core.Commit,
                IsServing || node.DataAge?.TotalMilliseconds <= settings.LeaderlessMilliseconds);
        }
    }

    public MemberSet Members => Node?.Core.Members ?? MemberSet.Empty;

    /// <summary>Gets whether this node is the leader and is ready to execute data commands.</summary>
    public bool IsServing => Node?.Leadership is not null;

    /// <summary>
    /// Gets whether this node reports itself to clients as a replica. This includes a node that hasn't joined a group yet, because it
    /// doesn't accept writes.
    /// </summary>
    public bool IsReplica => IsEnabled && !IsServing;

    public Member? Leader => Node?.Core is { Leader: not 0 } core ? core.Members.Find(core.Leader) : null;

    /// <summary>
    /// Gets the node to report as the master. This is the leader, or null if there is no leader or this node is the leader but isn't
    /// serving yet.
    /// </summary>
    public Member? Master => Leader is { } leader && (leader.Id != Id || IsServing) ? leader : null;

    /// <summary>Gets whether the client that sent the current command uses TLS.</summary>
    public bool IsCallerEncrypted => running.Client is Session { Socket.IsEncrypted: true };

    /// <summary>Gets the master's address to report to the client that sent the current command, or null if there is no master.</summary>
    public HostAndPort? MasterAddress => Master is { } master ? GetAddress(master) : null;

    /// <summary>Gets whether the group has a leader that is ready to accept writes and membership changes.</summary>
    public bool HasReadyMaster => Master is not null && Node!.Core.HasEstablishedLeader;

    public bool ReachesMajority =>
        Members.Members.Count(member => member.Role == MemberRole.Voter && IsConnected(member.Id)) >= Members.Quorum;

    public IEnumerable<Member> Replicas => Members.Members.Where(member => member.Id != Master?.Id);

    /// <summary>
    /// Gets the error that prevents this node from participating in the group and won't clear by waiting, or null if there is none.
    /// </summary>
    public string? PermanentError =>
        Phase == RaftPhase.Removed ? RemovedMessage : DiskError ?? (Leader is null ? Node?.Peers.PermanentError : null);

    /// <summary>
    /// Gets the error that prevents this node from participating in the group because its disk is full or its log has diverged, or null if
    /// there is none.
    /// </summary>
    public string? DiskError => Node is { Core.HasDiverged: true } ? RaftHost.DivergedMessage
        : lifecycle.IsDiskFull ? "this node's disk is full. It rejoins the group once there is free space in its data directory"
        : null;

    public string NoGroupError => Phase == RaftPhase.Joining
        ? $"{NoGroup}: joining now"
        : $"{NoGroup}: use RAFT.CLUSTER INIT to create one, or RAFT.CLUSTER JOIN <address> to join one";

    public string NoLeaderError => (DiskError ?? Node?.Peers.PermanentError) is { } reason ? $"{NoLeader}: {reason}"
        : Members.Members.IsEmpty ? $"{NoLeader}: this node has no known peers. Use RAFT.CLUSTER JOIN <address> to specify one"
        : NoLeader;

    /// <inheritdoc cref="RaftLifecycle.GetClientAddress"/>
    public HostAndPort GetAddress(Member member, bool isEncrypted) => lifecycle.GetClientAddress(member, isEncrypted);

    /// <summary>Returns a node's client address, using the TLS port if the client that sent the current command uses TLS.</summary>
    public HostAndPort GetAddress(Member member) => GetAddress(member, IsCallerEncrypted);

    /// <summary>Formats a node ID in the Redis Cluster format of 40 hexadecimal digits.</summary>
    public string FormatNodeId(ulong id) => $"{ClusterId:x32}"[..ClusterDigits] + $"{id:x16}";

    /// <summary>Returns another node's match index. Only the leader tracks match indexes, so this returns 0 on other nodes.</summary>
    public long GetMatchIndex(ulong id) => Node?.Core.Progress.FirstOrDefault(other => other.Id == id)?.Match ?? 0;

    public bool IsConnected(ulong id) => Node is { } node && (id == Id || (node.Peers.IsConnected(id) && !node.Inbox.CutOff.Contains(id)));
}
