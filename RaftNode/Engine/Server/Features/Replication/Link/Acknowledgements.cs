namespace RaftNode.Server.Features.Replication.Link;

/// <summary>Decides when a replica reports its offset to the master. Times count from the start of the stream. Pure.</summary>
internal sealed class Acknowledgements
{
    /// <summary>The longest time between two reports, as in Redis: masters count a replica's lag in these.</summary>
    private static readonly TimeSpan Heartbeat = TimeSpan.FromSeconds(1);

    /// <summary>The shortest time between two reports that were not asked for: about each tick.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(90);

    private TimeSpan? _sentAt;
    private long _sent;
    private long _awaited;

    /// <summary>The master asks for a report at once, and waits until an offset is reached.</summary>
    public void Ask(long offset) => (_awaited, _sentAt) = (offset, null);

    /// <summary>Returns whether an offset is to be reported now, and notes that it is.</summary>
    public bool TryReport(long offset, TimeSpan now)
    {
        // After a diskless transfer a master streams only upon a report, and overlooks one that precedes the end of its child process.
        var interval = offset != _sent && _sent < _awaited ? TimeSpan.Zero : offset != _sent || now < Heartbeat ? Pause : Heartbeat;
        if (now - _sentAt < interval)
        {
            return false;
        }

        (_sent, _sentAt) = (offset, now);
        return true;
    }
}
