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
/// Manages the lifetime of the <see cref="RaftHost"/>. The node opens at startup or when the server creates or joins a Raft group, and it
/// closes while the disk is full.
/// </summary>
/// <param name="context">The shared services.</param>
/// <param name="endpoints">A function that returns the currently configured endpoints.</param>
/// <param name="dataDirectory">A function that returns the server's data directory.</param>
internal sealed class RaftLifecycle(RaftContext context, Func<NodeEndpoints> endpoints, Func<string> dataDirectory) : IDisposable
{
    /// <summary>The interval between attempts to reopen the node while the disk is full.</summary>
    private static readonly TimeSpan DiskRetryDelay = TimeSpan.FromSeconds(1);

    private readonly BackgroundWork _requests = new(context.Environment);
    private readonly CancellationTokenSource _stopping = new();
    private HostAndPort _peerAddress;
    private TimeSpan? _reopensAt;
    private bool _wasRemoved;

    /// <summary>Gets the running Raft node, or null if the server isn't in a Raft group or its disk is full.</summary>
    public RaftHost? Node { get; private set; }

    /// <summary>Gets the Raft group ID and the node ID. Both are 0 if the server isn't in a group.</summary>
    public LogIdentity Identity { get; private set; }

    public IDisk? Disk { get; private set; }

    /// <summary>Gets a token that cancels requests to other nodes when the server shuts down.</summary>
    public CancellationToken Stopping => _stopping.Token;

    public RaftJoiner Joining => field ??= new RaftJoiner(this, _requests, context);

    public AddressAnnouncer Address => field ??= new AddressAnnouncer(this, _requests, context);

    /// <summary>Gets the endpoints of this server. A running node keeps its peer address even if CONFIG SET changes the port.</summary>
    public NodeEndpoints Endpoints => Node is null ? endpoints() : endpoints() with { Peer = _peerAddress };

    public RaftPhase Phase => _wasRemoved ? RaftPhase.Removed
        : Node is { } node ? (node.Execution.IsLoading ? RaftPhase.Loading : RaftPhase.Up)
        : _reopensAt is not null ? RaftPhase.Loading
        : Joining.IsInProgress ? RaftPhase.Joining
        : RaftPhase.None;

    /// <summary>Gets a value indicating whether the node is closed because its disk is full.</summary>
    public bool IsDiskFull => _reopensAt is not null;

    /// <summary>Gets the time until <see cref="Step"/> must be called again, or null if no timer is pending.</summary>
    public TimeSpan? TimeToStep => (Node?.NextDeadline ?? _reopensAt) is { } deadline ? deadline - context.Now : null;

    public IStateMachine Data => context.Data;

    public string DirectoryPath => Path.Combine(dataDirectory(), context.Settings.DirectoryName);

    /// <summary>Locks the Raft directory and, if it contains a node identity, restarts the node from the stored state.</summary>
    /// <exception cref="LogException">The directory can't be used. The message explains how to fix the problem.</exception>
    /// <exception cref="RdbException">No snapshot can be loaded.</exception>
    /// <exception cref="IOException">A file can't be read, or the port is in use.</exception>
    public void Open()
    {
        Disk = context.Environment.OpenDisk(DirectoryPath);
        if (IdentityFile.Read(Disk) is { } identity)
        {
            Resume(identity);
        }
    }

    /// <summary>Bootstraps this server as one of the initial nodes of a new Raft group.</summary>
    /// <returns>An error reply, or null on success.</returns>
    public string? Bootstrap(UInt128 clusterId, ulong id, MemberSet members) =>
        Begin(new LogIdentity(clusterId, id), members, RecoveredState.Bootstrap(members));

    /// <summary>Starts this server as a node of the Raft group that accepted its join request.</summary>
    /// <returns>An error reply, or null on success.</returns>
    public string? Join(JoinReply joined) => Begin(new LogIdentity(joined.ClusterId, joined.Id), joined.Members, bootstrap: null);

    /// <summary>Returns the address at which TLS or plaintext clients can reach a node.</summary>
    public HostAndPort GetClientAddress(Member member, bool isEncrypted)
    {
        var ports = member.Id == Identity.MemberId ? endpoints().Ports() : Node?.Peers.GetPorts(member.Id) ?? default;
        return member.Client with { Port = ports.Choose(member.Client.Port, isEncrypted) };
    }

    /// <inheritdoc cref="RaftHost.Step"/>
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
        if (node.Log.Error is { } error)
        {
            // If the disk is full, close the node until space is available. Any other disk error is fatal, because the disk can't be
            // trusted afterward.
            context.Logger.LogFailed(error.Message);
            CloseNode();
            _reopensAt = error.IsFull ? context.Now + DiskRetryDelay : throw error;
        }
    }

    public void Dispose()
    {
        _stopping.Cancel();
        _stopping.Dispose();
        CloseNode();
        (Disk as IDisposable)?.Dispose();
        if (_wasRemoved)
        {
            ArchiveDirectory();
        }
    }

    private string? Begin(LogIdentity identity, MemberSet members, RecoveredState? bootstrap)
    {
        try
        {
            OpenNode(identity, bootstrap).Peers.SetMembers(members, areLatest: false);
            Address.MarkAnnounced();
            return null;
        }
        catch (Exception error) when (error is IOException or LogException)
        {
            context.Logger.MemberNotOpened(error.Message);
            return $"ERR failed to start this server as a Raft node: {error.Message}";
        }
    }

    private void Resume(LogIdentity identity) => Address.AddAlternateAddresses(OpenNode(identity, bootstrap: null));

    private RaftHost OpenNode(LogIdentity identity, RecoveredState? bootstrap)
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
            var log = LogRecovery.Open(Disk!, identity, store.Content, environment.LogLimits, context.Time, bootstrap);
            Report(log.Damage);
            var settings = context.Settings.ToCoreSettings(environment.CoreLimits);
            var core = new RaftCore(identity.MemberId, settings, new Random(environment.NextSeed()), log.Reader, log.State, context.Now);
            (Identity, _peerAddress, _reopensAt) = (identity, own.Peer, null);
            context.Logger.MemberOpened(identity.MemberId, identity.Cluster, core.Last.ToString(), store.Content.Position.ToString());
            return Node = new RaftHost(core, environment.BeginLog(log), peers, inbox, store, context);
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
            DiskSpace.Require(Disk!, context.Environment.LogLimits.PreallocatedBytes);
            Resume(Identity);
            context.Logger.LogRecovered();
        }
        catch (DiskException error) when (error.IsFull)
        {
            _reopensAt = context.Now + DiskRetryDelay;
        }
    }

    private void ArchiveDirectory()
    {
        var target = $"{DirectoryPath}.removed-{Identity.MemberId}";
        try
        {
            Directory.Move(DirectoryPath, target);
            DirectorySync.Flush(Path.GetFullPath(dataDirectory()));
            context.Logger.MemberRemoved(target);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            context.Logger.RemovedFilesStay(DirectoryPath, error.Message);
        }
    }
}
