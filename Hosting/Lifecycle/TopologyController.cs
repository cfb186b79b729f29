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
/// Takes one topology through its life: waits until its nodes run, forms it, and then watches it until the AppHost ends. One
/// task does all of that, so that formation and repair never meet. A node that starts only looks at the others, at any time.
/// </summary>
internal sealed class TopologyController : IAsyncDisposable
{
    /// <summary>The interval at which a wait checks the watcher's latest observation.</summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>The time that a server may take to answer with its figures: less than the time between two looks.</summary>
    private static readonly TimeSpan FigurePatience = TimeSpan.FromSeconds(1);

    /// <summary>A handler can start the topology again, which needs the watcher that raised the event.</summary>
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

    /// <summary>The gate that each node passes before it starts.</summary>
    public StartGate StartGate { get; } = new();

    /// <summary>The topology as the watcher saw it last, or null before it is formed.</summary>
    public TopologyDescription? Description => Volatile.Read(ref _watcher)?.Description;

    public NodeDescription? DescriptionOf(string node) =>
        Description is { } description && _publisher.EndpointOf(node) is { } endpoint
            ? description.Nodes.FirstOrDefault(one => one.Endpoint == endpoint)
                ?? new NodeDescription(
                    endpoint, NodeRole.Unknown, MasterEndpoint: null, Slots: [], "The rest of the topology does not know the node.")
            : null;

    /// <summary>Begins the topology's life; it ends when the application stops or this is disposed.</summary>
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

    /// <summary>Gives a process node its files; called before each of its starts.</summary>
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

    /// <summary>The configuration of a container node; asked for before each of its starts.</summary>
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

    /// <summary>Fails the topology over and returns when the roles have moved and are shown.</summary>
    /// <param name="node">The node to promote, or null for the mode's own choice.</param>
    /// <param name="cancellationToken">Gives up waiting.</param>
    /// <exception cref="RedisException">The failover could not be done.</exception>
    public Task<FailoverResult> FailOverAsync(string? node, CancellationToken cancellationToken)
    {
        var replica = node is null ? (RedisEndpoint?)null : _publisher.EndpointOf(node);
        return WithClientsPausedAsync(watcher => watcher.FailOverAsync(replica, cancellationToken), cancellationToken);
    }

    /// <summary>Removes a member from its group and returns when that has agreed and it is shown. The node still runs.</summary>
    /// <exception cref="RedisException">The group can not do without it, or did not agree.</exception>
    public Task RemoveMemberAsync(string node, CancellationToken cancellationToken) =>
        WithClientsPausedAsync(watcher => watcher.RemoveMemberAsync(node, cancellationToken), cancellationToken);

    /// <summary>Lets a topology that is waiting for other resources start now, as Aspire's start command does for any resource.</summary>
    public Task SkipWaitsAsync() => _notifications.PublishUpdateAsync(
        _topology,
        snapshot => snapshot.State?.Text == KnownResourceStates.Waiting
            ? snapshot with { State = KnownResourceStates.Starting }
            : snapshot);

    /// <inheritdoc cref="NodePreparation.FingerprintAsync"/>
    public Task<string> FingerprintAsync(IRedisNodeResource node, CancellationToken cancellationToken) =>
        _preparation.FingerprintAsync(node, cancellationToken);

    /// <summary>Waits until the watcher sees the wanted state. Returns false on a timeout.</summary>
    public async Task<bool> IsReachedAsync(Func<TopologyDescription, bool> isWanted, TimeSpan patience, CancellationToken cancellationToken)
    {
        // An observation from before the caller's change does not count.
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

    /// <summary>Asks one node, over a connection that is made for it.</summary>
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

    /// <summary>Shows whether a node is paused. From outside, a paused node looks like a busy one.</summary>
    public Task ShowPausedAsync(IRedisNodeResource node, bool isPaused) => _publisher.PausedAsync(node, isPaused);

    /// <summary>Shows whether a node is cut off from its peers.</summary>
    public Task ShowPartitionedAsync(IRedisNodeResource node, bool isPartitioned) => _publisher.PartitionedAsync(node, isPartitioned);

    /// <summary>Shows that a node is neither paused nor cut off. A start or an end clears both states.</summary>
    public async Task ShowUnhinderedAsync(IRedisNodeResource node)
    {
        await _publisher.PausedAsync(node, isPaused: false).ConfigureAwait(false);
        await _publisher.PartitionedAsync(node, isPartitioned: false).ConfigureAwait(false);
    }

    /// <summary>The text with nodes called by their names.</summary>
    public string WithNames(string text) => NodeStatus.WithNames(text, _publisher.Names);

    /// <summary>The name of a node, or its address when it is none of ours.</summary>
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

    /// <summary>Starts the relay, if the topology has one.</summary>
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

        // Aspire's handler waits until the endpoints of all nodes are allocated.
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
        // Its connections fail while a server is starting. The descriptions report the failures that matter.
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

    /// <summary>Connects by address, because the primary of a Raft group can be a server that isn't in the model.</summary>
    private async Task<NodeConnection> ConnectAsync(RedisEndpoint node) =>
        new(await ConnectionOptionsAsync(_topology.Members[0].Name, FigurePatience, CancellationToken.None).ConfigureAwait(false) with
        {
            Endpoint = node,
        });

    /// <summary>The node that a starting node is to replicate, by the nodes' own reports where possible, or null.</summary>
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

        // The master first: it is the one that the others are to follow.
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

    /// <summary>The endpoints of those nodes that the topology still has.</summary>
    private IReadOnlyList<RedisEndpoint> EndpointsOf(IReadOnlyList<string> names) =>
        [.. _topology.DataNodes.Where(node => names.Contains(node.Name)).Select(EndpointOf)];

    private TopologyNode NodeOf(IRedisNodeResource node) => new(EndpointOf(node), _preparation.AddressOf(node).BusPort);

    private RedisEndpoint EndpointOf(IRedisNodeResource node)
    {
        var address = _preparation.AddressOf(node);
        return new RedisEndpoint(address.Host, address.Port);
    }
}
