using System.Collections.Concurrent;
using System.Collections.Immutable;
using Aspire.Hosting.Eventing;
using Microsoft.Extensions.DependencyInjection;
using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Dashboard;
using RedisTopologies.Hosting.Figures;

namespace RedisTopologies.Hosting.Lifecycle;

/// <summary>
/// Shows a topology and its nodes in the dashboard. It publishes only what has changed, since each update travels to every viewer.
/// </summary>
internal sealed class TopologyPublisher(RedisTopologyResource topology, ResourceNotificationService notifications, TimeProvider time)
{
    private const string StateKey = "/state";

    /// <summary>All nodes have ended. Not one of the states that Aspire takes for final, since the nodes can be started again.</summary>
    private const string StoppedState = "Stopped";

    private readonly ConcurrentDictionary<string, bool> _paused = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, bool> _partitioned = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _shown = new(StringComparer.Ordinal);
    private Dictionary<string, RedisEndpoint> _endpoints = new(StringComparer.Ordinal);

    /// <summary>The names of the nodes by where they are.</summary>
    public IReadOnlyDictionary<RedisEndpoint, string> Names { get; private set; } = new Dictionary<RedisEndpoint, string>();

    /// <summary>The callback that runs each time the last node has exited.</summary>
    public Func<ResourceEvent, Task>? Stopped { get; set; }

    /// <summary>Learns where the nodes are.</summary>
    public void Know(Dictionary<string, RedisEndpoint> endpoints)
    {
        Names = endpoints.ToDictionary(node => node.Value, node => node.Key);
        _endpoints = endpoints;
    }

    public RedisEndpoint? EndpointOf(string node) => _endpoints.TryGetValue(node, out var endpoint) ? endpoint : null;

    /// <summary>Shows the state of the topology and why it is in it.</summary>
    public async Task StateAsync(string state, string summary)
    {
        var isNew = HasChanged(StateKey, state);
        if (HasChanged(topology.Name, summary) || isNew)
        {
            var hasFailed = state == KnownResourceStates.FailedToStart;

            // The source is the only free text in the table of resources, so it shows the cause of a failure without a click.
            ResourcePropertySnapshot[] cause = hasFailed ? [new(CustomResourceKnownProperties.Source, summary)] : [];
            await notifications.PublishUpdateAsync(topology, snapshot => snapshot with
            {
                State = new ResourceStateSnapshot(state, hasFailed ? KnownResourceStateStyles.Error : KnownResourceStateStyles.Info),
                Properties = WithStatus(snapshot, [new(NodeStatus.TopologyProperty, summary)])
                    .RemoveAll(property => property.Name == CustomResourceKnownProperties.Source)
                    .AddRange(cause),
            }).ConfigureAwait(false);
        }
    }

    /// <summary>From this state on Aspire looks at the health of the topology.</summary>
    public Task RunningAsync() => ShowStateAsync(KnownResourceStates.Running, style: null);

    /// <summary>Shows that nothing of the topology runs, which is neither health nor a fault.</summary>
    public async Task StoppedAsync()
    {
        var wasStopped = _shown.GetValueOrDefault(StateKey) == StoppedState;
        await ShowStateAsync(StoppedState, KnownResourceStateStyles.Info).ConfigureAwait(false);
        if (!wasStopped && Stopped is { } raise && notifications.TryGetCurrentState(topology.Name, out var stopped))
        {
            await raise(stopped).ConfigureAwait(false);
        }
    }

    /// <summary>Shows the primary's address and the URLs that the AppHost has added. Aspire 13 evaluates them on the event.</summary>
    public async Task PublishUrlsAsync(
        IDistributedApplicationEventing eventing, IServiceProvider services, CancellationToken cancellationToken)
    {
        var primary = topology.PrimaryReference;
        topology.Annotations.Add(new ResourceUrlAnnotation
        {
            Url = primary.Url,
            Endpoint = primary,
            DisplayLocation = topology.Shape.HasMovingPrimary ? UrlDisplayLocation.SummaryAndDetails : UrlDisplayLocation.DetailsOnly,
        });
        await eventing.PublishAsync(new ResourceEndpointsAllocatedEvent(topology, services), cancellationToken).ConfigureAwait(false);
        var isEvaluated = notifications.TryGetCurrentState(topology.Name, out var current) && current.Snapshot.Urls.Any(IsAddress);
        var urls = isEvaluated ? null : await EvaluateUrlsAsync(services, cancellationToken).ConfigureAwait(false);
        await notifications.PublishUpdateAsync(
            topology, snapshot => snapshot with { Urls = [.. urls ?? snapshot.Urls.Select(url => url with { IsInactive = false })] })
            .ConfigureAwait(false);
    }

    /// <summary>Runs the topology's URL callbacks. Aspire 17 does this only for resources whose endpoints it allocates itself.</summary>
    private async Task<IEnumerable<UrlSnapshot>> EvaluateUrlsAsync(IServiceProvider services, CancellationToken cancellationToken)
    {
        var context = new ResourceUrlsCallbackContext(
            services.GetRequiredService<DistributedApplicationExecutionContext>(),
            topology,
            [.. topology.Annotations.OfType<ResourceUrlAnnotation>()],
            cancellationToken);
        foreach (var annotation in topology.Annotations.OfType<ResourceUrlsCallbackAnnotation>().ToArray())
        {
            await annotation.Callback(context).ConfigureAwait(false);
        }

        return context.Urls.Select(url =>
            new UrlSnapshot(url.Endpoint?.EndpointName, url.Url, url.DisplayLocation == UrlDisplayLocation.DetailsOnly)
            {
                DisplayProperties = new(url.DisplayText ?? string.Empty),
            });
    }

    public Task SummaryAsync(string summary) => ShowStatusAsync([new(NodeStatus.TopologyProperty, summary)]);

    /// <summary>Shows whether a node is paused.</summary>
    public Task PausedAsync(IRedisNodeResource node, bool isPaused) => MarkAsync(_paused, node, NodeStatus.PausedProperty, isPaused);

    /// <summary>Shows whether a node is cut off from its peers.</summary>
    public Task PartitionedAsync(IRedisNodeResource node, bool isPartitioned) =>
        MarkAsync(_partitioned, node, NodeStatus.PartitionedProperty, isPartitioned);

    /// <summary>Shows the roles, the health and the figures of everything in a description.</summary>
    /// <param name="description">The topology as it was seen last.</param>
    /// <param name="figures">The figures of its servers.</param>
    /// <param name="lastFailover">The last failover, or null.</param>
    public async Task ShowAsync(TopologyDescription description, TopologyFigures figures, string? lastFailover)
    {
        var status = figures.PropertiesOf(description.Masters)
            .Prepend(new(NodeStatus.TopologyProperty, NodeStatus.Summary(topology, description, Names)));
        await ShowStatusAsync(lastFailover is null ? status : status.Append(new(NodeStatus.LastFailoverProperty, lastFailover)))
            .ConfigureAwait(false);
        foreach (var node in description.Nodes)
        {
            if (Names.TryGetValue(node.Endpoint, out var name) && topology.Nodes.FirstOrDefault(one => one.Name == name) is { } resource)
            {
                await ShowAsync(resource, node, figures).ConfigureAwait(false);
            }
        }

        foreach (var node in topology.Nodes.Except(topology.Members))
        {
            await ForgetAsync(node).ConfigureAwait(false);
        }

        if (HasChanged($"{topology.Name}/health", $"{description.Health} {description.ProblemText}"))
        {
            await WakeHealthCheckAsync(topology).ConfigureAwait(false);
        }
    }

    private Task ShowStatusAsync(IEnumerable<KeyValuePair<string, string>> status)
    {
        var now = status.ToArray();
        return HasChanged(topology.Name, string.Join('\n', now))
            ? notifications.PublishUpdateAsync(topology, snapshot => snapshot with { Properties = WithStatus(snapshot, now) })
            : Task.CompletedTask;
    }

    private Task MarkAsync(ConcurrentDictionary<string, bool> marked, IRedisNodeResource node, string property, bool isMarked)
    {
        if (isMarked ? !marked.TryAdd(node.Name, value: true) : !marked.TryRemove(node.Name, out _))
        {
            return Task.CompletedTask;
        }

        return notifications.PublishUpdateAsync(node, snapshot => snapshot with
        {
            Properties =
            [
                .. snapshot.Properties.Where(one => one.Name != property),
                .. isMarked ? [NodeStatus.Property(property, "yes")] : Array.Empty<ResourcePropertySnapshot>(),
            ],
        });
    }

    private async Task ShowAsync(IRedisNodeResource resource, NodeDescription node, TopologyFigures topologyFigures)
    {
        var hindrance = new NodeHindrance(_paused.ContainsKey(resource.Name), _partitioned.ContainsKey(resource.Name));
        var properties = NodeStatus.Properties(topology, node, hindrance, Names);
        // A kind of topology may override a figure.
        var figures = new SortedDictionary<string, string>(
            topologyFigures.PropertiesOf(node.Endpoint).ToDictionary(), StringComparer.Ordinal);
        foreach (var (name, value) in topology.FiguresOf(node))
        {
            figures[name] = value;
        }

        var isNew = HasChanged(resource.Name, string.Join('\n', properties));
        var hasMoved = HasChanged(FiguresKey(resource), string.Join('\n', figures));
        if (!isNew && !hasMoved && node.Role != NodeRole.Unknown)
        {
            return;
        }

        // Aspire hides the addresses of an ended resource. This one stays: the node comes back at it.
        var link = NodeStatus.LinkText(topology, node with { Endpoint = LinkOf(resource) }, hindrance);
        KeepLinkText(resource, link);
        await notifications.PublishUpdateAsync(
            resource, snapshot => IsShown(snapshot, link) && !isNew && !hasMoved ? snapshot : snapshot with
            {
                Properties = WithStatus(snapshot, properties.Concat(figures)),
                Urls = [.. snapshot.Urls.Select(url => IsAddress(url)
                    ? url with { IsInactive = false, DisplayProperties = url.DisplayProperties with { DisplayName = link } }
                    : url)],
            }).ConfigureAwait(false);
        if (isNew)
        {
            await WakeHealthCheckAsync(resource).ConfigureAwait(false);
        }
    }

    /// <summary>Clears the role that a node had in its group.</summary>
    private Task ForgetAsync(IRedisNodeResource node)
    {
        if (!_shown.Remove(node.Name))
        {
            return Task.CompletedTask;
        }

        _shown.Remove(FiguresKey(node));
        var link = $"{NodeStatus.NoMemberRole} {LinkOf(node)}";
        KeepLinkText(node, link);
        return notifications.PublishUpdateAsync(node, snapshot => snapshot with
        {
            Properties = WithStatus(snapshot, []),
            Urls =
            [
                .. snapshot.Urls.Select(url =>
                    IsAddress(url) ? url with { DisplayProperties = url.DisplayProperties with { DisplayName = link } } : url),
            ],
        });
    }

    /// <summary>The address of a row is the clear one where TLS has come on beside it.</summary>
    private RedisEndpoint LinkOf(IRedisNodeResource node) => topology.Plan!.Tls is { KeepsClearPorts: true }
        ? _endpoints[node.Name] with { Port = node.GetEndpoint(RedisTopologyResource.EndpointName).Port }
        : _endpoints[node.Name];

    private static string FiguresKey(IRedisNodeResource node) => $"{node.Name}/figures";

    private static bool IsAddress(UrlSnapshot url) => url.Name == RedisTopologyResource.EndpointName;

    private static bool IsShown(CustomResourceSnapshot snapshot, string link) =>
        snapshot.Urls.Where(IsAddress).All(url => !url.IsInactive && url.DisplayProperties.DisplayName == link);

    /// <summary>
    /// The role stands in the table of resources as the text of the node's address. Aspire builds the addresses anew from
    /// the annotations whenever the process or container changes, so the text is kept there too.
    /// </summary>
    private static void KeepLinkText(IRedisNodeResource resource, string text)
    {
        foreach (var url in resource.Annotations.OfType<ResourceUrlAnnotation>())
        {
            if (url.Endpoint?.EndpointName == RedisTopologyResource.EndpointName)
            {
                url.DisplayText = text;
            }
        }
    }

    private async Task WakeHealthCheckAsync(IResource resource)
    {
        var wasRunning = false;
        await notifications.PublishUpdateAsync(resource, snapshot =>
        {
            wasRunning = snapshot.State?.Text == KnownResourceStates.Running;
            return wasRunning ? snapshot with { State = NodeStates.Checking } : snapshot;
        }).ConfigureAwait(false);
        if (wasRunning)
        {
            await notifications.PublishUpdateAsync(resource, snapshot =>
                snapshot.State?.Text == NodeStates.Checking ? snapshot with { State = KnownResourceStates.Running } : snapshot)
                .ConfigureAwait(false);
        }
    }

    private Task ShowStateAsync(string state, string? style) => HasChanged(StateKey, state)
        ? notifications.PublishUpdateAsync(topology, snapshot => snapshot with
        {
            State = new ResourceStateSnapshot(state, style),
            StartTimeStamp = snapshot.StartTimeStamp ?? time.GetUtcNow().UtcDateTime,
        })
        : Task.CompletedTask;

    private bool HasChanged(string what, string text)
    {
        var isSame = _shown.TryGetValue(what, out var before) && before == text;
        _shown[what] = text;
        return !isSame;
    }

    /// <summary>Replaces the status properties of a row. The marks that commands have set stay.</summary>
    private static ImmutableArray<ResourcePropertySnapshot> WithStatus(
        CustomResourceSnapshot snapshot, IEnumerable<KeyValuePair<string, string>> status) =>
    [
        .. snapshot.Properties.Where(property => !property.Name.StartsWith(NodeStatus.PropertyPrefix, StringComparison.Ordinal)
            || property.Name is NodeStatus.PausedProperty or NodeStatus.PartitionedProperty),
        .. status.Select(value => NodeStatus.Property(value.Key, value.Value)),
    ];
}
