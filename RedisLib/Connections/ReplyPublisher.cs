namespace RedisLib.Connections;

/// <summary>Completes pending commands and decides which thread runs their continuations.</summary>
/// <remarks>
/// Continuations normally run on the thread pool. When there is a single reply and nothing else is in flight, its continuation runs inline
/// on the reader thread, which saves a few microseconds. If an inline continuation blocks, another thread takes over reading and inlining
/// is disabled for the link.
/// </remarks>
internal sealed class ReplyPublisher(TimeProvider clock)
{
    /// <summary>
    /// The maximum time that an inline continuation can block the reader thread before another thread takes over reading.
    /// </summary>
    private static readonly TimeSpan MaxInlineTime = TimeSpan.FromMilliseconds(20);

    private const int Reading = 0;
    private const int RunningInline = 1;
    private const int TakenOver = 2;

    private readonly List<PendingReply> _completed = [];
    private long _inlineStartedAt;
    private int _thread = Reading;
    private bool _isInliningDisabled;

    /// <summary>Adds a received reply to the next batch to publish, unless its call has already completed.</summary>
    public void Add(PendingReply reply)
    {
        if (reply.TryMarkCompleted())
        {
            _completed.Add(reply);
        }
    }

    /// <summary>Completes the calls for all replies that have been added.</summary>
    /// <param name="canRunInline">Whether a single continuation can run inline because no other command is in flight.</param>
    /// <returns><see langword="false"/> if another thread took over reading while the continuation ran.</returns>
    public bool PublishAll(bool canRunInline)
    {
        switch (_completed.Count)
        {
            case 0:
                return true;
            case 1 when canRunInline && !_isInliningDisabled:
                return PublishInline();
            case 1:
                _ = ThreadPool.UnsafeQueueUserWorkItem(_completed[0], preferLocal: false);
                break;
            default:
                _ = ThreadPool.UnsafeQueueUserWorkItem(new ReplyBatch([.. _completed]), preferLocal: false);
                break;
        }

        _completed.Clear();
        return true;
    }

    /// <summary>Attempts to take over from the reader thread if an inline continuation has blocked it for too long.</summary>
    /// <returns><see langword="true"/> if the caller is now responsible for reading.</returns>
    public bool TryTakeOver()
    {
        if (Volatile.Read(ref _thread) != RunningInline
            || clock.GetElapsedTime(Volatile.Read(ref _inlineStartedAt)) < MaxInlineTime
            || Interlocked.CompareExchange(ref _thread, TakenOver, RunningInline) != RunningInline)
        {
            return false;
        }

        _isInliningDisabled = true;
        return true;
    }

    private bool PublishInline()
    {
        var reply = _completed[0];
        _completed.Clear();
        Volatile.Write(ref _inlineStartedAt, clock.GetTimestamp());
        Volatile.Write(ref _thread, RunningInline);
        reply.Publish();
        return Interlocked.CompareExchange(ref _thread, Reading, RunningInline) == RunningInline;
    }
}
