using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using RedisLib;
using RedisTopologies.Hosting.Network.Relay;

namespace RedisTopologies.Hosting.Network.Containers;

/// <summary>Connects containers to the topologies that announce a loopback address.</summary>
/// <remarks>
/// A container receives the gateway's host name in its connection string. The nodes then redirect it to the loopback address, where its
/// own forwarder listens. The gateway holds each connection until that forwarder is running, so that a redirection succeeds.
/// </remarks>
internal sealed class Gateway(AppHostServices services) : IDisposable
{
    /// <summary>The longest time that a connection waits for the forwarders. It is below the connect timeout of common clients.</summary>
    private static readonly TimeSpan MaxHold = TimeSpan.FromSeconds(4);

    private readonly RelayOrigins _origins = services.Provider.GetRequiredService<RelayOrigins>();
    private readonly ResourceNotificationService _notifications = services.Notifications;
    private readonly ConcurrentDictionary<IResource, ClientContainer> _clients = new();
    private readonly CancellationTokenSource _stopping = new();
    private readonly SemaphoreSlim _starting = new(1, 1);
    private Dictionary<int, string>? _destinations;

    private GatewayResource? Resource => services.Model.Resources.OfType<GatewayResource>().FirstOrDefault();

    /// <summary>
    /// Returns the forwarder's files for a container that is about to be created, after starting the gateway. Returns no files if the
    /// container doesn't use a topology.
    /// </summary>
    public async Task<IEnumerable<ContainerFileSystemItem>> ConnectAsync(IResource container, CancellationToken cancellationToken)
    {
        var names = await services.GetReferencesAsync(container, cancellationToken).ConfigureAwait(false);
        var used = Resource!.Topologies.Where(topology => topology.IsAmong(names)).ToArray();
        if (used.Length == 0)
        {
            return [];
        }

        await StartAsync(cancellationToken).ConfigureAwait(false);
        var logger = services.CreateLogger(container);
        var routes = ForwarderRoutes.ForClient(used);
        if (await ClientContainer.FindObstacleAsync(container, routes, cancellationToken).ConfigureAwait(false) is { } obstacle)
        {
            HostingLog.ForwarderNotStarted(logger, container.Name, obstacle);
            return [];
        }

        _clients.GetOrAdd(container, _ => new ClientContainer(container, _notifications, logger)).OnCreating();
        return Forwarder.GetFiles(routes);
    }

    /// <summary>Starts the gateway unless it is running, and returns its ports. There are none if the model has no gateway.</summary>
    /// <exception cref="DistributedApplicationException">The gateway failed to start.</exception>
    public async Task<IReadOnlyCollection<int>> StartAsync(CancellationToken cancellationToken)
    {
        if (Resource is not { } gateway)
        {
            return [];
        }

        await _starting.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            if (_destinations is null)
            {
                _destinations = await gateway.GetDestinationsAsync(cancellationToken).ConfigureAwait(false);
                _ = FollowAsync(gateway, _stopping.Token);
            }

            await StartContainerAsync(gateway, cancellationToken).ConfigureAwait(false);
            return _destinations.Keys;
        }
        finally
        {
            _starting.Release();
        }
    }

    public void Dispose()
    {
        _stopping.Cancel();
        _stopping.Dispose();
        _starting.Dispose();
    }

    private static bool IsRunning(ResourceEvent now) => now.Snapshot.State?.Text == KnownResourceStates.Running;

    /// <summary>Determines whether a container has exited. Its state is unknown after it has been removed through the engine.</summary>
    private static bool HasExited(ResourceEvent now) =>
        now.Snapshot.State?.Text is "Unknown" || KnownResourceStates.TerminalStates.Contains(now.Snapshot.State?.Text);

    private async Task StartContainerAsync(GatewayResource gateway, CancellationToken cancellationToken)
    {
        // The start command has no effect until the orchestrator has reported the resource.
        var before = await _notifications.WaitForResourceAsync(gateway.Name, now => now.Snapshot.State is not null, cancellationToken)
            .ConfigureAwait(false);
        if (IsRunning(before))
        {
            return;
        }

        var result = await services.Commands.ExecuteCommandAsync(gateway, KnownResourceCommands.StartCommand, cancellationToken)
            .ConfigureAwait(false);
        if (!result.Success
            || !IsRunning(await _notifications.WaitForResourceAsync(gateway.Name, HasSettled, cancellationToken).ConfigureAwait(false)))
        {
            throw new DistributedApplicationException(
                $"{gateway.Name}, which connects containers to the Redis topologies, failed to start. "
                + "Show hidden resources in the dashboard, and check its console log.");
        }

        bool HasSettled(ResourceEvent now) => IsRunning(now) || (HasExited(now) && now.Snapshot != before.Snapshot);
    }

    private async Task FollowAsync(GatewayResource gateway, CancellationToken stopping)
    {
        using var tunnel = new ForwarderTunnel(gateway.Tunnel, ServeAsync, TimeProvider.System, stopping);
        var wasRunning = false;
        await foreach (var update in _notifications.WatchAsync(stopping).ConfigureAwait(false))
        {
            if (update.Resource == gateway)
            {
                tunnel.Follow(update.Snapshot);
                wasRunning |= IsRunning(update);
                if (wasRunning && HasExited(update) && !services.Lifetime.ApplicationStopping.IsCancellationRequested)
                {
                    wasRunning = false;
                    _ = RestartAsync(services.Lifetime.ApplicationStopping);
                }
            }

            _clients.GetValueOrDefault(update.Resource)?.Follow(update.Snapshot, services.Lifetime.ApplicationStopping);
        }
    }

    /// <summary>Starts the gateway after it has exited. It is hidden, so the user wouldn't see why the containers can't connect.</summary>
    private async Task RestartAsync(CancellationToken cancellationToken)
    {
        var logger = services.Loggers.CreateLogger(HostingLog.Category);
        HostingLog.GatewayExited(logger, GatewayResource.ResourceName);
        try
        {
            await StartAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (DistributedApplicationException failure)
        {
            HostingLog.Failed(logger, GatewayResource.ResourceName, failure.Message);
        }
    }

    private async Task ServeAsync(RelayConnection connection, int port)
    {
        // The caller can be any client, and it can connect before Aspire reports that it is running.
        Task started = Task.WhenAll(_clients.Values.Where(client => client.IsPending).Select(client => client.TryStartForwarderAsync()));
        await started.WaitAsync(MaxHold, TimeProvider.System).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_destinations!.TryGetValue(port, out var host))
        {
            connection.Origins = _origins;
            await connection.ForwardAsync(new RedisEndpoint(host, port)).ConfigureAwait(false);
        }
    }
}
