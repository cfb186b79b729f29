namespace RedisLib.Connections;

/// <summary>
/// A thread pool work item that completes a batch of replies. Each worker first queues another worker if more replies remain, so that a
/// blocking continuation doesn't delay the other callers.
/// </summary>
internal sealed class ReplyBatch(PendingReply[] replies) : IThreadPoolWorkItem
{
    private int _next;

    public void Execute()
    {
        if (Volatile.Read(ref _next) + 1 < replies.Length)
        {
            _ = ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }

        while (true)
        {
            var index = Interlocked.Increment(ref _next) - 1;
            if (index >= replies.Length)
            {
                return;
            }

            replies[index].Publish();
        }
    }
}
