using System.Text;
using RaftNode.Server.Sessions;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server.Features.Replication.Master;

/// <summary>A client that has sent SYNC or PSYNC. It gets a snapshot unless it can continue, and then the stream.</summary>
/// <param name="server">Has the sockets and the clock.</param>
/// <param name="session">The connection.</param>
/// <param name="usesOffsets">Whether it has sent PSYNC. After SYNC a client acknowledges nothing.</param>
internal sealed class AttachedReplica(ServerContext server, Session session, bool usesOffsets)
{
    private long _heardAt = server.Time.GetTimestamp();
    private long _receivedBytes;
    private long? _snapshotSent;
    private bool _isAnnounced;
    private bool _isDisconnected;

    public Session Session => session;

    public ReplicaOptions Options { get; } = session.Kept<ReplicaOptions>();

    public string Host { get; } = HostOf(session);

    public string Name => $"{Host}:{Options.Port}";

    /// <summary>The snapshot that it is still to get, or null.</summary>
    public SyncSnapshot? Snapshot { get; private set; }

    /// <summary>The offset up to which it needs the stream no more; null until its snapshot begins.</summary>
    public long? Sent { get; private set; }

    /// <summary>The offset that it has reported last; null before its first report.</summary>
    public long? Acknowledged { get; set; }

    /// <summary>The offset that the replica has synced to its append-only file, or null if it reported none.</summary>
    public long? Synced { get; set; }

    /// <summary>Whether the replica gets the replication stream.</summary>
    public bool IsOnline => Sent is not null && Snapshot is null && !Options.WantsSnapshotOnly && !IsEnded;

    /// <summary>Whether its connection is closed, or is about to be.</summary>
    public bool IsEnded => session.IsClosed || session.IsKilled || session.ClosesAfterReply;

    /// <summary>The replica's state in the words of INFO.</summary>
    public string State => IsOnline ? "online" : _snapshotSent is null ? "wait_bgsave" : "send_bulk";

    /// <summary>The time since it has sent anything, or has taken a piece of its snapshot.</summary>
    public TimeSpan Silence => server.Time.GetElapsedTime(_heardAt);

    /// <summary>Whether a long <see cref="Silence"/> means that it is gone.</summary>
    public bool OwesSignOfLife => IsOnline ? usesOffsets : _snapshotSent is not null;

    /// <summary>The timestamp since which it is beyond the soft output limit; null while it is not.</summary>
    public long? OverSoftLimitSince { get; set; }

    /// <summary>Whether it should be loading a snapshot, which it confirms with its first acknowledgment.</summary>
    public bool IsLoading =>
        usesOffsets && !Options.WantsSnapshotOnly && _snapshotSent is not null && Acknowledged is null && !_isDisconnected;

    private bool HasRoom => session.OutputBytes == 0 && !IsEnded;

    /// <summary>Returns the host that a client has announced, or else its IP address.</summary>
    public static string HostOf(Session client)
    {
        var address = client.Socket.RemoteAddress;
        return client.Kept<ReplicaOptions>().Host ?? address[..Math.Max(0, address.LastIndexOf(':'))].Trim('[', ']');
    }

    /// <summary>Whether it is still to acknowledge an offset. Tools that only read the snapshot or the stream never do.</summary>
    public bool Owes(long offset) => usesOffsets && !Options.WantsSnapshotOnly && !IsEnded && (Acknowledged ?? -1) < offset;

    public void Continue(long offset) => Sent = offset;

    public void Await(SyncSnapshot snapshot)
    {
        (Snapshot, Sent) = (snapshot, snapshot.Offset);
        Options.SnapshotVersion = snapshot.Version;
    }

    /// <summary>Notes any bytes that it has sent. A replica that loads its snapshot sends only empty lines.</summary>
    public void Listen()
    {
        if (session.Reader.ReceivedBytesInAll != _receivedBytes)
        {
            (_receivedBytes, _heardAt) = (session.Reader.ReceivedBytesInAll, server.Time.GetTimestamp());
        }
    }

    /// <summary>Keeps it from giving up while it waits for its snapshot.</summary>
    public void Reassure()
    {
        if (!IsOnline && _snapshotSent is null && HasRoom)
        {
            Send("\n"u8);
        }
    }

    /// <summary>Sends the next piece, if there is one and the socket has taken the last one.</summary>
    /// <param name="history">Has the stream.</param>
    /// <param name="committedOffset">The end of the stream that may be sent.</param>
    /// <param name="committedIndex">The last committed entry of a group's log.</param>
    public bool TrySendPiece(ReplicationHistory history, long committedOffset, long committedIndex)
    {
        if (!HasRoom || Sent is not { } sent)
        {
            return false;
        }

        if (Snapshot is { } snapshot)
        {
            return TrySendPiece(snapshot, history.Id, committedIndex);
        }

        if (sent >= committedOffset)
        {
            return false;
        }

        var piece = history.Backlog!.Read(sent, committedOffset);
        Sent += piece.Length;
        Send(piece);
        return true;
    }

    /// <summary>Closes its connection at the end of the round.</summary>
    public void Disconnect(string reason)
    {
        if (!session.IsKilled && !session.IsClosed)
        {
            server.Log.ReplicaDisconnected(Name, reason);
            session.IsKilled = _isDisconnected = true;
            server.Outputs.MarkPending(session);
        }
    }

    private bool TrySendPiece(SyncSnapshot snapshot, string id, long committedIndex)
    {
        if (usesOffsets && !_isAnnounced)
        {
            _isAnnounced = true;
            SendLine($"+FULLRESYNC {id} {snapshot.Offset}");
        }
        else if (snapshot.Problem is { } problem)
        {
            SendLine($"-ERR {problem}");
            Disconnect(problem);
        }
        else if (snapshot.Length is not { } length || snapshot.LogIndex > committedIndex)
        {
            return false;
        }
        else if (_snapshotSent is not { } position)
        {
            _snapshotSent = 0;
            SendLine($"${length}");
        }
        else if (position < length)
        {
            SendPart(snapshot, position, (int)Math.Min(Backlog.BlockBytes, length - position));
        }
        else
        {
            EndSnapshot(length);
        }

        _heardAt = server.Time.GetTimestamp();
        return true;
    }

    private void SendPart(SyncSnapshot snapshot, long position, int count)
    {
        Span<byte> piece = stackalloc byte[count];
        try
        {
            snapshot.Read(position, piece);
            _snapshotSent += count;
            Send(piece);
        }
        catch (IOException problem)
        {
            Disconnect($"its snapshot cannot be read: {problem.Message}");
        }
    }

    private void EndSnapshot(long length)
    {
        Snapshot = null;
        server.Log.ReplicaSnapshotSent(Name, length);
        if (Options.WantsSnapshotOnly)
        {
            server.Outputs.CloseAfterReply(session);
        }
    }

    private void SendLine(string line) => Send(Encoding.UTF8.GetBytes(line + "\r\n"));

    private void Send(ReadOnlySpan<byte> bytes)
    {
        server.Statistics.ReplicaOutputBytes += bytes.Length;
        server.Outputs.WriterOf(session).WriteRaw(bytes);
        server.Services.Sockets.Send(session);
    }
}
