namespace NodeAgent.Core.Nodes;

/// <summary>Observes the tasks that nothing awaits, so that an exception in any of them ends the agent.</summary>
internal sealed class BackgroundTasks
{
    private readonly TaskCompletionSource<int> _failure = new();

    public void Add(Task task) => _ = ObserveAsync(task);

    /// <summary>Returns the result of the main task, or throws the first exception of any task.</summary>
    public async Task<int> WaitAsync(Task<int> main) => await await Task.WhenAny(_failure.Task, main);

    private async Task ObserveAsync(Task task)
    {
        try
        {
            await task;
        }
#pragma warning disable CA1031 // WaitAsync rethrows the exception.
        catch (Exception exception)
#pragma warning restore CA1031
        {
            _failure.TrySetException(exception);
        }
    }
}
