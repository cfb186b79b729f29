using System.Diagnostics.CodeAnalysis;

namespace RedisTopologies.Resilience.Caches;

/// <summary>Runs blocking calls on dedicated threads, so that their callers can stop waiting.</summary>
/// <remarks>
/// <para>The thread pool can't be used: a burst of synchronous callers would occupy it, and then time out on a healthy Redis.</para>
/// <para>A thread isn't used again after a call fails on it. StackExchange.Redis before 3.2 can mistake the completion of a failed call for
/// that of the thread's next call, which then returns without its own result or error.</para>
/// </remarks>
internal sealed class BlockingCalls : TaskScheduler
{
    /// <summary>The maximum number of concurrent calls. Additional calls are queued, unless the cache is being bypassed.</summary>
    public const int MaxThreads = 256;

    public static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(20);

    [ThreadStatic]
    private static bool _hasThreadFailed;

    private readonly Queue<Task> _queue = new();
    private int _threads;
    private int _idle;

    public static TaskFactory Factory { get; } = new(
        CancellationToken.None, TaskCreationOptions.HideScheduler, TaskContinuationOptions.None, new BlockingCalls());

    /// <summary>Makes a call on the current thread, or on a dedicated one if a call has already failed on the current thread.</summary>
    public static Task<T> RunInline<T>(Func<T> call)
    {
        if (_hasThreadFailed)
        {
            return Factory.StartNew(call);
        }

        try
        {
            return Task.FromResult(call());
        }
        catch (Exception exception)
        {
            _hasThreadFailed = true;
            return Task.FromException<T>(exception);
        }
    }

    protected override void QueueTask(Task task)
    {
        lock (_queue)
        {
            _queue.Enqueue(task);
            Monitor.Pulse(_queue);
            AddThreadIfNeeded();
        }
    }

    protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) => false;

    protected override IEnumerable<Task>? GetScheduledTasks() => null;

    private void AddThreadIfNeeded()
    {
        if (_queue.Count > _idle && _threads < MaxThreads)
        {
            new Thread(Work) { IsBackground = true, Name = "Redis cache call" }.UnsafeStart();
            _threads++;
        }
    }

    private void Work()
    {
        while (!_hasThreadFailed && TryTake(out var task))
        {
            TryExecuteTask(task);
            _hasThreadFailed |= task.IsFaulted;
        }

        lock (_queue)
        {
            _threads--;
            AddThreadIfNeeded();
        }
    }

    private bool TryTake([NotNullWhen(true)] out Task? task)
    {
        lock (_queue)
        {
            _idle++;
            for (var pulsed = true; pulsed && _queue.Count == 0;)
            {
                pulsed = Monitor.Wait(_queue, IdleTimeout);
            }

            _idle--;
            return _queue.TryDequeue(out task);
        }
    }
}
