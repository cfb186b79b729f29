using System.Globalization;

namespace RedisTopologies.Testing;

/// <summary>Watches the services of an application, and ends a wait or a check when one of them exits unexpectedly.</summary>
internal sealed class ServiceWatcher(DistributedApplicationModel model, RecentLogs logs)
{
    /// <summary>The time allowed for the last log lines of a service, which arrive separately from its state.</summary>
    private static readonly TimeSpan LogDelay = TimeSpan.FromMilliseconds(500);

    private readonly Lock _gate = new();

    /// <summary>The last events of the instances that have crashed and haven't been restarted, by resource ID.</summary>
    private readonly Dictionary<string, ResourceEvent> _crashed = new(StringComparer.Ordinal);

    /// <summary>The resource IDs of the instances that were told to stop and haven't been restarted.</summary>
    private readonly HashSet<string> _stopped = new(StringComparer.Ordinal);

    private TaskCompletionSource<ResourceEvent> _crash = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Determines whether a resource has finished as intended, as a database migration job would.</summary>
    public static bool HasCompleted(DistributedApplicationModel model, IResource resource, CustomResourceSnapshot state) =>
        state.ExitCode == 0 || model.Resources.SelectMany(waiter => waiter.Annotations.OfType<WaitAnnotation>())
            .Any(wait => wait.WaitType == WaitType.WaitForCompletion && wait.Resource == resource && wait.ExitCode == state.ExitCode);

    /// <summary>Follows the states of the services until the token is canceled.</summary>
    public async Task WatchAsync(ResourceNotificationService notifications, CancellationToken cancellationToken)
    {
        await foreach (var change in notifications.WatchAsync(cancellationToken).ConfigureAwait(false))
        {
            if (change.Resource is (ProjectResource or ExecutableResource or ContainerResource) and not IRedisNodeResource
                && !change.Resource.HasAnnotationOfType<ExplicitStartupAnnotation>())
            {
                Update(change);
            }
        }
    }

    /// <summary>Runs an operation, and cancels it if a service has crashed or crashes meanwhile.</summary>
    /// <exception cref="DistributedApplicationException">A service has crashed.</exception>
    public async Task<T> GuardAsync<T>(Func<CancellationToken, Task<T>> operation, CancellationToken cancellationToken)
    {
        var crash = Volatile.Read(ref _crash).Task;
        using var stopping = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        if (!crash.IsCompleted)
        {
            var running = operation(stopping.Token);
            await Task.WhenAny(running, crash).ConfigureAwait(false);
            if (!crash.IsCompleted)
            {
                return await running.ConfigureAwait(false);
            }

            // A check restores the topology before it ends.
            await stopping.CancelAsync().ConfigureAwait(false);
            await ((Task)running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await Task.Delay(LogDelay, CancellationToken.None).ConfigureAwait(false);
        throw new DistributedApplicationException(Describe(await crash.ConfigureAwait(false)));
    }

    private void Update(ResourceEvent change)
    {
        var (id, state) = (change.ResourceId, change.Snapshot.State?.Text);
        lock (_gate)
        {
            if (state == KnownResourceStates.Stopping)
            {
                _stopped.Add(id);
            }
            else if (state == KnownResourceStates.Starting)
            {
                _stopped.Remove(id);
            }

            if ((state == KnownResourceStates.Finished || state == KnownResourceStates.Exited)
                && !_stopped.Contains(id) && !HasCompleted(model, change.Resource, change.Snapshot))
            {
                _crashed[id] = change;
            }
            else if (_crashed.Remove(id))
            {
                _crash = new(TaskCreationOptions.RunContinuationsAsynchronously);
            }

            if (_crashed.Values.FirstOrDefault() is { } crashed)
            {
                _crash.TrySetResult(crashed);
            }
        }
    }

    private string Describe(ResourceEvent crash)
    {
        var code = crash.Snapshot.ExitCode is { } known ? string.Create(CultureInfo.InvariantCulture, $"code {known}") : "an unknown code";
        var lines = logs.All.Where(line => line.Resource == crash.Resource.Name).Select(line => $"\n  {line.Text}");
        return $"{crash.Resource.Name} exited with {code}. Its last log lines:{string.Concat(lines.DefaultIfEmpty(" none"))}";
    }
}
