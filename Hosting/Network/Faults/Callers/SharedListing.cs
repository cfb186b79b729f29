namespace RedisTopologies.Hosting.Network.Faults.Callers;

/// <summary>Lists the sockets of processes. Concurrent callers share one listing, which starts after their calls.</summary>
/// <remarks>A listing takes time in proportion to the number of connections, so one for each connection would be quadratic.</remarks>
/// <param name="list">Lists the sockets of the processes with the given IDs.</param>
internal sealed class SharedListing<T>(Func<string[], T> list)
{
    private readonly Lock _gate = new();
    private readonly HashSet<string> _nextProcesses = new(StringComparer.Ordinal);
    private Task _current = Task.CompletedTask;
    private Task<T>? _next;

    /// <summary>Returns a listing that includes the given processes, and possibly others.</summary>
    public Task<T> GetAsync(IEnumerable<string> processes)
    {
        lock (_gate)
        {
            _nextProcesses.UnionWith(processes);
            return _next ??= _current.ContinueWith(
                _ => List(), CancellationToken.None, TaskContinuationOptions.RunContinuationsAsynchronously, TaskScheduler.Default);
        }
    }

    private T List()
    {
        string[] processes;
        lock (_gate)
        {
            (_current, _next, processes) = (_next!, null, [.. _nextProcesses]);
            _nextProcesses.Clear();
        }

        return list(processes);
    }
}
