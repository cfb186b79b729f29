using System.Runtime.ExceptionServices;

namespace NodeAgent.Host.Common;

/// <summary>Runs callbacks in order on a thread of its own. An exception in a callback ends the process.</summary>
/// <remarks>Each operation has at most one callback in the queue, so the limits on operations also limit the queue.</remarks>
internal sealed class EventLoop : SynchronizationContext
{
    private readonly Queue<(SendOrPostCallback Callback, object? State)> _queue = new();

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
            (SendOrPostCallback Callback, object? State) next;
            lock (_queue)
            {
                while (!_queue.TryDequeue(out next))
                {
                    _ = Monitor.Wait(_queue);
                }
            }

            next.Callback(next.State);
        }
    }
}
