namespace RedisTopologies.Resilience.Caches;

/// <summary>Runs blocking calls on dedicated threads, so that their callers can stop waiting.</summary>
/// <remarks>
/// <para>The thread pool can't be used: a burst of synchronous callers would occupy it, and then time out on a healthy Redis.</para>
/// <para>A thread is replaced after a call fails. StackExchange.Redis before 3.2 can mistake the completion of a failed call for that of
/// the thread's next call, which then returns without its own result or error.</para>
/// </remarks>
internal sealed class BlockingCalls : TaskScheduler
{
    /// <summary>The number of concurrent calls. Further calls wait in the queue, which stops growing once the cache is bypassed.</summary>
    private const int MaxThreads = 256;

    public static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(20);

    private readonly Queue<Task> _queue = new();
    private int _threads;
    private int _idle;

    public static TaskFactory Factory { get; } = new(
        CancellationToken.None, TaskCreationOptions.HideScheduler, TaskContinuationOptions.None, new BlockingCalls());

    protected override void QueueTask(Task task)
    {
        lock (_queue)
        {
            _queue.Enqueue(task);
            Monitor.Pulse(_queue);
            if (_queue.Count > _idle && _threads < MaxThreads)
            {
                StartThread();
                _threads++;
            }
        }
    }

    protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) => false;

    protected override IEnumerable<Task>? GetScheduledTasks() => null;

    private void StartThread() => new Thread(Work) { IsBackground = true, Name = "Redis cache call" }.UnsafeStart();

    private void Work()
    {
        while (Take() is { } task)
        {
            TryExecuteTask(task);
            if (task.IsFaulted)
            {
                StartThread();
                return;
            }
        }
    }

    private Task? Take()
    {
        lock (_queue)
        {
            _idle++;
            for (var pulsed = true; pulsed && _queue.Count == 0;)
            {
                pulsed = Monitor.Wait(_queue, IdleTimeout);
            }

            _idle--;
            if (!_queue.TryDequeue(out var task))
            {
                _threads--;
            }

            return task;
        }
    }
}
