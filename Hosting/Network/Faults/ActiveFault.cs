using RedisTopologies.Hosting.Network.Protocol;

namespace RedisTopologies.Hosting.Network.Faults;

/// <summary>Represents an injected network fault and counts the traffic that it has met. Disposing it ends the fault.</summary>
internal sealed class ActiveFault(NetworkFault fault, Func<ActiveFault, Task> end) : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private long _affectedBytes;
    private int _repliesToDrop = (fault as NetworkFault.DropReply)?.Count ?? 0;
    private int _droppedReplies;

    public NetworkFault Fault => fault;

    /// <summary>Gets the number of bytes that the fault has held back, delayed, throttled or dropped.</summary>
    public long AffectedBytes => Interlocked.Read(ref _affectedBytes);

    /// <summary>Gets the number of replies that a <see cref="NetworkFault.DropReply"/> fault has dropped.</summary>
    public int DroppedReplies => Volatile.Read(ref _droppedReplies);

    /// <summary>
    /// Records a chunk on a link that the fault affects. Returns true if the chunk contains a request whose reply must be dropped.
    /// </summary>
    public bool Observe(ReadOnlySpan<byte> chunk)
    {
        if (fault is NetworkFault.DropReply drop)
        {
            return RespRequests.ContainsCommand(chunk, drop.Command) && TryAdjustRepliesToDrop(-1);
        }

        Interlocked.Add(ref _affectedBytes, chunk.Length);
        return false;
    }

    /// <summary>Records a dropped reply, and ends the fault if it was the last one.</summary>
    public void OnReplyDropped(int bytes)
    {
        Interlocked.Add(ref _affectedBytes, bytes);
        if (Interlocked.Increment(ref _droppedReplies) == ((NetworkFault.DropReply)fault).Count)
        {
            _ = Task.Run(() => end(this));
        }
    }

    /// <summary>Records that the connection of a matched request closed before the reply arrived, so that another one can match.</summary>
    public void OnReplyMissed() => TryAdjustRepliesToDrop(1);

    public ValueTask DisposeAsync() => new(end(this));

    private bool TryAdjustRepliesToDrop(int change)
    {
        lock (_gate)
        {
            var isAllowed = _repliesToDrop + change >= 0;
            _repliesToDrop += isAllowed ? change : 0;
            return isAllowed;
        }
    }
}
