using System.Text;
using RaftNode.Server.Sessions;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Server.Features.Replication.Master;

/// <summary>
/// Represents a connected replica, which is a client that has sent SYNC or PSYNC. It receives a snapshot, unless a partial
/// resynchronization is possible, and then the replication stream.
/// </summary>
/// <param name="server">Provides the sockets and the clock.</param>
/// <param name="session">The replica's connection.</param>
/// <param name="usesOffsets">Whether the replica sent PSYNC. A client that sent SYNC doesn't acknowledge offsets.</param>
internal sealed class AttachedReplica(ServerContext server, Session session, bool usesOffsets)
{
    private long _lastActiveAt = server.Time.GetTimestamp();
    private long _receivedBytes;
    private long? _snapshotSent;
    private bool _isAnnounced;
    private bool _isDisconnected;

    public Session Session => session;

    public ReplicaOptions Options { get; } = session.GetState<ReplicaOptions>();

    public string Host { get; } = GetHost(session);

    public string Name => $"{Host}:{Options.Port}";

    /// <summary>Gets the snapshot that hasn't been fully sent to the replica yet, or null if there is none.</summary>
    public SyncSnapshot? Snapshot { get; private set; }

    /// <summary>
    /// Gets the offset of the next replication stream byte to send to the replica, or null until its snapshot has started.
    /// </summary>
    public long? Sent { get; private set; }

    /// <summary>Gets or sets the last offset that the replica acknowledged, or null if it hasn't acknowledged any.</summary>
    public long? Acknowledged { get; set; }

    /// <summary>Gets or sets the offset that the replica has fsynced to its AOF, or null if it didn't report one.</summary>
    public long? Synced { get; set; }

    /// <summary>Gets whether the replica is receiving the replication stream.</summary>
    public bool IsOnline => Sent is not null && Snapshot is null && !Options.WantsSnapshotOnly && !IsClosing;

    /// <summary>Gets whether the replica's connection is closed or about to be closed.</summary>
    public bool IsClosing => session.IsClosed || session.IsKilled || session.ClosesAfterReply;

    /// <summary>Gets the replica's state as reported by INFO.</summary>
    public string State => IsOnline ? "online" : _snapshotSent is null ? "wait_bgsave" : "send_bulk";

    /// <summary>Gets the time since the replica last sent data or accepted a chunk of its snapshot.</summary>
    public TimeSpan IdleTime => server.Time.GetElapsedTime(_lastActiveAt);

    /// <summary>Gets whether the replica is expected to be active, so that a long <see cref="IdleTime"/> counts as a timeout.</summary>
    public bool CanTimeOut => IsOnline ? usesOffsets : _snapshotSent is not null;

    /// <summary>
    /// Gets or sets the timestamp at which the replica exceeded the soft output buffer limit, or null if it is within the limit.
    /// </summary>
    public long? OverSoftLimitSince { get; set; }

    /// <summary>
    /// Gets whether the replica is presumed to be loading a snapshot. Its first acknowledgment confirms that loading has finished.
    /// </summary>
    public bool IsLoading =>
        usesOffsets && !Options.WantsSnapshotOnly && _snapshotSent is not null && Acknowledged is null && !_isDisconnected;

    private bool CanSend => session.OutputBytes == 0 && !IsClosing;

    /// <summary>Returns the host that the client announced with REPLCONF, or its IP address if it didn't announce one.</summary>
    public static string GetHost(Session client)
    {
        var address = client.Socket.RemoteAddress;
        return client.GetState<ReplicaOptions>().Host ?? address[..Math.Max(0, address.LastIndexOf(':'))].Trim('[', ']');
    }

    /// <summary>
    /// Returns whether the replica has yet to acknowledge the given offset. Returns false for tools that only read the snapshot or stream,
    /// because they never acknowledge.
    /// </summary>
    public bool IsBehind(long offset) => usesOffsets && !Options.WantsSnapshotOnly && !IsClosing && (Acknowledged ?? -1) < offset;

    public void Continue(long offset) => Sent = offset;

    public void Await(SyncSnapshot snapshot)
    {
        (Snapshot, Sent) = (snapshot, snapshot.Offset);
        Options.SnapshotVersion = snapshot.Version;
    }

    /// <summary>
    /// Resets the idle timer if any bytes were received from the replica. While loading a snapshot, a replica sends only newlines.
    /// </summary>
    public void RecordActivity()
    {
        if (session.Reader.ReceivedBytesInAll != _receivedBytes)
        {
            (_receivedBytes, _lastActiveAt) = (session.Reader.ReceivedBytesInAll, server.Time.GetTimestamp());
        }
    }

    /// <summary>Sends a newline keepalive so that the replica doesn't time out while waiting for its snapshot.</summary>
    public void SendKeepAlive()
    {
        if (!IsOnline && _snapshotSent is null && CanSend)
        {
            Send("\n"u8);
        }
    }

    /// <summary>
    /// Sends the next chunk of the snapshot or replication stream, if one is available and the previous chunk has been written to the
    /// socket.
    /// </summary>
    /// <param name="history">The replication history that contains the stream.</param>
    /// <param name="committedOffset">The offset up to which the stream can be sent.</param>
    /// <param name="committedIndex">The Raft commit index.</param>
    public bool TrySendChunk(ReplicationHistory history, long committedOffset, long committedIndex)
    {
        if (!CanSend || Sent is not { } sent)
        {
            return false;
        }

        if (Snapshot is { } snapshot)
        {
            return TrySendChunk(snapshot, history.Id, committedIndex);
        }

        if (sent >= committedOffset)
        {
            return false;
        }

        var chunk = history.Backlog!.Read(sent, committedOffset);
        Sent += chunk.Length;
        Send(chunk);
        return true;
    }

    /// <summary>Closes the replica's connection at the end of the current event loop iteration.</summary>
    public void Disconnect(string reason)
    {
        if (!session.IsKilled && !session.IsClosed)
        {
            server.Log.ReplicaDisconnected(Name, reason);
            session.IsKilled = _isDisconnected = true;
            server.Outputs.MarkPending(session);
        }
    }

    private bool TrySendChunk(SyncSnapshot snapshot, string id, long committedIndex)
    {
        if (usesOffsets && !_isAnnounced)
        {
            _isAnnounced = true;
            SendLine($"+FULLRESYNC {id} {snapshot.Offset}");
        }
        else if (snapshot.Error is { } error)
        {
            SendLine($"-ERR {error}");
            Disconnect(error);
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
            SendSnapshotChunk(snapshot, position, (int)Math.Min(Backlog.BlockBytes, length - position));
        }
        else
        {
            EndSnapshot(length);
        }

        _lastActiveAt = server.Time.GetTimestamp();
        return true;
    }

    private void SendSnapshotChunk(SyncSnapshot snapshot, long position, int count)
    {
        Span<byte> chunk = stackalloc byte[count];
        try
        {
            snapshot.Read(position, chunk);
            _snapshotSent += count;
            Send(chunk);
        }
        catch (IOException error)
        {
            Disconnect($"failed to read the snapshot: {error.Message}");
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
        server.Outputs.GetWriter(session).WriteRaw(bytes);
        server.Services.Sockets.Send(session);
    }
}
