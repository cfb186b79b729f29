namespace NodeAgent.Host.Common;

/// <summary>Limits waits without throwing, because timeouts are routine and exceptions are expensive.</summary>
internal sealed class Deadline(TimeSpan timeout)
{
    private readonly TimeSpan _end = Now + timeout;

    /// <summary>Gets the time of the machine's monotonic clock, which all processes share.</summary>
    public static TimeSpan Now => TimeSpan.FromMilliseconds(Environment.TickCount64);

    public TimeSpan Remaining => TimeSpan.FromTicks(Math.Max(0, (_end - Now).Ticks));

    public bool HasPassed => Now >= _end;

    /// <summary>Converts a time to the range that timers accept. It rounds up, so that a short wait doesn't become a busy loop.</summary>
    public static TimeSpan Clamp(TimeSpan time) =>
        TimeSpan.FromMilliseconds(Math.Clamp(Math.Ceiling(time.TotalMilliseconds), 0, int.MaxValue));

    /// <summary>Waits for a task, but no longer than the timeout. Returns whether the task has completed.</summary>
    public static async Task<bool> WaitAsync(Task task, TimeSpan timeout)
    {
        if (!task.IsCompleted)
        {
            using var timer = new CancellationTokenSource();
            var delay = (SynchronizationContext.Current as EventLoop)?.DelayAsync(timeout, timer.Token);
            _ = await Task.WhenAny(task, delay ?? Task.Delay(Clamp(timeout), timer.Token));
#pragma warning disable MA0042, CA1849 // CancelAsync would wake another thread only to remove the timer.
            timer.Cancel();
#pragma warning restore MA0042, CA1849
        }

        return task.IsCompleted;
    }

    /// <summary>Returns the result of a task, or null if the deadline passes first.</summary>
    public async Task<T?> GetAsync<T>(Task<T?> task)
        where T : class => await WaitAsync(task, Remaining) ? await task : null;
}
