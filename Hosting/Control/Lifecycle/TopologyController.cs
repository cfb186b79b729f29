using System.Net.Sockets;
using Aspire.Hosting.Eventing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Observation;
using RedisTopologies.Hosting.Control.Routing;
using RedisTopologies.Hosting.Control.Telemetry;
using RedisTopologies.Hosting.Control.Telemetry.Tracing;
using RedisTopologies.Hosting.Network.Faults;
using RedisTopologies.Hosting.Network.Relay;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Planning.Agent;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace RedisTopologies.Hosting.Control.Lifecycle;

/// <summary>Manages the lifecycle of a topology: waits until its nodes have formed it, and monitors it until the AppHost exits.</summary>
/// <remarks>The nodes' agents decide on all roles. The controller only starts and observes the nodes, and sends them requests.</remarks>
internal sealed partial class TopologyController : IAsyncDisposable
{
    /// <summary>The polling interval while waiting for a topology state.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// The dispatch behavior for the stopped event. It must not block, because a handler may restart the topology, which depends on the
    /// watcher that raised the event.
    /// </summary>
    private const EventDispatchBehavior NotBlocking = EventDispatchBehavior.NonBlockingSequential;

    private readonly TopologyPlan _plan;
    private readonly DashboardUpdater _dashboard;
    private readonly StateRecorder _state;
    private readonly NodeConfigurator _configurator;
    private readonly SpecificationBuilder _specifications;
    private readonly AppHostServices _services;
    private readonly ILogger _logger;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _stopping = new();
    private readonly PrimaryRelay? _relay;
    private readonly FaultRelay? _faultRelay;
    private readonly TopologyWatcher _watcher;
    private Task _runTask = Task.CompletedTask;

    public TopologyController(TopologyPlan plan, AppHostServices services)
    {
        _plan = plan;
        _services = services;
        _time = services.Time;
        Telemetry = new TopologyTelemetry(plan, services);
        _logger = Telemetry.Logger;
        var origins = services.Provider.GetRequiredService<RelayOrigins>();
        _faultRelay = plan.Faults.HasRelay ? new FaultRelay(plan, services.Notifications, origins, _time) : null;
        Faults = new FaultInjector(plan, _faultRelay, services.Leases, ThrowIfBypassedAsync, ShowFaultsAsync, _logger)
        {
            Injected = RecordPartition,
        };
        _dashboard = new DashboardUpdater(plan, services.Notifications, _time)
        {
            GetFaults = Faults.GetFaults,
            GetWait = () => _agents?.Monitor.Wait,
        };
        _state = new StateRecorder(plan, _logger);
        _configurator = new NodeConfigurator(plan, _logger, _time) { Agents = plan.Resource.HasLocalAgents ? new(plan, _time) : null };
        _specifications = new SpecificationBuilder(plan, _configurator);
        Observer = new TopologyObserver(_specifications.GetDataNodes, now => _state.Record(now, _dashboard.Names), _time)
        {
            MasterQuery = plan.Resource.MasterQuery,
            Published = RecordSample,
        };
        if (_configurator.Agents is { } client)
        {
            _agents = ConnectAgents(client);
            Observer.Inspect = _agents.Monitor.InspectAsync;
        }

        _watcher = new TopologyWatcher(plan, Observer, _dashboard, _state, services.Notifications, _logger, _time)
        {
            GetLastFailover = () => Telemetry.Failovers.LastDescription,
        };
        _relay = plan.RelayPort is null
            ? null
            : new PrimaryRelay(new PrimaryLocator(plan, Observer), _time) { Origins = plan.Faults.HasRelay ? origins : null };
    }

    /// <summary>Gets the gate that each node must pass before it starts.</summary>
    public StartGate StartGate { get; } = new();

    public TopologyObserver Observer { get; }

    public TopologyTelemetry Telemetry { get; }

    /// <summary>Gets the most recent observation of the topology, or null if the topology hasn't been formed yet.</summary>
    public TopologyDescription? Description => Observer.Description;

    /// <summary>Starts managing the topology in the background until the application stops or this instance is disposed.</summary>
    public void Start(InitializeResourceEvent initialized, PrimaryEndpoint primary)
    {
        var linked = CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token, _services.Lifetime.ApplicationStopping);
        _runTask = Task.Run(
            async () =>
            {
                using (linked)
                {
                    await RunAsync(initialized, primary, linked.Token).ConfigureAwait(false);
                }
            },
            CancellationToken.None);
    }

    /// <summary>Starts a topology without waiting for its dependencies, as Aspire's start command does for other resources.</summary>
    public Task SkipWaitsAsync() => _services.Notifications.PublishUpdateAsync(
        _plan.Resource,
        snapshot => snapshot.State?.Text == KnownResourceStates.Waiting
            ? snapshot with { State = KnownResourceStates.Starting }
            : snapshot);

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        await _runTask.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _relay?.Dispose();
        _faultRelay?.Dispose();
        _watcher.Dispose();
        await Telemetry.DisposeAsync().ConfigureAwait(false);
        await Observer.DisposeAsync().ConfigureAwait(false);
        if (_agents is not null)
        {
            await _agents.Client.DisposeAsync().ConfigureAwait(false);
        }

        TemporaryVolumes.RemoveMarked(_plan.Resource.TemporaryPath);
        foreach (var directory in Directories)
        {
            directory.Dispose();
        }

        _stopping.Dispose();
    }

    private async Task RunAsync(InitializeResourceEvent initialized, PrimaryEndpoint primary, CancellationToken cancellationToken)
    {
        try
        {
            Telemetry.Start(cancellationToken);
            await BeginAsync(initialized, primary, cancellationToken).ConfigureAwait(false);
            var formation = await FormAsync(cancellationToken).ConfigureAwait(false);
            await WatchAsync(initialized, formation, cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
        }
        catch (Exception failure)
        {
            await ShowFailureAsync(failure).ConfigureAwait(false);
            StartGate.Close(failure);
        }
    }

    private async Task BeginAsync(InitializeResourceEvent initialized, PrimaryEndpoint primary, CancellationToken cancellationToken)
    {
        if (_plan.Decision.Error is { } error)
        {
            throw new DistributedApplicationException(error);
        }

        if (_plan.Directory.IsPersistent)
        {
            _plan.Directory.Acquire();
        }
        else if (_plan.Decision.IsContainer)
        {
            // Include the spare nodes, because the orchestrator creates their volumes even if they never start.
            _plan.Nodes.ToList().ForEach(node => TemporaryVolumes.RemoveAtExit(_plan.Directory, node.Name));
        }

        if (_plan.Tls is { } tls)
        {
            HostingLog.Encrypted(_logger, _plan.Name, tls.ToString());
        }

        StartRelay(primary, cancellationToken);
        _faultRelay?.Start(_configurator.GetAddress, _configurator.GetDirectAddress, cancellationToken);
        if (_plan.Resource.Settings.FaultInjection && Faults.UnavailableReason is { } reason)
        {
            HostingLog.FaultsUnavailable(_logger, reason);
        }

        _dashboard.SetEndpoints(_plan.Nodes.ToDictionary(node => node.Name, GetEndpoint, StringComparer.Ordinal));
        if (_agents is not null && !_plan.Resource.PersistsRoles)
        {
            _state.EarlierRoles = await EarlierRoles.ReadAsync(_plan, _specifications, GetName, cancellationToken).ConfigureAwait(false);
        }

        var (eventing, services) = (initialized.Eventing, initialized.Services);
        await _dashboard.PublishUrlsAsync(initialized, _services.Execution, cancellationToken).ConfigureAwait(false);

        // Aspire's handler for this event waits until the endpoints of all nodes are allocated.
        await eventing.PublishAsync(new ConnectionStringAvailableEvent(_plan.Resource, services), cancellationToken).ConfigureAwait(false);
        if (!_plan.Resource.HasAnnotationOfType<ExplicitStartupAnnotation>())
        {
            StartGate.Request();
        }

        // When the gate opens, the orchestrator starts the nodes, and each gets its configuration from this controller.
        await StartGate.OpenAsync(PrepareAsync, ShowFailureAsync, cancellationToken).ConfigureAwait(false);

        async Task PrepareAsync()
        {
            await ShowWaitAsync("waiting for the nodes").ConfigureAwait(false);
            await eventing.PublishAsync(new BeforeResourceStartedEvent(_plan.Resource, services), cancellationToken).ConfigureAwait(false);
            if (_agents is not null && _plan.Decision.IsContainer)
            {
                await ShowWaitAsync($"copying the .NET runtime from {_plan.Resource.GetRuntimeImage()}").ConfigureAwait(false);
                await LocalAgent.CopyRuntimeAsync(_plan.Resource.GetRuntimeImage(), cancellationToken).ConfigureAwait(false);
            }

            _state.Save();
        }

        Task ShowWaitAsync(string reason) => _dashboard.SetStateAsync(KnownResourceStates.Waiting, reason);
    }

    /// <summary>Forms the topology, and returns the spans of the steps.</summary>
    private async Task<TraceSpan[]> FormAsync(CancellationToken cancellationToken)
    {
        var start = _time.GetUtcNow();
        Observer.Start(await _specifications.BuildAsync(cancellationToken).ConfigureAwait(false));
        var restarts = new PersistentRestarts(_plan, _configurator, _services);
        var forming = await new TopologyFormation(_plan, _dashboard, _services.Notifications, restarts, _logger, _time)
            .RunAsync(_agents is null ? Form : WaitForAgentsAsync, cancellationToken).ConfigureAwait(false);
        return [new("starting the nodes", start, forming), new("assigning the roles and synchronizing", forming, _time.GetUtcNow())];

        Task Form(CancellationToken attempt) => Observer.Administrator.FormAsync(attempt);
    }

    private Task WatchAsync(InitializeResourceEvent initialized, TraceSpan[] formation, CancellationToken cancellationToken)
    {
        _dashboard.Stopped = stopped => initialized.Eventing
            .PublishAsync(new ResourceStoppedEvent(_plan.Resource, initialized.Services, stopped), NotBlocking, cancellationToken);
        return Task.WhenAll(
            LogWaitsAsync(cancellationToken),
            _watcher.RunAsync(cancellationToken),
            Telemetry.RunAsync(Observer, GetName, formation, cancellationToken));
    }

    private Task ShowFailureAsync(Exception failure)
    {
        HostingLog.Failed(_logger, _plan.Name, failure.Message);
        return _dashboard.SetStateAsync(KnownResourceStates.FailedToStart, failure.Message);
    }

    /// <summary>Starts the relay that forwards to the primary, if the topology has one.</summary>
    /// <exception cref="DistributedApplicationException">The relay's port is in use.</exception>
    private void StartRelay(PrimaryEndpoint primary, CancellationToken cancellationToken)
    {
        try
        {
            _relay?.Start(primary.Port, primary.ContainerAddress, cancellationToken);
        }
        catch (SocketException failure)
        {
            throw new DistributedApplicationException(
                $"can't listen on port {primary.Port} ({failure.Message}). Stop the process that uses it, or change WithHostPort. "
                + $"If {_plan.Name} was a persistent AddRedis resource, its old container may still be running.",
                failure);
        }
    }
}
