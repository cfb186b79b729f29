using Microsoft.Extensions.Logging;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace RedisTopologies.Hosting.Network.Containers;

/// <summary>Starts the forwarder in a container that uses a topology, so that it can follow redirections to the loopback address.</summary>
/// <remarks>The container's entrypoint can't be wrapped, because it isn't known until the image has been pulled or built.</remarks>
internal sealed class ClientContainer(IResource resource, ResourceNotificationService notifications, ILogger logger)
{
    /// <summary>The timeout for <c>docker exec</c>, which normally takes a fraction of a second.</summary>
    private static readonly TimeSpan ExecTimeout = TimeSpan.FromSeconds(20);

    /// <summary>The interval at which a container that has exited is checked, until it runs again or Aspire reports the exit.</summary>
    private static readonly TimeSpan RestartDelay = TimeSpan.FromMilliseconds(500);

    private readonly Lock _gate = new();
    private Task<string?> _attempt = Task.FromResult<string?>(null);
    private volatile bool _needsForwarder;
    private volatile string? _state;
    private volatile string? _replacedId;
    private int _starts;

    /// <summary>Gets a value indicating whether the container may be running without its forwarder.</summary>
    public bool IsPending => _needsForwarder
        && notifications.TryGetCurrentState(resource.Name, out var now) && now.Snapshot.State?.Text != KnownResourceStates.NotStarted;

    /// <summary>Returns the reason that the forwarder would keep a container from working, or null if it can be added.</summary>
    public static async Task<string?> FindObstacleAsync(IResource container, ForwarderRoutes routes, CancellationToken cancellationToken)
    {
        var ownPorts = container.Annotations.OfType<EndpointAnnotation>().Select(endpoint => endpoint.TargetPort);
        if (routes.Routes.FirstOrDefault(route => ownPorts.Contains(route.Port)) is { } taken)
        {
            return $"The container listens on port {taken.Port} itself. Give the topology other ports.";
        }

        var context = new ContainerRuntimeArgsCallbackContext([], cancellationToken);
        foreach (var annotation in container.Annotations.OfType<ContainerRuntimeArgsCallbackAnnotation>())
        {
            await annotation.Callback(context).ConfigureAwait(false);
        }

        return context.Args.Any(argument => argument is "--read-only" or "--read-only=true")
            ? "Its file system is read-only. Remove --read-only, or call WithAnnounceAddress on the topology."
            : null;
    }

    /// <summary>Records that a new container with the forwarder's files is about to be created.</summary>
    public void OnCreating()
    {
        lock (_gate)
        {
            _replacedId = notifications.TryGetCurrentState(resource.Name, out var now) ? ResourceIds.Get(now.Snapshot) : null;
            Interlocked.Increment(ref _starts);
            _needsForwarder = true;
        }
    }

    /// <summary>Handles a state change, and starts the forwarder when the container is running. Must not be called concurrently.</summary>
    public void Follow(CustomResourceSnapshot snapshot, CancellationToken stopping)
    {
        var (previous, start) = (_state, Volatile.Read(ref _starts));
        _state = snapshot.State?.Text;
        if (KnownResourceStates.TerminalStates.Contains(_state))
        {
            // Aspire can report the exit of the previous container after it has begun to create the next one.
            if (_state == KnownResourceStates.FailedToStart || ResourceIds.Get(snapshot) != _replacedId)
            {
                EndPending(start);
            }
        }
        else if (_state != previous && _state == KnownResourceStates.Running)
        {
            _ = SuperviseAsync(Interlocked.Increment(ref _starts), stopping);
        }
    }

    /// <summary>
    /// Starts the forwarder if the container is running without it. Returns the reason for a failure, which is usually that the container
    /// hasn't started yet.
    /// </summary>
    public async Task<string?> TryStartForwarderAsync()
    {
        // An attempt that is already in progress may have begun before the container started.
        await GetAttempt(start: false).ConfigureAwait(false);
        return _needsForwarder ? await GetAttempt(start: true).ConfigureAwait(false) : null;
    }

    private Task<string?> GetAttempt(bool start)
    {
        lock (_gate)
        {
            return _attempt = start && _attempt.IsCompleted ? Task.Run(Exec) : _attempt;
        }
    }

    /// <summary>Starts the forwarder, and starts it again if the engine restarts the container, which Aspire doesn't report.</summary>
    private async Task SuperviseAsync(int start, CancellationToken stopping)
    {
        while (start == Volatile.Read(ref _starts) && _state == KnownResourceStates.Running)
        {
            // Starting the forwarder a second time has no effect.
            _needsForwarder = true;
            if (await TryStartForwarderAsync().ConfigureAwait(false) is null)
            {
                // The engine's own wait command can miss a fast restart.
                string[] wait = [Machine.ContainerRuntime.Command, .. GetExecArguments(), "--wait"];
                await ProcessRunner.Default.RunAsync(wait, directory: null, Timeout.InfiniteTimeSpan, stopping).ConfigureAwait(false);
                if (_state == KnownResourceStates.Running)
                {
                    _needsForwarder = true;
                }
            }
            else if (await IsRunningAsync().ConfigureAwait(false) && await TryStartForwarderAsync().ConfigureAwait(false) is { } error
                && await IsRunningAsync().ConfigureAwait(false))
            {
                // The container was running both before and after this attempt, so the failure isn't caused by a start or an exit.
                EndPending(start);
                HostingLog.ForwarderNotStarted(logger, resource.Name, error);
                return;
            }

            await Task.Delay(RestartDelay, TimeProvider.System, stopping).ConfigureAwait(false);
        }
    }

    private string? Exec()
    {
        // A container stays pending until it is supervised. The orchestrator starts it again if it exits before it is seen running.
        var (start, isSupervised) = (Volatile.Read(ref _starts), _state == KnownResourceStates.Running);
        var result = RunEngine(GetExecArguments());
        if (result.Succeeded && isSupervised)
        {
            EndPending(start);
        }

        return result.Succeeded ? null : result.Error;
    }

    /// <summary>Records that a container no longer needs its forwarder started, unless another container has replaced it.</summary>
    private void EndPending(int start)
    {
        lock (_gate)
        {
            if (start == Volatile.Read(ref _starts))
            {
                _needsForwarder = false;
            }
        }
    }

    private string[] GetExecArguments() => ["exec", GetContainerName(), Forwarder.Executable, Forwarder.Configuration];

    private Task<bool> IsRunningAsync() =>
        Task.Run(() => RunEngine("inspect", "--format", "{{.State.Running}}", GetContainerName()).Output == "true");

    private string GetContainerName() => notifications.TryGetCurrentState(resource.Name, out var now) ? now.ResourceId : resource.Name;

    private static ProcessResult RunEngine(params string[] arguments) =>
        ProcessRunner.Run(ExecTimeout, Machine.ContainerRuntime.Command, arguments);
}
