using RaftNode.Server.Features.Replication.Shared;
using RaftNode.Server.Sessions;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server.Features.Replication.Master;

/// <summary>
/// Manages this server's replicas, and sends them snapshots and the replication stream at the end of each event loop iteration.
/// </summary>
internal sealed class ReplicaFeed
{
    /// <summary>
    /// The maximum number of catch-up chunks (1 MB in total) sent to a replica per event loop iteration. This delays clients by about a
    /// millisecond.
    /// </summary>
    private const int CatchUpChunks = 64;

    private readonly ServerContext _server;
    private readonly ReplicationHistory _history;
    private readonly MasterSettings _settings;
    private readonly IUpstream? _upstream;
    private readonly List<SyncSnapshot> _snapshots = [];
    private CommittedOffset _committed = new(0);
    private (string Id, Backlog? Backlog) _stream;

    public ReplicaFeed(ServerContext server, ReplicationHistory history, MasterSettings settings, IUpstream? upstream)
    {
        (_server, _history, _settings, _upstream) = (server, history, settings, upstream);
        Recorder = new StreamRecorder(history, Alarm);
        Compatibility = new ReplicaCompatibility(server);
        history.Changed += OnHistoryChanged;
        server.Propagation.DataReplaced += () =>
        {
            if (IsRecording)
            {
                history.Discard();
            }
        };
    }

    /// <summary>Gets the alarm that triggers the next event loop iteration immediately when there is more data to send.</summary>
    public Alarm Alarm { get; } = new(static () => { });

    public StreamRecorder Recorder { get; }

    public ReplicaCompatibility Compatibility { get; }

    /// <summary>Gets whether the replication stream is generated from this server's own writes.</summary>
    public bool IsRecording { get; private set; }

    /// <summary>
    /// Gets whether PING and REPLCONF GETACK can be added to the replication stream. The offset must stay fixed during a pause or failover
    /// so that replicas can reach it.
    /// </summary>
    public bool CanPing => IsRecording && !_server.State.IsPaused && !_server.State.IsFailingOver;

    /// <summary>Gets whether this server's data is up to date, so that it is safe for a replica to synchronize from it.</summary>
    public bool IsCurrent => _server.Services.Raft.Progress.IsCurrent && (!_history.IsRelaying || _upstream!.IsLinkUp);

    /// <summary>
    /// Gets the connected replicas, in the order they attached. The array is replaced whenever a replica is added or removed.
    /// </summary>
    public AttachedReplica[] Replicas { get; private set; } = [];

    public AttachedReplica? Find(Session session) => Array.Find(Replicas, replica => replica.Session == session);

    /// <summary>
    /// Registers a client as a replica. It receives a snapshot unless a partial resynchronization is started in the same event loop
    /// iteration.
    /// </summary>
    public AttachedReplica Attach(Session session, bool usesOffsets)
    {
        // Disable replies, which would corrupt the replication stream.
        (session.IsReplica, session.Replies) = (true, ReplyMode.Off);
        Replicas = [.. Replicas, new AttachedReplica(_server, session, usesOffsets)];
        return Replicas[^1];
    }

    public void Forget(Session session)
    {
        if (session.IsReplica && Find(session) is { } gone)
        {
            if (gone.IsLoading)
            {
                Compatibility.RecordFailedLoad(gone);
            }

            // Close the connection. After RESET it is still open, and may have received only part of a replicated command.
            session.IsKilled = true;
            _server.Outputs.MarkPending(session);
            _server.Log.ReplicaLeft(gone.Name);
            Replicas = [.. Replicas.Except([gone])];
        }
    }

    /// <summary>Returns whether a replica supports every command in the replication stream after the given offset.</summary>
    public bool SupportsStream(ReplicaOptions options, long offset) =>
        !IsRecording || options.SupportedVersion >= Recorder.VersionAfter(offset);

    public void EndIteration()
    {
        Alarm.DueAt = null;
        if (IsRecording && Recorder.HasGap)
        {
            _history.Discard();
        }

        if (Replicas.Length > 0 || _history.HasBacklog)
        {
            Send(_server.Services.Raft.Progress);
        }

        if (_snapshots.Count > 0)
        {
            _snapshots.RemoveAll(TryDisposeUnused);
        }
    }

    public void Close() => _snapshots.ForEach(static snapshot => snapshot.Dispose());

    private void Send(LogProgress log)
    {
        foreach (var replica in Replicas)
        {
            if (replica is { Sent: null, IsClosing: false } && log.Applied is { } index && IsCurrent)
            {
                BeginSnapshot(replica, index);
            }
        }

        var before = _committed.Value;
        _committed.Advance(_history.Offset, log);
        var needed = Math.Min(_committed.Value, _history.Offset - _settings.BacklogBytes);
        foreach (var replica in Replicas)
        {
            Send(replica, log, CatchUpChunks + ((_committed.Value - before) / Backlog.BlockBytes));
            if (replica is { Sent: { } sent, IsClosing: false, Options.WantsSnapshotOnly: false })
            {
                needed = Math.Min(needed, sent);
                replica.Session.StreamBytes = Math.Max(0, _committed.Value - sent);
            }
        }

        _history.Backlog?.DropBefore(needed);
        CountMemory();
    }

    private void Send(AttachedReplica replica, LogProgress log, long chunks)
    {
        replica.RecordActivity();
        if (replica is { Sent: { } sent, IsClosing: false } && !SupportsStream(replica.Options, sent))
        {
            // Disconnect the replica. An older server would discard any transaction with an unsupported command but still acknowledge it.
            Compatibility.RecordUnsupported(replica, Recorder.VersionAfter(sent));
            replica.Disconnect(SyncErrors.UnsupportedCommand(Recorder.VersionAfter(sent)));
        }

        while (replica.TrySendChunk(_history, _committed.Value, log.Committed))
        {
            if (--chunks == 0)
            {
                Alarm.DueAt = 0;
                return;
            }
        }
    }

    /// <summary>
    /// Starts a snapshot for a replica and shares it with all waiting replicas that need the same format. If another snapshot is in
    /// progress, a replica that needs keys keeps waiting.
    /// </summary>
    private void BeginSnapshot(AttachedReplica replica, long logIndex)
    {
        if (!_history.HasBacklog)
        {
            _history.Reset(ReplicationHistory.NewId(), _history.Offset);
        }

        var hasKeys = !replica.Options.WantsFunctionsOnly;
        if (hasKeys && _server.Snapshots.IsRunning)
        {
            return;
        }

        // Choose the version again, because the data may have changed since the replica's PSYNC was accepted.
        if (!Compatibility.TryChooseVersion(replica.Host, replica.Options, out var version, out var error))
        {
            replica.Disconnect(error);
            return;
        }

        var snapshot = new SyncSnapshot(_server, _history, IsRecording ? 0 : _upstream!.StreamDatabase, logIndex, hasKeys, version);
        _snapshots.Add(snapshot);
        Recorder.SelectAgain();
        foreach (var waiting in Replicas.Where(other => other.Sent is null && other.Options.WantsFunctionsOnly != hasKeys))
        {
            if (waiting == replica || (Compatibility.TryChooseVersion(waiting.Host, waiting.Options, out var own, out _) && own == version))
            {
                waiting.Await(snapshot);
            }
        }
    }

    private bool TryDisposeUnused(SyncSnapshot snapshot)
    {
        var isUnused = !Array.Exists(Replicas, replica => replica.Snapshot == snapshot && !replica.IsClosing);
        if (isUnused)
        {
            snapshot.Dispose();
        }

        return isUnused;
    }

    private void CountMemory()
    {
        var bytes = _history.Backlog?.MemoryBytes ?? 0;
        var replicaBytes = Replicas.Length > 0 ? Math.Max(0, bytes - _settings.BacklogBytes) : 0;
        (_server.Memory.BacklogBytes, _server.Memory.ReplicaBytes) = (bytes - replicaBytes, replicaBytes);
    }

    private void OnHistoryChanged()
    {
        if (_stream != (_history.Id, _history.Backlog))
        {
            _stream = (_history.Id, _history.Backlog);
            _committed = new CommittedOffset(_history.Offset);
            CountMemory();
            foreach (var replica in Replicas.Where(static replica => replica.Sent is not null))
            {
                replica.Disconnect("the replication ID changed");
            }
        }

        var wasRecording = IsRecording;
        _server.Propagation.ForwardsMessages = IsRecording = _history is { HasBacklog: true, IsRelaying: false };
        if (IsRecording && !wasRecording)
        {
            Recorder.Begin();
            _server.Propagation.Subscribe(Recorder);
        }
        else if (!IsRecording)
        {
            _server.Propagation.Unsubscribe(Recorder);
        }
    }
}
