using RaftNode.Network;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server.Features.Replication.Link;

/// <summary>The life of one connection to a master: handshake, transfer and loading of a snapshot if need be, then the stream.</summary>
internal sealed class MasterSync(
    ServerContext server, MasterConnection connection, MasterHandshake handshake, IReplicaTarget target, Action<LinkPhase> entered)
    : IDisposable
{
    /// <summary>The time of a round that goes to loading. Clients, and the members of a group, are served in between.</summary>
    private static readonly TimeSpan LoadSlice = TimeSpan.FromMilliseconds(2);

    /// <summary>The time between signs of life while loading: half of the shortest <c>repl-timeout</c>.</summary>
    private static readonly TimeSpan KeepAliveInterval = TimeSpan.FromMilliseconds(500);

    private readonly TimeProvider _time = server.Time;
    private readonly Acknowledgements _acknowledgements = new();
    private readonly SyncedOffset _synced = new();
    private LinkPhase _phase = LinkPhase.Connecting;
    private IEnumerator<long>? _load;
    private long _heardAt = server.Time.GetTimestamp();
    private long _enteredAt;
    private long _keptAliveAt;

    /// <summary>The snapshot that is being received or loaded.</summary>
    public SnapshotTransfer? Transfer { get; private set; }

    /// <summary>The time for which the link has listened in vain.</summary>
    public TimeSpan Silence => _time.GetElapsedTime(_heardAt);

    public int UnreadBytes => connection.Input.Unread.Count;

    /// <summary>Whether the next round should go on at once.</summary>
    public bool HasMore => _phase == LinkPhase.Loading && target.IsReady;

    /// <summary>Does the work that is possible now.</summary>
    /// <exception cref="IOException">The connection is of no more use.</exception>
    public void Step(Readiness readiness)
    {
        if (_phase == LinkPhase.Connecting && readiness != Readiness.None)
        {
            Greet();
        }

        // A timeout is judged only after a look at the socket, since a long command may have held up this server itself.
        if (_phase != LinkPhase.Connecting && !connection.Session.IsClosed && (Listens || readiness.HasFlag(Readiness.Read))
            && connection.Receive())
        {
            _heardAt = _time.GetTimestamp();
        }

        Shake();
        ReceiveSnapshot();
        Load();
        ApplyStream();
        _heardAt = Listens ? _heardAt : _time.GetTimestamp();

        // A whole snapshot is loaded even without the connection. The next one resumes behind it.
        if (connection.Session.IsClosed && _phase is not (LinkPhase.Loading or LinkPhase.Off))
        {
            throw new IOException(connection.Session.Socket.TlsProblem ?? (_phase == LinkPhase.Handshake
                ? "it has closed the connection during the handshake: check the port and tls-replication"
                : "the connection was closed"));
        }

        if (_phase != LinkPhase.Connecting)
        {
            connection.Flush(Listens);
        }
    }

    public void Dispose()
    {
        _phase = LinkPhase.Off;
        connection.Close();
        DropSnapshot();
    }

    private bool Listens => _phase != LinkPhase.Loading && (_phase != LinkPhase.Streaming || target.IsReady);

    private void Greet()
    {
        if (connection.Session.Socket.ConnectProblem() is { } problem)
        {
            throw new IOException(problem.Message);
        }

        connection.Send(handshake.Request);
        Enter(LinkPhase.Handshake);
    }

    private void Shake()
    {
        while (_phase == LinkPhase.Handshake && connection.Input.TakeReply() is { } reply)
        {
            switch (handshake.Take(reply))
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

    /// <summary>The name is that of a temporary snapshot, which the next start removes after a crash.</summary>
    private FileStream CreateFile() => new(
        Path.Combine(server.Configuration.Snapshots.Folder, $"temp-{Environment.ProcessId}-{server.Identity.RunId}.rdb"),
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
        if (connection.IsFlushed && _time.GetElapsedTime(_keptAliveAt, start) >= KeepAliveInterval)
        {
            _keptAliveAt = start;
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
        while (_phase == LinkPhase.Streaming && target.IsReady && connection.Units.Take() is { } unit)
        {
            target.Apply(unit);
        }

        if (_phase != LinkPhase.Streaming || !connection.IsFlushed)
        {
            return;
        }

        if (connection.Units.IsAckAsked)
        {
            connection.Units.IsAckAsked = false;
            _acknowledgements.Ask(target.Position?.Offset ?? 0);
        }

        if (_acknowledgements.TryReport(target.AcknowledgedOffset, _time.GetElapsedTime(_enteredAt)))
        {
            // An acknowledgement is a reply: the append-only file has the changes first.
            server.Services.Storage.BeforeReplies();

            // A group acknowledges only what a majority has synced.
            var offset = target.AcknowledgedOffset;
            var synced = server.Configuration.Group.IsOn ? offset : _synced.Advance(offset, server.Services.Storage.Log);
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
        // The target may have ended the link.
        if (_phase != LinkPhase.Off)
        {
            _phase = phase;
            _enteredAt = _heardAt = _time.GetTimestamp();
            entered(phase);
        }
    }
}
