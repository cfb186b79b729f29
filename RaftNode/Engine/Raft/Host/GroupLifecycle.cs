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

/// <summary>
/// Manages the lifetime of the <see cref="GroupNode"/>. The node opens at startup or when the server creates or joins a Raft group, and it
/// closes while the disk is full.
/// </summary>
/// <param name="context">The shared services.</param>
/// <param name="endpoints">A function that returns the currently configured endpoints.</param>
/// <param name="dataFolder">A function that returns the server's data directory.</param>
internal sealed class GroupLifecycle(GroupContext context, Func<MemberEndpoints> endpoints, Func<string> dataFolder) : IDisposable
{
    /// <summary>The interval between attempts to reopen the node while the disk is full.</summary>
    private static readonly TimeSpan DiskRetry = TimeSpan.FromSeconds(1);

    private readonly BackgroundWork _requests = new(context.Environment);
    private readonly CancellationTokenSource _ending = new();
    private HostAndPort _peerAddress;
    private TimeSpan? _reopensAt;
    private bool _wasRemoved;

    /// <summary>Gets the running Raft node, or null if the server isn't in a Raft group or its disk is full.</summary>
    public GroupNode? Node { get; private set; }

    /// <summary>Gets the Raft group ID and the node ID. Both are 0 if the server isn't in a group.</summary>
    public LogIdentity Identity { get; private set; }

    public IDisk? Disk { get; private set; }

    /// <summary>Gets a token that cancels requests to other nodes when the server shuts down.</summary>
    public CancellationToken Ending => _ending.Token;

    public GroupJoining Joining => field ??= new GroupJoining(this, _requests, context);

    public OwnAddress Address => field ??= new OwnAddress(this, _requests, context);

    /// <summary>Gets the endpoints of this server. A running node keeps its peer address even if CONFIG SET changes the port.</summary>
    public MemberEndpoints Endpoints => Node is null ? endpoints() : endpoints() with { Peer = _peerAddress };

    public GroupPhase Phase => _wasRemoved ? GroupPhase.Removed
        : Node is { } node ? (node.Execution.IsLoading ? GroupPhase.Loading : GroupPhase.Up)
        : _reopensAt is not null ? GroupPhase.Loading
        : Joining.IsUnderWay ? GroupPhase.Joining
        : GroupPhase.None;

    /// <summary>Gets a value indicating whether the node is closed because its disk is full.</summary>
    public bool IsDiskFull => _reopensAt is not null;

    /// <summary>Gets the time until <see cref="Step"/> must be called again, or null if no timer is pending.</summary>
    public TimeSpan? TimeToStep => (Node?.NextDeadline ?? _reopensAt) is { } deadline ? deadline - context.Now : null;

    public IGroupData Data => context.Data;

    public string Folder => Path.Combine(dataFolder(), context.Settings.FolderName);

    /// <summary>Locks the Raft directory and, if it contains a node identity, restarts the node from the stored state.</summary>
    /// <exception cref="LogException">The directory can't be used. The message explains how to fix the problem.</exception>
    /// <exception cref="RdbException">No snapshot can be loaded.</exception>
    /// <exception cref="IOException">A file can't be read, or the port is in use.</exception>
    public void Open()
    {
        Disk = context.Environment.OpenDisk(Folder);
        if (IdentityFile.Read(Disk) is { } identity)
        {
            Resume(identity);
        }
    }

    /// <summary>Bootstraps this server as one of the initial nodes of a new Raft group.</summary>
    /// <returns>An error reply, or null on success.</returns>
    public string? Found(UInt128 clusterId, ulong id, MemberSet members) =>
        Begin(new LogIdentity(clusterId, id), members, RecoveredState.Founding(members));

    /// <summary>Starts this server as a node of the Raft group that accepted its join request.</summary>
    /// <returns>An error reply, or null on success.</returns>
    public string? Enter(Joined joined) => Begin(new LogIdentity(joined.ClusterId, joined.Id), joined.Members, founding: null);

    /// <summary>Returns the address at which TLS or plaintext clients can reach a node.</summary>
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
            // If the disk is full, close the node until space is available. Any other disk error is fatal, because the disk can't be
            // trusted afterward.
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
            return $"ERR failed to start this server as a Raft node: {problem.Message}";
        }
    }

    private void Resume(LogIdentity identity) => Address.SeekNeighbours(OpenNode(identity, founding: null));

    private GroupNode OpenNode(LogIdentity identity, RecoveredState? founding)
    {
        // Bind the ports first, so that a server that can't accept connections doesn't record its membership on disk.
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
            // Check for free space first. Reloading all data on every attempt would block clients for as long as the disk is full.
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
