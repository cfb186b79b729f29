using System.Collections.Concurrent;
using System.Collections.Immutable;
using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Agents;
using RedisTopologies.Hosting.Control.Statistics;
using RedisTopologies.Hosting.Control.Status;
using RedisTopologies.Hosting.Network.Faults;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Control.Lifecycle;

/// <summary>
/// Updates the state of a topology and its nodes in the dashboard. Only changes are published, because each update is sent to every
/// dashboard client.
/// </summary>
internal sealed class DashboardUpdater(TopologyPlan plan, ResourceNotificationService notifications, TimeProvider time)
{
    private const string StateKey = "/state";

    /// <summary>
    /// The state shown when all nodes have exited. It isn't one of Aspire's terminal states, because the nodes can be restarted.
    /// </summary>
    private const string StoppedState = "Stopped";

    private readonly ConcurrentDictionary<string, bool> _paused = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, bool> _partitioned = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _shown = new(StringComparer.Ordinal);
    private Dictionary<string, RedisEndpoint> _endpoints = new(StringComparer.Ordinal);

    /// <summary>Gets the node names, keyed by endpoint.</summary>
    public IReadOnlyDictionary<RedisEndpoint, string> Names { get; private set; } = new Dictionary<RedisEndpoint, string>();

    /// <summary>Gets or sets the callback that is invoked each time the last running node exits.</summary>
    public Func<ResourceEvent, Task>? Stopped { get; set; }

    /// <summary>Gets the callback that returns the network faults of a node, or of the whole topology if the node is null.</summary>
    public Func<string?, IReadOnlyList<NetworkFault>> GetFaults { get; init; } = _ => [];

    /// <summary>Gets the callback that returns what the topology is waiting for, if only a node or an operator can end the wait.</summary>
    public Func<TopologyWait?> GetWait { get; init; } = () => null;

    /// <summary>Sets the endpoints of the nodes, keyed by node name.</summary>
    public void SetEndpoints(Dictionary<string, RedisEndpoint> endpoints)
    {
        Names = endpoints.ToDictionary(node => node.Value, node => node.Key);
        _endpoints = endpoints;
    }

    public RedisEndpoint? GetEndpoint(string node) => _endpoints.TryGetValue(node, out var endpoint) ? endpoint : null;

    public bool IsPartitioned(string node) => _partitioned.ContainsKey(node);

    /// <summary>Publishes the state of the topology together with a summary that explains it.</summary>
    public async Task SetStateAsync(string state, string summary)
    {
        var isNew = HasChanged(StateKey, state);
        if (HasChanged(plan.Name, summary) || isNew)
        {
            var hasFailed = state == KnownResourceStates.FailedToStart;

            // Show the error in the Source column, which is the only free-text column in the dashboard's resource table.
            ResourcePropertySnapshot[] cause = hasFailed ? [new(CustomResourceKnownProperties.Source, summary)] : [];
            await notifications.PublishUpdateAsync(plan.Resource, snapshot => snapshot with
            {
                State = new ResourceStateSnapshot(state, hasFailed ? KnownResourceStateStyles.Error : KnownResourceStateStyles.Info),
                Properties = WithStatus(snapshot, [new(NodeStatus.TopologyProperty, summary)])
                    .RemoveAll(property => property.Name == CustomResourceKnownProperties.Source)
                    .AddRange(cause),
            }).ConfigureAwait(false);
        }
    }

    /// <summary>Marks the topology as running, which causes Aspire to start running its health checks.</summary>
    public Task SetRunningAsync() => ShowStateAsync(KnownResourceStates.Running, style: null);

    /// <summary>Marks the topology as stopped, which is shown as neither healthy nor failed.</summary>
    public async Task SetStoppedAsync()
    {
        var wasStopped = _shown.GetValueOrDefault(StateKey) == StoppedState;
        await ShowStateAsync(StoppedState, KnownResourceStateStyles.Info).ConfigureAwait(false);
        if (!wasStopped && Stopped is { } raise && notifications.TryGetCurrentState(plan.Name, out var stopped))
        {
            await raise(stopped).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Publishes the primary's address and any URLs that the AppHost added. Aspire 13 evaluates the URLs when the endpoints-allocated event
    /// is raised.
    /// </summary>
    public async Task PublishUrlsAsync(
        InitializeResourceEvent initialized, DistributedApplicationExecutionContext execution, CancellationToken cancellationToken)
    {
        var primary = plan.Resource.PrimaryReference;
        plan.Resource.Annotations.Add(new ResourceUrlAnnotation
        {
            Url = primary.Url,
            Endpoint = primary,
            DisplayLocation = plan.Shape.HasMovingPrimary ? UrlDisplayLocation.SummaryAndDetails : UrlDisplayLocation.DetailsOnly,
        });
        await initialized.Eventing.PublishAsync(new ResourceEndpointsAllocatedEvent(plan.Resource, initialized.Services), cancellationToken)
            .ConfigureAwait(false);
        var isEvaluated = notifications.TryGetCurrentState(plan.Name, out var current) && current.Snapshot.Urls.Any(IsAddress);
        var urls = isEvaluated ? null : await EvaluateUrlsAsync(execution, cancellationToken).ConfigureAwait(false);
        await notifications.PublishUpdateAsync(
            plan.Resource, snapshot => snapshot with { Urls = [.. urls ?? snapshot.Urls.Select(url => url with { IsInactive = false })] })
            .ConfigureAwait(false);
    }

    /// <summary>Runs the topology's URL callbacks. Aspire 17 runs them only for resources whose endpoints it allocates itself.</summary>
    private async Task<IEnumerable<UrlSnapshot>> EvaluateUrlsAsync(
        DistributedApplicationExecutionContext execution, CancellationToken cancellationToken)
    {
        var context = new ResourceUrlsCallbackContext(
            execution,
            plan.Resource,
            [.. plan.Resource.Annotations.OfType<ResourceUrlAnnotation>()],
            cancellationToken);
        foreach (var annotation in plan.Resource.Annotations.OfType<ResourceUrlsCallbackAnnotation>().ToArray())
        {
            await annotation.Callback(context).ConfigureAwait(false);
        }

        return context.Urls.Select(url =>
            new UrlSnapshot(url.Endpoint?.EndpointName, url.Url, url.DisplayLocation == UrlDisplayLocation.DetailsOnly)
            {
                DisplayProperties = new(url.DisplayText ?? string.Empty),
            });
    }

    public Task SetSummaryAsync(string summary) => ShowStatusAsync([new(NodeStatus.TopologyProperty, summary)]);

    /// <summary>Shows in the dashboard whether a node is paused.</summary>
    public Task SetPausedAsync(IRedisNodeResource node, bool isPaused) => MarkAsync(_paused, node, NodeStatus.PausedProperty, isPaused);

    /// <summary>Shows in the dashboard whether a node is partitioned from its peers.</summary>
    public Task SetPartitionedAsync(IRedisNodeResource node, bool isPartitioned) =>
        MarkAsync(_partitioned, node, NodeStatus.PartitionedProperty, isPartitioned);

    /// <summary>Publishes the roles, health and statistics of the topology and its nodes.</summary>
    /// <param name="description">The latest observation of the topology.</param>
    /// <param name="statistics">The latest server statistics.</param>
    /// <param name="lastFailover">A description of the last failover, or null.</param>
    public async Task ShowAsync(TopologyDescription description, TopologyStatistics statistics, string? lastFailover)
    {
        // The key count is unknown unless every primary has reported its own.
        var hasKeyCount = description.Masters.Count(statistics.Nodes.ContainsKey) >= plan.Membership.Masters;
        var status = statistics.GetProperties(description.Masters)
            .Where(property => hasKeyCount || property.Key != TopologyStatistics.KeysProperty)
            .Prepend(new(NodeStatus.TopologyProperty, NodeStatus.GetSummary(plan.Resource, description, Names, plan.Membership.IsRetired)));
        status = WithWait(status, GetWait());
        var faults = NetworkFault.Describe(GetFaults(null));
        status = faults is null ? status : status.Append(new(NodeStatus.FaultsProperty, faults));
        var resize = plan.Membership.ResizeStatus;
        status = resize is null ? status : status.Append(new(NodeStatus.ResizeProperty, resize));
        await ShowStatusAsync(lastFailover is null ? status : status.Append(new(NodeStatus.LastFailoverProperty, lastFailover)))
            .ConfigureAwait(false);
        foreach (var node in description.Nodes)
        {
            if (Names.TryGetValue(node.Endpoint, out var name) && plan.Nodes.FirstOrDefault(one => one.Name == name) is { } resource)
            {
                await ShowAsync(resource, node, statistics).ConfigureAwait(false);
            }
        }

        foreach (var node in plan.Nodes.Except(plan.Members))
        {
            await ClearNodeAsync(node).ConfigureAwait(false);
        }

        if (HasChanged($"{plan.Name}/health", $"{description.Health} {description.ProblemText} {faults} {resize}"))
        {
            await TriggerHealthCheckAsync(plan.Resource).ConfigureAwait(false);
        }
    }

    /// <summary>Adds the properties that name the primaries that the topology is waiting for, and the next step.</summary>
    private static IEnumerable<KeyValuePair<string, string>> WithWait(
        IEnumerable<KeyValuePair<string, string>> status, TopologyWait? wait) => wait is null ? status : status
        .Append(new(NodeStatus.WaitingForProperty, $"{wait.Names}, which may have the latest writes"))
        .Append(new(NodeStatus.NextStepProperty, wait.NextStep));

    private Task ShowStatusAsync(IEnumerable<KeyValuePair<string, string>> status)
    {
        var now = status.ToArray();
        return HasChanged(plan.Name, string.Join('\n', now))
            ? notifications.PublishUpdateAsync(plan.Resource, snapshot => snapshot with { Properties = WithStatus(snapshot, now) })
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
                .. isMarked ? [NodeStatus.CreateProperty(property, "yes")] : Array.Empty<ResourcePropertySnapshot>(),
            ],
        });
    }

    private async Task ShowAsync(IRedisNodeResource resource, NodeDescription node, TopologyStatistics topologyStatistics)
    {
        var faults = new InjectedFaults(
            _paused.ContainsKey(resource.Name), _partitioned.ContainsKey(resource.Name), NetworkFault.Describe(GetFaults(resource.Name)));
        var properties = NodeStatus.GetProperties(plan.Resource, node, faults, Names);
        // Topology-specific statistics override the common ones.
        var statistics = new SortedDictionary<string, string>(
            topologyStatistics.GetProperties(node.Endpoint).ToDictionary(), StringComparer.Ordinal);
        foreach (var (name, value) in plan.Resource.GetStatistics(node))
        {
            statistics[name] = value;
        }

        var isNew = HasChanged(resource.Name, string.Join('\n', properties));
        var statisticsChanged = HasChanged(GetStatisticsKey(resource), string.Join('\n', statistics));
        if (!isNew && !statisticsChanged && node.Role != NodeRole.Unknown)
        {
            return;
        }

        // Aspire hides the URLs of a stopped resource. Keep this one visible, because the node restarts at the same address.
        var link = NodeStatus.GetLinkText(plan.Resource, node with { Endpoint = GetDisplayEndpoint(resource) }, faults);
        SaveLinkText(resource, link);
        await notifications.PublishUpdateAsync(
            resource, snapshot => IsShown(snapshot, link) && !isNew && !statisticsChanged ? snapshot : snapshot with
            {
                Properties = WithStatus(snapshot, properties.Concat(statistics)),
                Urls = [.. snapshot.Urls.Select(url => IsAddress(url)
                    ? url with { IsInactive = false, DisplayProperties = url.DisplayProperties with { DisplayName = link } }
                    : url)],
            }).ConfigureAwait(false);
        if (isNew)
        {
            await TriggerHealthCheckAsync(resource).ConfigureAwait(false);
        }
    }

    /// <summary>Clears the role and statistics of a node that has been removed from its topology.</summary>
    private Task ClearNodeAsync(IRedisNodeResource node)
    {
        if (!_shown.Remove(node.Name))
        {
            return Task.CompletedTask;
        }

        _shown.Remove(GetStatisticsKey(node));
        var link = $"{NodeStatus.NonMemberRole} {GetDisplayEndpoint(node)}";
        SaveLinkText(node, link);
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

    /// <summary>Returns the address to show for a node. If TLS was enabled automatically, this is the non-TLS address.</summary>
    private RedisEndpoint GetDisplayEndpoint(IRedisNodeResource node) => plan.Tls is { HasPlaintextPorts: true }
        ? _endpoints[node.Name] with { Port = plan.GetAnnouncedPorts(node)[RedisTopologyResource.EndpointName] }
        : _endpoints[node.Name];

    private static string GetStatisticsKey(IRedisNodeResource node) => $"{node.Name}/figures";

    private static bool IsAddress(UrlSnapshot url) => url.Name == RedisTopologyResource.EndpointName;

    private static bool IsShown(CustomResourceSnapshot snapshot, string link) =>
        snapshot.Urls.Where(IsAddress).All(url => !url.IsInactive && url.DisplayProperties.DisplayName == link);

    /// <summary>
    /// Stores the display text of a node's URL, which includes its role, in the URL annotation. Aspire rebuilds URLs from the annotations
    /// whenever the process or container changes.
    /// </summary>
    private static void SaveLinkText(IRedisNodeResource resource, string text)
    {
        foreach (var url in resource.Annotations.OfType<ResourceUrlAnnotation>())
        {
            if (url.Endpoint?.EndpointName == RedisTopologyResource.EndpointName)
            {
                url.DisplayText = text;
            }
        }
    }

    private async Task TriggerHealthCheckAsync(IResource resource)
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
        ? notifications.PublishUpdateAsync(plan.Resource, snapshot => snapshot with
        {
            State = new ResourceStateSnapshot(state, style),
            StartTimeStamp = snapshot.StartTimeStamp ?? time.GetUtcNow().UtcDateTime,
        })
        : Task.CompletedTask;

    private bool HasChanged(string key, string text)
    {
        var isSame = _shown.TryGetValue(key, out var before) && before == text;
        _shown[key] = text;
        return !isSame;
    }

    /// <summary>
    /// Replaces the status properties of a resource, preserving the paused and partitioned indicators that commands have set.
    /// </summary>
    private static ImmutableArray<ResourcePropertySnapshot> WithStatus(
        CustomResourceSnapshot snapshot, IEnumerable<KeyValuePair<string, string>> status) =>
    [
        .. snapshot.Properties.Where(property => !property.Name.StartsWith(NodeStatus.PropertyPrefix, StringComparison.Ordinal)
            || property.Name is NodeStatus.PausedProperty or NodeStatus.PartitionedProperty),
        .. status.Select(value => NodeStatus.CreateProperty(value.Key, value.Value)),
    ];
}
