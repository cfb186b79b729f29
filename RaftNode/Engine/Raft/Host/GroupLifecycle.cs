using RaftNode.Persistence.Files;
using RaftNode.Persistence.Rdb;
using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Host.Joining;
using RaftNode.Raft.Wal;
using RaftNode.Raft.Wal.Disks;
using RaftNode.Raft.Wal.Snapshots;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Raft.Host;

/// <summary>Opens and closes the <see cref="GroupNode"/>: at the start, at founding or joining, and around a full disk.</summary>
/// <param name="context">The member's services.</param>
/// <param name="endpoints">Returns the endpoints that the settings have now.</param>
/// <param name="dataFolder">Returns the server's folder.</param>
internal sealed class GroupLifecycle(GroupContext context, Func<MemberEndpoints> endpoints, Func<string> dataFolder) : IDisposable
{
    /// <summary>The interval at which a full disk is tried again.</summary>
    private static readonly TimeSpan DiskRetry = TimeSpan.FromSeconds(1);

    private readonly BackgroundWork _requests = new(context.Environment);
    private readonly CancellationTokenSource _ending = new();
    private HostAndPort _peerAddress;
    private TimeSpan? _reopensAt;
    private bool _wasRemoved;

    /// <summary>The running member; null without a group, and while the disk is full.</summary>
    public GroupNode? Node { get; private set; }

    /// <summary>The ids of the group and of this member; both are 0 without a group.</summary>
    public LogIdentity Identity { get; private set; }

    public IDisk? Disk { get; private set; }

    /// <summary>Cancels the requests to other members when the server ends.</summary>
    public CancellationToken Ending => _ending.Token;

    public GroupJoining Joining => field ??= new GroupJoining(this, _requests, context);

    public OwnAddress Address => field ??= new OwnAddress(this, _requests, context);

    /// <summary>The endpoints of this server. A running member keeps its address for peers when CONFIG SET moves the port.</summary>
    public MemberEndpoints Endpoints => Node is null ? endpoints() : endpoints() with { Peer = _peerAddress };

    public GroupPhase Phase => _wasRemoved ? GroupPhase.Removed
        : Node is { } node ? (node.Execution.IsLoading ? GroupPhase.Loading : GroupPhase.Up)
        : _reopensAt is not null ? GroupPhase.Loading
        : Joining.IsUnderWay ? GroupPhase.Joining
        : GroupPhase.None;

    /// <summary>Whether the node is closed until its disk has free space.</summary>
    public bool IsDiskFull => _reopensAt is not null;

    /// <summary>The time until the next <see cref="Step"/> is due; null if none is.</summary>
    public TimeSpan? TimeToStep => (Node?.NextDeadline ?? _reopensAt) is { } deadline ? deadline - context.Now : null;

    public IGroupData Data => context.Data;

    public string Folder => Path.Combine(dataFolder(), context.Settings.FolderName);

    /// <summary>Takes the member's folder, and resumes the membership that is stored there, if any.</summary>
    /// <exception cref="LogException">The folder cannot be used: the message says what to do.</exception>
    /// <exception cref="RdbException">No snapshot can be loaded.</exception>
    /// <exception cref="IOException">A file cannot be read, or the port is taken.</exception>
    public void Open()
    {
        Disk = context.Environment.OpenDisk(Folder);
        if (IdentityFile.Read(Disk) is { } identity)
        {
            Resume(identity);
        }
    }

    /// <summary>Makes the server one of the first members of a new group.</summary>
    /// <returns>Null, or the error.</returns>
    public string? Found(UInt128 clusterId, ulong id, MemberSet members) =>
        Begin(new LogIdentity(clusterId, id), members, RecoveredState.Founding(members));

    /// <summary>Makes the server the member that a group has taken in.</summary>
    /// <returns>Null, or the error.</returns>
    public string? Enter(Joined joined) => Begin(new LogIdentity(joined.ClusterId, joined.Id), joined.Members, founding: null);

    /// <summary>Returns a member's address for clients with TLS, or for those without.</summary>
    public HostAndPort ClientAddressOf(Member member, bool isEncrypted)
    {
        var ports = member.Id == Identity.MemberId ? endpoints().Ports() : Node?.Peers.PortsOf(member.Id) ?? default;
        return member.Client with { Port = ports.Choose(member.Client.Port, isEncrypted) };
    }

    /// <inheritdoc cref="GroupNode.Step"/>
    public void Step()
    {
        _requests.Complete();
        if (_reopensAt is { } due && due <= context.Now)
        {
            TryReopen();
        }

        if (Node is not { } node)
        {
            return;
        }

        Address.Step(node);
        node.Step();
        _wasRemoved |= node.IsRemoved;
        if (node.Log.Problem is { } problem)
        {
            // A member with a full disk leaves until there is room. A disk that fails otherwise is not trusted again by this process.
            context.Logger.LogFailed(problem.Message);
            CloseNode();
            _reopensAt = problem.IsFull ? context.Now + DiskRetry : throw problem;
        }
    }

    public void Dispose()
    {
        _ending.Cancel();
        _ending.Dispose();
        CloseNode();
        (Disk as IDisposable)?.Dispose();
        if (_wasRemoved)
        {
            MoveAway();
        }
    }

    private string? Begin(LogIdentity identity, MemberSet members, RecoveredState? founding)
    {
        try
        {
            OpenNode(identity, founding).Peers.SetMembers(members, areLatest: false);
            Address.NoteAnnounced();
            return null;
        }
        catch (Exception problem) when (problem is IOException or LogException)
        {
            context.Logger.MemberNotOpened(problem.Message);
            return $"ERR this server cannot be a member: {problem.Message}";
        }
    }

    private void Resume(LogIdentity identity) => Address.SeekNeighbours(OpenNode(identity, founding: null));

    private GroupNode OpenNode(LogIdentity identity, RecoveredState? founding)
    {
        // The ports come first: a server that cannot be reached must not become a member on its disk.
        var (environment, own, inbox) = (context.Environment, endpoints(), new PeerInbox());
        var peers = environment.OpenPeers(identity, own, context.Settings.Secret, inbox);
        if (context.Settings.Secret.Length == 0)
        {
            context.Logger.NoSecret(own.Peer.Port);
        }

        try
        {
            var store = SnapshotStore.Open(Disk!, identity);
            Report(store.Damage);
            LoadLatest(store);
            var log = LogRecovery.Open(Disk!, identity, store.Content, environment.LogLimits, context.Time, founding);
            Report(log.Damage);
            var settings = context.Settings.ForCore(environment.CoreLimits);
            var core = new RaftMember(identity.MemberId, settings, new Random(environment.Draw()), log.Reader, log.State, context.Now);
            (Identity, _peerAddress, _reopensAt) = (identity, own.Peer, null);
            context.Logger.MemberOpened(identity.MemberId, identity.Cluster, core.Last.ToString(), store.Content.Position.ToString());
            return Node = new GroupNode(core, environment.BeginLog(log), peers, inbox, store, context);
        }
        catch
        {
            peers.Dispose();
            throw;
        }
    }

    private void CloseNode()
    {
        Node?.Dispose();
        Node = null;
    }

    private void Report(string? damage)
    {
        if (damage is not null)
        {
            context.Logger.LogDamaged(damage);
        }
    }

    private void LoadLatest(SnapshotStore store)
    {
        if (store.Latest is not { } latest)
        {
            context.Data.Clear();
            return;
        }

        using var load = context.Data.BeginLoad(store.OpenRead(latest.Content.Position)!);
        while (load.Step())
        {
        }
    }

    private void TryReopen()
    {
        try
        {
            // Room is checked first: loading all data at each attempt would block clients for as long as the disk is full.
            DiskRoom.Require(Disk!, context.Environment.LogLimits.PreparedBytes);
            Resume(Identity);
            context.Logger.LogRecovered();
        }
        catch (DiskException problem) when (problem.IsFull)
        {
            _reopensAt = context.Now + DiskRetry;
        }
    }

    private void MoveAway()
    {
        var target = $"{Folder}.removed-{Identity.MemberId}";
        try
        {
            Directory.Move(Folder, target);
            FolderSync.Flush(Path.GetFullPath(dataFolder()));
            context.Logger.MemberRemoved(target);
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            context.Logger.RemovedFilesStay(Folder, problem.Message);
        }
    }
}
