using System.Runtime.ExceptionServices;

namespace NodeAgent.Host.Common;

/// <summary>Runs callbacks in order on a thread of its own. An exception in a callback ends the process.</summary>
/// <remarks>Each operation has at most one callback in the queue, so the limits on operations also limit the queue.</remarks>
internal sealed class EventLoop : SynchronizationContext
{
    private readonly Queue<(SendOrPostCallback Callback, object? State)> _queue = new();

    /// <summary>The delays, by the time at which they end. The system's timers would wake two more threads for each one.</summary>
    private readonly PriorityQueue<TaskCompletionSource, long> _delays = new();

    public EventLoop(string name) => new Thread(Run) { Name = name, IsBackground = true }.Start();

    /// <summary>Lets a task continue in the background, and ends the process if it fails.</summary>
    public static void Detach(Task task) => _ = task.ContinueWith(
        failed => ThreadPool.QueueUserWorkItem(_ => ExceptionDispatchInfo.Throw(failed.Exception!.GetBaseException())),
        CancellationToken.None,
        TaskContinuationOptions.OnlyOnFaulted | TaskContinuationOptions.ExecuteSynchronously,
        TaskScheduler.Default);

    public override void Post(SendOrPostCallback d, object? state)
    {
        lock (_queue)
        {
            _queue.Enqueue((d, state));
            Monitor.Pulse(_queue);
        }
    }

    public void Post(Action action) => Post(static state => ((Action)state!)(), action);

    /// <summary>Completes on the loop's thread after a time, or as soon as the token is canceled.</summary>
    public Task DelayAsync(TimeSpan delay, CancellationToken cancellationToken)
    {
        var result = new TaskCompletionSource();
        _ = cancellationToken.UnsafeRegister(static state => ((TaskCompletionSource)state!).TrySetResult(), result);
        lock (_queue)
        {
            _delays.Enqueue(result, Environment.TickCount64 + (long)Deadline.Clamp(delay).TotalMilliseconds);
            Monitor.Pulse(_queue);
        }

        return result.Task;
    }

    public override SynchronizationContext CreateCopy() => this;

    /// <summary>Calls a function on the loop's thread, and returns its result.</summary>
    public Task<T> CallAsync<T>(Func<T> function)
    {
        var result = new TaskCompletionSource<T>();
        Post(() => result.SetResult(function()));
        return result.Task;
    }

    /// <summary>Runs an asynchronous function on the loop's thread.</summary>
    public Task<T> RunAsync<T>(Func<Task<T>> function) => Current == this ? function() : CallAsync(function).Unwrap();

    private void Run()
    {
        SetSynchronizationContext(this);
        while (true)
        {
            var (callback, state) = Take();
            callback(state);
        }
    }

    /// <summary>Waits for the next callback. Replies that have already arrived come before the timeouts that wait for them.</summary>
    private (SendOrPostCallback Callback, object? State) Take()
    {
        lock (_queue)
        {
            while (true)
            {
                var wait = Timeout.Infinite;
                while (wait == Timeout.Infinite && _delays.TryPeek(out var delay, out var end))
                {
                    if (!delay.Task.IsCompleted && end - Environment.TickCount64 is > 0 and var remaining)
                    {
                        wait = (int)remaining;
                    }
                    else
                    {
                        _queue.Enqueue((static state => ((TaskCompletionSource)state!).TrySetResult(), _delays.Dequeue()));
                    }
                }

                if (_queue.TryDequeue(out var next))
                {
                    return next;
                }

                _ = Monitor.Wait(_queue, wait);
            }
        }
    }
}
