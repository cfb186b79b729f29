namespace RaftNode.Server.Features.Replication.Link;

/// <summary>
/// Decides when a replica sends REPLCONF ACK to its master. Times are measured from the start of the replication stream. This class does no
/// I/O.
/// </summary>
internal sealed class AckScheduler
{
    /// <summary>The maximum interval between acknowledgments, as in Redis. The master measures a replica's lag from them.</summary>
    private static readonly TimeSpan Heartbeat = TimeSpan.FromSeconds(1);

    /// <summary>The minimum interval between unsolicited acknowledgments, which allows about one per server tick.</summary>
    private static readonly TimeSpan MinInterval = TimeSpan.FromMilliseconds(90);

    private TimeSpan? _sentAt;
    private long _sent;
    private long _awaited;

    /// <summary>Records that the master has requested an immediate acknowledgment and is waiting for the given offset.</summary>
    public void Request(long offset) => (_awaited, _sentAt) = (offset, null);

    /// <summary>Returns whether the offset should be acknowledged now and, if so, records it as sent.</summary>
    public bool TryReport(long offset, TimeSpan now)
    {
        // Acknowledge frequently during the first second. After a diskless transfer, the master starts streaming only when it receives an
        // acknowledgment, and ignores any that arrive before its child process has exited.
        var interval = offset != _sent && _sent < _awaited ? TimeSpan.Zero : offset != _sent || now < Heartbeat ? MinInterval : Heartbeat;
        if (now - _sentAt < interval)
        {
            return false;
        }

        (_sent, _sentAt) = (offset, now);
        return true;
    }
}
