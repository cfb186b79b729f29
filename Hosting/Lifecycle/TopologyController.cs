using System.Net.Sockets;
using Aspire.Hosting.Eventing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using RedisLib;
using RedisLib.Administration;
using RedisLib.Connections;
using RedisTopologies.Hosting.Dashboard;
using RedisTopologies.Hosting.Figures;
using RedisTopologies.Hosting.Files;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Relay;
using RedisTopologies.Hosting.Runtime;

namespace RedisTopologies.Hosting.Lifecycle;

/// <summary>
/// Manages the lifecycle of a topology: waits for its nodes to start, forms the topology, and monitors it until the AppHost exits.
/// </summary>
/// <remarks>
/// A single task runs these phases in order, so formation and repair never overlap. A starting node only queries the other nodes, which is
/// safe at any time.
/// </remarks>
internal sealed class TopologyController : IAsyncDisposable
{
    /// <summary>The interval at which the latest observation is checked while waiting for a topology state.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>The timeout for a statistics query. It is shorter than the polling interval.</summary>
    private static readonly TimeSpan FigurePatience = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The dispatch behavior for the stopped event. It must not block, because a handler may restart the topology, which depends on the
    /// watcher that raised the event.
    /// </summary>
    private const EventDispatchBehavior NotBlocking = EventDispatchBehavior.NonBlockingSequential;

    private readonly RedisTopologyResource _topology;
    private readonly TopologyPlan _plan;
    private readonly TopologyPublisher _publisher;
    private readonly MasterMemory _memory;
    private readonly NodePreparation _preparation;
    private readonly ResourceNotificationService _notifications;
    private readonly ILogger _logger;
    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _ending = new();
    private readonly PrimaryRelay? _relay;
    private ITopologyAdministrator? _administrator;
    private TopologyWatcher? _watcher;
    private Task _life = Task.CompletedTask;

    public TopologyController(
        RedisTopologyResource topology,
        TopologyPlan plan,
        ResourceNotificationService notifications,
        ResourceLoggerService loggers,
        ILoggerFactory loggerFactory,
        TimeProvider time)
    {
        _topology = topology;
        _plan = plan;
        _notifications = notifications;
        _time = time;
        _logger = new TwinLogger(loggerFactory.CreateLogger(HostingLog.Category), loggers.GetLogger(topology));
        _publisher = new TopologyPublisher(topology, notifications, time);
        _memory = new MasterMemory(topology, plan, _logger, time);
        _preparation = new NodePreparation(topology, plan, _logger, time);
        if (plan.RelayPort is not null)
        {
            _relay = new PrimaryRelay(new PrimaryLocator(topology, () => Description, LookAsync, ConnectAsync), time);
        }
    }

    /// <summary>Gets the gate that each node must pass before it starts.</summary>
    public StartGate StartGate { get; } = new();

    /// <summary>Gets the most recent observation of the topology, or null if the topology hasn't been formed yet.</summary>
    public TopologyDescription? Description => Volatile.Read(ref _watcher)?.Description;

    public NodeDescription? DescriptionOf(string node) =>
        Description is { } description && _publisher.EndpointOf(node) is { } endpoint
            ? description.Nodes.FirstOrDefault(one => one.Endpoint == endpoint)
                ?? new NodeDescription(
                    endpoint, NodeRole.Unknown, MasterEndpoint: null, Slots: [], "The node is unknown to the rest of the topology.")
            : null;

    /// <summary>Starts managing the topology in the background until the application stops or this instance is disposed.</summary>
    public void Start(InitializeResourceEvent initialized, CancellationToken stopping)
    {
        var ending = CancellationTokenSource.CreateLinkedTokenSource(_ending.Token, stopping);
        _life = Task.Run(
            async () =>
            {
                using (ending)
                {
                    await LiveAsync(initialized, ending.Token).ConfigureAwait(false);
                }
            },
            CancellationToken.None);
    }

    /// <summary>Creates the directories and configuration files of a process node. Called each time the node is about to start.</summary>
    public async Task PrepareProcessAsync(IRedisNodeResource node, CancellationToken cancellationToken)
    {
        _plan.Membership.Join(node.Name);
        foreach (var directory in Directories)
        {
            directory.Hold();
            Remover.Shared.RemoveDirectoryAtExit(directory);
        }

        await ShowUnhinderedAsync(node).ConfigureAwait(false);
        var master = await MasterToCopyAsync(node, cancellationToken).ConfigureAwait(false);
        await _preparation.PrepareProcessAsync(node, master, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Returns the configuration file contents for a container node. Called each time the node is about to start.</summary>
    public async Task<string> ContainerConfigurationAsync(IRedisNodeResource node, CancellationToken cancellationToken)
    {
        _plan.Membership.Join(node.Name);
        if (_plan.Directory.IsKept)
        {
            _plan.Directory.Hold();
            PrivateFiles.CreateDirectory(_plan.Directory.OfNode(node.Name));
        }
        else
        {
            TemporaryVolumes.RemoveAtEnd(_plan.Directory, node.Name);
        }

        await ShowUnhinderedAsync(node).ConfigureAwait(false);
        await _preparation.WaitForPortsUnlessPersistentAsync(node, cancellationToken).ConfigureAwait(false);
        var master = await MasterToCopyAsync(node, cancellationToken).ConfigureAwait(false);
        return await _preparation.TextAsync(node, master, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Performs a failover and waits until the new roles are in effect and shown in the dashboard.</summary>
    /// <param name="node">The name of the node to promote, or null to select one automatically.</param>
    /// <param name="cancellationToken">A token to cancel the wait.</param>
    /// <exception cref="RedisException">The failover failed.</exception>
    public Task<FailoverResult> FailOverAsync(string? node, CancellationToken cancellationToken)
    {
        var replica = node is null ? (RedisEndpoint?)null : _publisher.EndpointOf(node);
        return WithClientsPausedAsync(watcher => watcher.FailOverAsync(replica, cancellationToken), cancellationToken);
    }

    /// <summary>
    /// Removes a node from its Raft group and waits until the change is committed and shown in the dashboard. The node keeps running.
    /// </summary>
    /// <exception cref="RedisException">The group needs the node, or the change wasn't committed.</exception>
    public Task RemoveMemberAsync(string node, CancellationToken cancellationToken) =>
        WithClientsPausedAsync(watcher => watcher.RemoveMemberAsync(node, cancellationToken), cancellationToken);

    /// <summary>Starts a topology without waiting for its dependencies, as Aspire's start command does for other resources.</summary>
    public Task SkipWaitsAsync() => _notifications.PublishUpdateAsync(
        _topology,
        snapshot => snapshot.State?.Text == KnownResourceStates.Waiting
            ? snapshot with { State = KnownResourceStates.Starting }
            : snapshot);

    /// <inheritdoc cref="NodePreparation.FingerprintAsync"/>
    public Task<string> FingerprintAsync(IRedisNodeResource node, CancellationToken cancellationToken) =>
        _preparation.FingerprintAsync(node, cancellationToken);

    /// <summary>Waits until an observation of the topology satisfies a condition. Returns false if the timeout elapses first.</summary>
    public async Task<bool> IsReachedAsync(Func<TopologyDescription, bool> isWanted, TimeSpan patience, CancellationToken cancellationToken)
    {
        // Ignore the current observation, because it may predate the caller's change.
        var before = Description;
        for (var start = _time.GetTimestamp();
            _time.GetElapsedTime(start) < patience;
            await Task.Delay(PollInterval, _time, cancellationToken).ConfigureAwait(false))
        {
            if (Description is { } now && !ReferenceEquals(now, before) && isWanted(now))
            {
                return true;
            }
        }

        return false;
    }

    public async Task<NodeConnectionOptions> ConnectionOptionsAsync(string node, TimeSpan patience, CancellationToken cancellationToken) =>
        new()
        {
            Endpoint = EndpointOf(node),
            Password = await _preparation.PasswordAsync(cancellationToken).ConfigureAwait(false),
            Tls = _topology.Tls,
            ConnectTimeout = patience,
            CommandTimeout = patience,
            TopologyName = _topology.Name,
            Mode = _topology.Mode,
        };

    /// <summary>Sends a command to one node over a temporary connection.</summary>
    public async Task<NodeAnswer> AskAsync(string node, RedisCommand command, TimeSpan patience, CancellationToken cancellationToken)
    {
        try
        {
            var options = await ConnectionOptionsAsync(node, patience, cancellationToken).ConfigureAwait(false);
            var connection = new NodeConnection(options);
            await using (connection.ConfigureAwait(false))
            {
                await connection.WaitUntilConnectedAsync(cancellationToken).ConfigureAwait(false);
                return new NodeAnswer(node, await connection.ExecuteAsync(command, cancellationToken).ConfigureAwait(false), "");
            }
        }
        catch (RedisException refusal)
        {
            return new NodeAnswer(node, null, WithNames(refusal.Message));
        }
    }

    public RedisEndpoint EndpointOf(string node) => EndpointOf(_topology.Nodes.First(one => one.Name == node));

    /// <summary>
    /// Shows in the dashboard whether a node is paused. This can't be detected by polling, because a paused node looks like a busy one.
    /// </summary>
    public Task ShowPausedAsync(IRedisNodeResource node, bool isPaused) => _publisher.PausedAsync(node, isPaused);

    /// <summary>Shows in the dashboard whether a node is partitioned from its peers.</summary>
    public Task ShowPartitionedAsync(IRedisNodeResource node, bool isPartitioned) => _publisher.PartitionedAsync(node, isPartitioned);

    /// <summary>
    /// Clears the paused and partitioned indicators of a node in the dashboard. Called when the node starts or is killed.
    /// </summary>
    public async Task ShowUnhinderedAsync(IRedisNodeResource node)
    {
        await _publisher.PausedAsync(node, isPaused: false).ConfigureAwait(false);
        await _publisher.PartitionedAsync(node, isPartitioned: false).ConfigureAwait(false);
    }

    /// <summary>Replaces the node addresses in a string with resource names.</summary>
    public string WithNames(string text) => NodeStatus.WithNames(text, _publisher.Names);

    /// <summary>
    /// Returns the name of the node at an endpoint, or the address itself if the endpoint doesn't belong to this topology.
    /// </summary>
    public string NameOf(RedisEndpoint endpoint) => NodeStatus.Name(endpoint, _publisher.Names);

    public async ValueTask DisposeAsync()
    {
        await _ending.CancelAsync().ConfigureAwait(false);
        await _life.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_relay is not null)
        {
            await _relay.DisposeAsync().ConfigureAwait(false);
        }

        _watcher?.Dispose();
        if (_administrator is { } administrator)
        {
            await administrator.DisposeAsync().ConfigureAwait(false);
        }

        TemporaryVolumes.RemoveNoted(_topology.TemporaryPath);
        foreach (var directory in Directories)
        {
            directory.Dispose();
        }

        _ending.Dispose();
    }

    private IEnumerable<TopologyDirectory> Directories => new[] { _plan.Directory, _plan.KeyDirectory }.Distinct();

    private TopologyWatcher Formed => Description is not null && _watcher is { } watcher
        ? watcher
        : throw new RedisUnavailableException($"{_topology.Name} is not formed yet.", TopologyWatcher.Interval, mayHaveBeenApplied: false);

    private async Task LiveAsync(InitializeResourceEvent initialized, CancellationToken cancellationToken)
    {
        try
        {
            await BeginAsync(initialized, cancellationToken).ConfigureAwait(false);
            await FormAndWatchAsync(initialized.Services, cancellationToken).ConfigureAwait(false);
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

    private Task ShowFailureAsync(Exception failure)
    {
        HostingLog.Failed(_logger, _topology.Name, failure.Message);
        return _publisher.StateAsync(KnownResourceStates.FailedToStart, failure.Message);
    }

    private Task<T> WithClientsPausedAsync<T>(Func<TopologyWatcher, Task<T>> change, CancellationToken cancellationToken)
    {
        var watcher = Formed;
        return _relay?.PauseDuringAsync(() => change(watcher), cancellationToken) ?? change(watcher);
    }

    private Task<TopologyDescription> LookAsync(CancellationToken cancellationToken) => Formed.LookAsync(cancellationToken);

    /// <summary>Starts the relay that forwards to the primary, if the topology has one.</summary>
    /// <exception cref="DistributedApplicationException">The relay's port is in use.</exception>
    private void StartRelay(CancellationToken cancellationToken)
    {
        var primary = _topology.Primary!;
        try
        {
            _relay?.Start(primary.Port, primary.ContainerAddress, cancellationToken);
        }
        catch (SocketException failure)
        {
            throw new DistributedApplicationException(
                $"can't listen on port {primary.Port} ({failure.Message}). Stop the process that uses it, or change WithHostPort. "
                + $"If {_topology.Name} was a persistent AddRedis resource, its old container may still be running.",
                failure);
        }
    }

    private async Task BeginAsync(InitializeResourceEvent initialized, CancellationToken cancellationToken)
    {
        if (_plan.Decision.Problem is { } problem)
        {
            throw new DistributedApplicationException(problem);
        }

        if (_plan.Directory.IsKept)
        {
            _plan.Directory.Hold();
        }

        if (_plan.Tls is { } tls)
        {
            HostingLog.Encrypted(_logger, _topology.Name, tls.ToString());
        }

        StartRelay(cancellationToken);
        _publisher.Know(_topology.Nodes.ToDictionary(node => node.Name, EndpointOf, StringComparer.Ordinal));
        if (_plan is { IsPersistent: true, Kept: not null } && !_topology.RemembersItsRoles)
        {
            var specification = await SpecificationAsync(cancellationToken).ConfigureAwait(false);
            var primary = await UnattendedFailover.FindPrimaryAsync(_topology, specification, cancellationToken).ConfigureAwait(false);
            _memory.MasterAtStart = primary is { } endpoint ? _publisher.Names.GetValueOrDefault(endpoint) : null;
        }

        var (eventing, services) = (initialized.Eventing, initialized.Services);
        await _publisher.PublishUrlsAsync(eventing, services, cancellationToken).ConfigureAwait(false);

        // Aspire's handler for this event waits until the endpoints of all nodes are allocated.
        await eventing.PublishAsync(new ConnectionStringAvailableEvent(_topology, services), cancellationToken).ConfigureAwait(false);
        if (!_topology.HasAnnotationOfType<ExplicitStartupAnnotation>())
        {
            StartGate.Request();
        }

        await StartGate.OpenAsync(PrepareAsync, ShowFailureAsync, cancellationToken).ConfigureAwait(false);

        async Task PrepareAsync()
        {
            await _publisher.StateAsync(KnownResourceStates.Waiting, "waiting for the nodes").ConfigureAwait(false);
            await eventing.PublishAsync(new BeforeResourceStartedEvent(_topology, services), cancellationToken).ConfigureAwait(false);
            _memory.Keep();
        }
    }

    private async Task FormAndWatchAsync(IServiceProvider services, CancellationToken cancellationToken)
    {
        // The administrator gets no logger because connection failures are expected while servers start.
        // Failures that matter are reported in the topology descriptions.
        var administrator = TopologyAdministrator.Create(await SpecificationAsync(cancellationToken).ConfigureAwait(false));
        _administrator = administrator;
        var restarts =
            new PersistentRestarts(_topology, _preparation, _notifications, services.GetRequiredService<ResourceCommandService>());
        await new TopologyFormation(_topology, administrator, _publisher, _notifications, restarts, _logger, _time)
            .RunAsync(cancellationToken).ConfigureAwait(false);
        var figures = new FigureReader(_topology, ConnectAsync, _time);
        await using (figures.ConfigureAwait(false))
        {
            var watcher = new TopologyWatcher(
                _topology, administrator, _publisher, _memory, () => figures.Latest, _notifications, _logger, _time);
            _publisher.Stopped = stopped => services.GetRequiredService<IDistributedApplicationEventing>()
                .PublishAsync(new ResourceStoppedEvent(_topology, services, stopped), NotBlocking, cancellationToken);
            Volatile.Write(ref _watcher, watcher);
            await Task.WhenAll(
                watcher.RunAsync(cancellationToken),
                figures.RunAsync(cancellationToken),
                TopologyMetrics.SendAsync(_topology, services, () => figures.Latest, NameOf, _logger, cancellationToken))
                .ConfigureAwait(false);
        }
    }

    private async Task<NodeConnection> ConnectAsync(string node, CancellationToken cancellationToken) =>
        new(await ConnectionOptionsAsync(node, FigurePatience, cancellationToken).ConfigureAwait(false));

    /// <summary>
    /// Creates a connection by endpoint rather than by name, because the leader of a Raft group can be a server that isn't in the
    /// application model.
    /// </summary>
    private async Task<NodeConnection> ConnectAsync(RedisEndpoint node) =>
        new(await ConnectionOptionsAsync(_topology.Members[0].Name, FigurePatience, CancellationToken.None).ConfigureAwait(false) with
        {
            Endpoint = node,
        });

    /// <summary>
    /// Returns the master that a starting node should replicate, or null. If the topology is already formed, the nodes are queried first.
    /// </summary>
    private async Task<string?> MasterToCopyAsync(IRedisNodeResource node, CancellationToken cancellationToken)
    {
        if (!_topology.RemembersItsRoles && _watcher is { } watcher)
        {
            await watcher.LookAsync(cancellationToken).ConfigureAwait(false);
        }

        return _memory.MasterToCopy(node.Name);
    }

    private async Task<TopologySpecification> SpecificationAsync(CancellationToken cancellationToken) => _topology.Specify(new()
    {
        Mode = _topology.Mode,

        // List the master first, because the other nodes will replicate from the first node.
        DataNodes =
        [
            .. _topology.Members.Where(node => !node.IsSentinel).OrderByDescending(node => node.Name == _memory.Master).Select(NodeOf),
        ],
        LastInSync = EndpointsOf(_plan.Kept?.InSync ?? []),
        LastCurrent = _plan.Kept is { Current: { Count: > 0 } current } ? EndpointsOf(current) : null,
        Sentinels = [.. _topology.Sentinels.Select(NodeOf)],
        Tls = _topology.Tls,
        Masters = _topology.Shape.Masters,
        Password = await _preparation.PasswordAsync(cancellationToken).ConfigureAwait(false),
    });

    /// <summary>Returns the endpoints of the named data nodes, ignoring names that are no longer in the topology.</summary>
    private IReadOnlyList<RedisEndpoint> EndpointsOf(IReadOnlyList<string> names) =>
        [.. _topology.DataNodes.Where(node => names.Contains(node.Name)).Select(EndpointOf)];

    private TopologyNode NodeOf(IRedisNodeResource node) => new(EndpointOf(node), _preparation.AddressOf(node).BusPort);

    private RedisEndpoint EndpointOf(IRedisNodeResource node)
    {
        var address = _preparation.AddressOf(node);
        return new RedisEndpoint(address.Host, address.Port);
    }
}
