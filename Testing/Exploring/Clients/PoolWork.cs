using System.Collections.Concurrent;

namespace RedisTopologies.Testing.Exploring.Clients;

/// <summary>Tracks the thread pool work items of one exploration, from the time that they're queued until they return.</summary>
/// <remarks>
/// On a busy machine, a queued task can take longer to start than the scheduler's period of quiet. Without this class, the scheduler would
/// choose a step before the task had sent its command, and would miss the orders in which that command comes first.
/// </remarks>
internal sealed class PoolWork : IDisposable
{
    /// <summary>The number of calls to <see cref="Abandon"/> after which tracking stops.</summary>
    private const int MaxAbandonments = 3;

    /// <summary>The name of the thread pool on which StackExchange.Redis 2 reads replies.</summary>
    private const string ClientPool = "DefaultSocketManager";

    private static readonly AsyncLocal<PoolWork?> Ambient = new(OnContextChanged);

    /// <summary>Maps the ID of each work item that hasn't started to its exploration, and to the actor that queued it.</summary>
    /// <remarks>The ID is the item's hash code, so an object that is in the queue twice is counted once.</remarks>
    private static readonly ConcurrentDictionary<long, (PoolWork Pool, Actor? Actor)> Owners = [];

    [ThreadStatic]
    private static Actor? _queuedBy;

    private readonly ConcurrentDictionary<Thread, bool> _threads = [];
    private int _queued;
    private int _started;
    private int _abandonments;
    private volatile Action? _onReturned;
    private volatile bool _isDisposed;

    /// <summary>Gets the actor that queued the current thread's work item, even if the item doesn't have that actor's context.</summary>
    public static Actor? QueuedBy => _queuedBy;

    /// <summary>Gets a value indicating whether a work item is running or blocked.</summary>
    public bool HasThreads => _threads.Any(thread => thread.Key.IsThreadPoolThread);

    /// <summary>Gets a value indicating whether any work items have been abandoned.</summary>
    public bool HasAbandonedWork => _abandonments > 0;

    /// <summary>Gets or sets the callback that runs when a pool thread stops executing the exploration's code.</summary>
    public Action? OnReturned { get => _onReturned; set => _onReturned = value; }

    /// <summary>Gets a value indicating whether every work item has returned or is blocked. It's true once tracking stops.</summary>
    public bool IsIdle
    {
        get
        {
            // Read the queued count last, because an item can queue another and return while the threads are being checked.
            var started = Volatile.Read(ref _started);
            return _abandonments >= MaxAbandonments
                || (!_threads.Any(thread => IsRunning(thread.Key)) && started == Volatile.Read(ref _queued));
        }
    }

    public static void OnQueued(long id)
    {
        if (Ambient.Value is { _isDisposed: false } pool && Owners.TryAdd(id, (pool, Actor.Current)))
        {
            Interlocked.Increment(ref pool._queued);
        }
    }

    public static void OnStarting(long id)
    {
        if (Owners.TryRemove(id, out var owner))
        {
            // Mark this thread as running. OnContextChanged removes the mark when the pool resets the thread's execution context.
            owner.Pool.Enter();
            Interlocked.Increment(ref owner.Pool._started);
        }

        _queuedBy = owner.Actor;
    }

    public static void Exit() => Ambient.Value = null;

    /// <summary>Tracks the work that is queued from the current execution context, directly or by other work items.</summary>
    public void Enter() => Ambient.Value = this;

    /// <summary>Stops tracking the pending work items. After <see cref="MaxAbandonments"/> calls, new items are ignored too.</summary>
    /// <remarks>
    /// Some work never ends. The pool also raises no event for a task that <see cref="Task.Wait()"/> runs inline, and the end of an item
    /// isn't reported if the item has an execution context from outside the exploration.
    /// </remarks>
    public void Abandon()
    {
        _abandonments++;
        Forget();
    }

    public void Dispose()
    {
        _isDisposed = true;
        Forget();
    }

    private static bool IsRunning(Thread thread) => thread.IsAlive && !thread.ThreadState.HasFlag(ThreadState.WaitSleepJoin);

    private static void OnContextChanged(AsyncLocalValueChangedArgs<PoolWork?> change)
    {
        var thread = Thread.CurrentThread;
        if (thread.IsThreadPoolThread || thread.Name?.StartsWith(ClientPool, StringComparison.Ordinal) == true)
        {
            // Use GetOrAdd, which doesn't lock for an existing key. A thread that waits for a lock would appear to be idle.
            change.CurrentValue?._threads.GetOrAdd(thread, value: true);
            change.PreviousValue?._threads.TryRemove(thread, out _);
            change.PreviousValue?._onReturned?.Invoke();
        }
    }

    private void Forget()
    {
        _threads.Clear();
        foreach (var item in Owners)
        {
            if (item.Value.Pool == this && Owners.TryRemove(item))
            {
                Interlocked.Increment(ref _started);
            }
        }
    }
}
