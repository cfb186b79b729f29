namespace NodeAgent.Core.Nodes;

/// <summary>Ends the waits of loops early, so that they react to an event at once.</summary>
internal sealed class Signal(INodeHost host)
{
    private TaskCompletionSource _next = new();

    /// <summary>Gets a task that completes at the next event. A loop reads it before it checks its state, so that it misses none.</summary>
    public Task Next => _next.Task;

    public void Raise()
    {
        var raised = _next;
        _next = new();
        raised.SetResult();
    }

    /// <summary>Waits for a task, but no longer than the timeout.</summary>
    public async Task WaitAsync(Task task, TimeSpan timeout)
    {
        if (task.IsCompleted)
        {
            return;
        }

        using var timer = new CancellationTokenSource();
        await Task.WhenAny(task, host.DelayAsync(timeout, timer.Token));
#pragma warning disable MA0042, CA1849 // CancelAsync would run the callbacks on another thread.
        timer.Cancel();
#pragma warning restore MA0042, CA1849
    }

    /// <summary>Waits for the next event, but no longer than the timeout.</summary>
    public Task WaitAsync(TimeSpan timeout) => WaitAsync(Next, timeout);
}
