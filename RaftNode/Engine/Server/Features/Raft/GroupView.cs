using RaftNode.Commands;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Host;
using RaftNode.Raft.Transport.Handshakes;
using RaftNode.Server.Sessions;

namespace RaftNode.Server.Features.Raft;

/// <summary>The group as this server sees it and describes it to clients. It has answers in every phase, and changes nothing.</summary>
internal sealed class GroupView(GroupLifecycle lifecycle, GroupSettings settings, CommandContext running)
{
    public const string RemovedError = $"NOCLUSTER {WasRemoved}";

    private const string WasRemoved = "This server was removed from its Raft Cluster: end it and start it again, then it can join one";

    // Clients recognise these errors by the text before the colon.
    private const string NoGroup = "NOCLUSTER No Raft Cluster";
    private const string NoLeader = "CLUSTERDOWN No raft leader";

    private const int ClusterDigits = 24;

    public bool IsOn => settings.IsOn;

    public GroupPhase Phase => lifecycle.Phase;

    public GroupNode? Node => lifecycle.Node;

    public ulong Id => lifecycle.Identity.MemberId;

    public UInt128 ClusterId => lifecycle.Identity.ClusterId;

    public long Term => Node?.Core.Term ?? 0;

    public long CommitIndex => Node?.Core.Commit ?? 0;

    public LogProgress Progress
    {
        get
        {
            if (!IsOn)
            {
                return LogProgress.Alone;
            }

            if (Node is not { Execution.IsLoading: false } node || !node.Core.Has(node.Execution.Position))
            {
                return default;
            }

            return new LogProgress(
                node.Lead is { HasUnproposed: true } ? null : node.Execution.Position.Index,
                node.Core.Commit,
                IsServing || node.DataAge?.TotalMilliseconds <= settings.LeaderlessMilliseconds);
        }
    }

    public MemberSet Members => Node?.Core.Members ?? MemberSet.Empty;

    /// <summary>Whether this server executes commands on data, as the leader.</summary>
    public bool IsServing => Node?.Lead is not null;

    /// <summary>Whether clients see a replica. A server that has no group yet is one too, since it takes no writes.</summary>
    public bool IsReplica => IsOn && !IsServing;

    public Member? Leader => Node?.Core is { Leader: not 0 } core ? core.Members.Find(core.Leader) : null;

    /// <summary>The leader, unless that is this server and it does not serve yet.</summary>
    public Member? Master => Leader is { } leader && (leader.Id != Id || IsServing) ? leader : null;

    /// <summary>Whether the client of the running command uses TLS.</summary>
    public bool IsCallerEncrypted => running.Client is Session { Socket.IsEncrypted: true };

    /// <summary>The master's address for the client of the running command, or null.</summary>
    public HostAndPort? MasterAddress => Master is { } master ? AddressOf(master) : null;

    /// <summary>Whether the master takes writes and changes of members.</summary>
    public bool HasReadyMaster => Master is not null && Node!.Core.HasEstablishedLeader;

    public bool ReachesMajority =>
        Members.Members.Count(member => member.Role == MemberRole.Voter && IsConnected(member.Id)) >= Members.Quorum;

    public IEnumerable<Member> Replicas => Members.Members.Where(member => member.Id != Master?.Id);

    /// <summary>Whether a member was last seen with the first release, which knows no chunks and fewer commands.</summary>
    public bool HasOlderMember => Node?.Peers.OldestVersion < ProtocolVersions.Chunks;

    /// <summary>Whether all members honor near cache leases. Older releases can vote while a lease is active.</summary>
    public bool DoAllHonorLeases => Node?.Peers.OldestVersion >= ProtocolVersions.Users;

    /// <summary>The reason why this member is useless to its group, if waiting will not change that; else null.</summary>
    public string? LastingProblem =>
        Phase == GroupPhase.Removed ? WasRemoved : DiskProblem ?? (Leader is null ? Node?.Peers.Exclusion : null);

    /// <summary>The disk error that prevents this node from participating in the group, or null.</summary>
    public string? DiskProblem => Node is { Core.HasDiverged: true } ? GroupNode.DivergedProblem
        : lifecycle.IsDiskFull ? "this node's disk is full. It rejoins the group once there is free space in its data directory"
        : null;

    public string NoGroupError => Phase == GroupPhase.Joining
        ? $"{NoGroup}: joining now"
        : $"{NoGroup}: RAFT.CLUSTER INIT makes one, and RAFT.CLUSTER JOIN address joins one";

    public string NoLeaderError => (DiskProblem ?? Node?.Peers.Exclusion) is { } reason ? $"{NoLeader}: {reason}"
        : Members.Members.IsEmpty ? $"{NoLeader}: this member knows no other one, RAFT.CLUSTER JOIN address names one"
        : NoLeader;

    /// <inheritdoc cref="GroupLifecycle.ClientAddressOf"/>
    public HostAndPort AddressOf(Member member, bool isEncrypted) => lifecycle.ClientAddressOf(member, isEncrypted);

    /// <summary>Returns a member's address for the client of the running command.</summary>
    public HostAndPort AddressOf(Member member) => AddressOf(member, IsCallerEncrypted);

    /// <summary>Returns a member's id as Redis Cluster has them: forty hexadecimal digits.</summary>
    public string NodeIdOf(ulong id) => $"{ClusterId:x32}"[..ClusterDigits] + $"{id:x16}";

    /// <summary>Returns the index up to which another member has the log. Only the leader knows it; elsewhere it is 0.</summary>
    public long MatchOf(ulong id) => Node?.Core.Progress.FirstOrDefault(other => other.Id == id)?.Match ?? 0;

    public bool IsConnected(ulong id) => Node is { } node && (id == Id || (node.Peers.IsConnected(id) && !node.Inbox.CutOff.Contains(id)));
}
