using RaftNode.Network;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server.Features.Replication.Link;

/// <summary>
/// Drives one connection to a master through the handshake, the snapshot transfer and load (if needed), and the replication stream.
/// </summary>
internal sealed class MasterSync(
    ServerContext server, MasterConnection connection, MasterHandshake handshake, IReplicaTarget target, Action<LinkPhase> entered)
    : IDisposable
{
    /// <summary>
    /// The time spent loading a snapshot per event loop iteration. Clients and Raft peers are served between these slices.
    /// </summary>
    private static readonly TimeSpan LoadSlice = TimeSpan.FromMilliseconds(2);

    /// <summary>
    /// The interval between keepalives while a snapshot is loading. This is half of the smallest allowed <c>repl-timeout</c>.
    /// </summary>
    private static readonly TimeSpan KeepAliveInterval = TimeSpan.FromMilliseconds(500);

    private readonly TimeProvider _time = server.Time;
    private readonly AckScheduler _acknowledgements = new();
    private readonly SyncedOffset _synced = new();
    private LinkPhase _phase = LinkPhase.Connecting;
    private IEnumerator<long>? _load;
    private long _lastReceivedAt = server.Time.GetTimestamp();
    private long _enteredAt;
    private long _lastKeepAliveAt;

    /// <summary>Gets the snapshot that is being received or loaded, or null if there is none.</summary>
    public SnapshotTransfer? Transfer { get; private set; }

    /// <summary>Gets how long the link has been waiting for data from the master without receiving any.</summary>
    public TimeSpan IdleTime => _time.GetElapsedTime(_lastReceivedAt);

    public int UnreadBytes => connection.Input.Unread.Count;

    /// <summary>Gets whether more of the snapshot can be loaded, so that the next event loop iteration should run immediately.</summary>
    public bool HasMore => _phase == LinkPhase.Loading && target.IsReady;

    /// <summary>Performs all replication work that can be done without blocking.</summary>
    /// <exception cref="IOException">The connection has failed or closed.</exception>
    public void Step(Readiness readiness)
    {
        if (_phase == LinkPhase.Connecting && readiness != Readiness.None)
        {
            BeginHandshake();
        }

        // Read from the socket before the timeout is checked, because a slow command may have stalled this server rather than the master.
        if (_phase != LinkPhase.Connecting && !connection.Session.IsClosed && (IsReading || readiness.HasFlag(Readiness.Read))
            && connection.Receive())
        {
            _lastReceivedAt = _time.GetTimestamp();
        }

        ContinueHandshake();
        ReceiveSnapshot();
        Load();
        ApplyStream();
        _lastReceivedAt = IsReading ? _lastReceivedAt : _time.GetTimestamp();

        // Finish loading a fully received snapshot even if the connection has closed. The next connection resumes from the snapshot's
        // offset.
        if (connection.Session.IsClosed && _phase is not (LinkPhase.Loading or LinkPhase.Off))
        {
            throw new IOException(connection.Session.Socket.TlsError ?? (_phase == LinkPhase.Handshake
                ? "the master closed the connection during the handshake: check the port and tls-replication"
                : "the connection was closed"));
        }

        if (_phase != LinkPhase.Connecting)
        {
            connection.Flush(IsReading);
        }
    }

    public void Dispose()
    {
        _phase = LinkPhase.Off;
        connection.Close();
        DropSnapshot();
    }

    private bool IsReading => _phase != LinkPhase.Loading && (_phase != LinkPhase.Streaming || target.IsReady);

    private void BeginHandshake()
    {
        if (connection.Session.Socket.GetConnectError() is { } error)
        {
            throw new IOException(error.Message);
        }

        connection.Send(handshake.Request);
        Enter(LinkPhase.Handshake);
    }

    private void ContinueHandshake()
    {
        while (_phase == LinkPhase.Handshake && connection.Input.ReadReply() is { } reply)
        {
            switch (handshake.HandleReply(reply))
            {
                case null:
                    connection.Send(handshake.Request);
                    break;
                case { IsFull: true, Position: var position }:
                    handshake.CheckSnapshot(target.Copy, position);
                    server.Log.FullResync(position.Id, position.Offset);
                    Transfer = new SnapshotTransfer(CreateFile(), position);
                    Enter(LinkPhase.Transfer);
                    break;
                case { Position: var position }:
                    server.Log.PartialResync(position.Id, position.Offset);
                    target.Continue(position.Id, handshake.Master.Identity);
                    Enter(LinkPhase.Streaming);
                    break;
            }
        }
    }

    /// <summary>
    /// Creates the file that receives the snapshot. It is named like a temporary snapshot, so the next startup deletes it after a crash.
    /// </summary>
    private FileStream CreateFile() => new(
        Path.Combine(server.Configuration.Snapshots.DirectoryPath, $"temp-{Environment.ProcessId}-{server.Identity.RunId}.rdb"),
        FileMode.Create, FileAccess.ReadWrite, FileShare.None, bufferSize: 0, FileOptions.DeleteOnClose);

    private void ReceiveSnapshot()
    {
        if (_phase == LinkPhase.Transfer && Transfer!.TryComplete(connection.Input))
        {
            server.Log.LoadingFromMaster(Transfer.ReadBytes);
            Transfer.File.Position = 0;
            _load = target.Load(Transfer.File, Transfer.Position, handshake.Master.Identity).GetEnumerator();
            Enter(LinkPhase.Loading);
        }
    }

    private void Load()
    {
        if (_phase != LinkPhase.Loading)
        {
            return;
        }

        var start = _time.GetTimestamp();
        if (connection.IsFlushed && _time.GetElapsedTime(_lastKeepAliveAt, start) >= KeepAliveInterval)
        {
            _lastKeepAliveAt = start;
            connection.KeepAlive();
        }

        while (HasMore && _time.GetElapsedTime(start) < LoadSlice)
        {
            if (!_load!.MoveNext())
            {
                DropSnapshot();
                server.Log.LoadedFromMaster(_time.GetElapsedTime(_enteredAt).TotalSeconds);
                Enter(LinkPhase.Streaming);
            }
        }
    }

    private void ApplyStream()
    {
        while (_phase == LinkPhase.Streaming && target.IsReady && connection.Units.Read() is { } unit)
        {
            target.Apply(unit);
        }

        if (_phase != LinkPhase.Streaming || !connection.IsFlushed)
        {
            return;
        }

        if (connection.Units.IsAckRequested)
        {
            connection.Units.IsAckRequested = false;
            _acknowledgements.Request(target.Position?.Offset ?? 0);
        }

        if (_acknowledgements.TryReport(target.AcknowledgedOffset, _time.GetElapsedTime(_enteredAt)))
        {
            // Treat an acknowledgment like a reply: write the changes to the AOF before sending it.
            server.Services.Storage.BeforeReplies();

            // A Raft group acknowledges only offsets that a majority has already fsynced.
            var offset = target.AcknowledgedOffset;
            var synced = server.Configuration.Raft.IsEnabled ? offset : _synced.Advance(offset, server.Services.Storage.Log);
            connection.Send(synced is null ? ["REPLCONF", "ACK", $"{offset}"] : ["REPLCONF", "ACK", $"{offset}", "FACK", $"{synced}"]);
        }
    }

    private void DropSnapshot()
    {
        _load?.Dispose();
        Transfer?.File.Dispose();
        (_load, Transfer) = (null, null);
    }

    private void Enter(LinkPhase phase)
    {
        // The target may have stopped the link in the meantime.
        if (_phase != LinkPhase.Off)
        {
            _phase = phase;
            _enteredAt = _lastReceivedAt = _time.GetTimestamp();
            entered(phase);
        }
    }
}
