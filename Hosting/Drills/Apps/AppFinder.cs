using Aspire.Hosting.Redis;
using RedisTopologies.Hosting.Control;
using RedisTopologies.Hosting.Control.Lifecycle;
using RedisTopologies.Hosting.Drills.Requests;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Apps;

/// <summary>Finds the apps of a drill: the running resources that reference the topology, and those that can receive requests.</summary>
/// <remarks>The apps of a comparison are included even if they aren't running, and the drill starts them.</remarks>
internal static class AppFinder
{
    /// <summary>The timeout of a traffic callback, as <see cref="DrillOptions.Traffic"/> documents it.</summary>
    private static readonly TimeSpan CallbackTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Returns the apps, each with its requests.</summary>
    /// <exception cref="DistributedApplicationException">There is no app, or the options name something that doesn't exist.</exception>
    public static async Task<IReadOnlyList<DrilledApp>> FindAsync(
        RunningTopology topology,
        DrillOptions options,
        string appHostDirectory,
        Action<string> announce,
        Action<string> warn,
        CancellationToken cancellationToken)
    {
        var services = topology.Services;
        await new OneTimeJobs(topology, options).WaitAsync([.. services.Model.Resources.Where(IsApp)], announce, cancellationToken)
            .ConfigureAwait(false);
        var compared = options.Comparison?.Apps ?? [];
        Dictionary<IResource, IReadOnlySet<string>> references = [];
        foreach (var resource in services.Model.Resources.Where(IsApp).ToArray())
        {
            if (compared.Contains(resource.Name) || await IsRunningAsync(services, resource, cancellationToken).ConfigureAwait(false))
            {
                references[resource] = await services.GetReferencesAsync(resource, cancellationToken).ConfigureAwait(false);
            }
        }

        IResource[] users = [.. references.Where(one => topology.Plan.IsAmong(one.Value)).Select(one => one.Key)];
        ValidateCompared(compared, users, topology.Name);
        IResource[] visible = [.. references.Keys.Where(resource => services.GetState(resource.Name) is not { IsHidden: true })];
        var requests = new RequestPlan([.. visible.Union(users)], users, appHostDirectory).Resolve(options, services.Time, warn);
        var frontEnds = visible.Where(resource => options.Discover != false && RequestPlan.GetOrigin(resource) is not null
            && GetReachable(resource, references).Overlaps(users.Select(user => user.Name)));
        var apps = users.Union(requests.Select(group => group.Key)).Union(frontEnds)
            .Select(resource => new DrilledApp(resource, users.Contains(resource))
            {
                References = GetReachable(resource, references),
                Health = HealthProbe.Create(resource, services.HealthChecks),
            }).ToList();
        apps.ForEach(app => app.Requests.AddRange(requests[app.Resource!].Select(traffic => new RequestLoop(traffic))));
        if (options.Traffic is { } traffic)
        {
            var calls = new RequestLoop(new CallTraffic("The traffic callback", token => CallAsync(traffic, token)))
            {
                Timeout = CallbackTimeout,
            };
            apps.Add(new(resource: null, usesRedis: false) { Requests = { calls }, References = apps.Select(app => app.Name).ToHashSet() });
        }

        if (!options.DiscoversFirst)
        {
            ValidateBudgets(options, apps);
        }

        var names = services.Model.Resources.Select(resource => resource.Name).Append(DrilledApp.CallbackName);
        return options.Accepted.Select(one => one.Resource).Except(names, StringComparer.OrdinalIgnoreCase).FirstOrDefault() is { } unknown
                ? throw new DistributedApplicationException($"A finding of '{unknown}' is accepted, but there is no such resource.")
            : users.Length == 0 && options.Traffic is null
                ? throw new DistributedApplicationException(
                    $"No running resource references {topology.Name}. Call WithReference on your app, and wait until the app has started.")
            : apps;
    }

    /// <summary>Returns the names of the resources that reference the topology, but weren't running when the apps were found.</summary>
    public static IEnumerable<string> FindOmitted(RunningTopology topology, IReadOnlyList<DrilledApp> apps) =>
        topology.Services.Model.Resources.Where(IsApp).Except(apps.Select(app => app.Resource).OfType<IResource>())
            .Where(resource => resource.Annotations.OfType<ResourceRelationshipAnnotation>()
                .Any(relationship => relationship.Type == "Reference" && relationship.Resource.Name == topology.Name))
            .Select(resource => resource.Name);

    /// <summary>Throws if a budget applies to no request, because it would always be met.</summary>
    public static void ValidateBudgets(DrillOptions options, IEnumerable<DrilledApp> apps)
    {
        string[] requests = [.. apps.SelectMany(app => app.Labels, (app, label) => $"{app.Name}:{label}")];
        if (requests.Length == 0 && options.HasBudget)
        {
            throw new DistributedApplicationException(
                "A budget applies to requests, but the drill has none. Add --discover, or list one, as in --requests \"GET /products\".");
        }

        if (options.Budgets.Keys.Except(requests, StringComparer.OrdinalIgnoreCase).FirstOrDefault() is { } unknown)
        {
            throw new DistributedApplicationException(
                $"'{unknown}' has a budget, but the drill doesn't send it. Its requests are {string.Join(", ", requests)}.");
        }
    }

    private static void ValidateCompared(IEnumerable<string> compared, IResource[] users, string topology)
    {
        if (compared.Except(users.Select(user => user.Name)).FirstOrDefault() is { } name)
        {
            throw new DistributedApplicationException(
                $"{name} can't be compared, because it isn't an app that references {topology}. Call WithReference on it.");
        }
    }

    private static HashSet<string> GetReachable(IResource resource, Dictionary<IResource, IReadOnlySet<string>> references)
    {
        HashSet<string> names = [.. references[resource]];
        while (references.FirstOrDefault(one => names.Contains(one.Key.Name) && !names.IsSupersetOf(one.Value)).Value is { } more)
        {
            names.UnionWith(more);
        }

        return names;
    }

    private static async Task<string> CallAsync(Func<CancellationToken, Task> traffic, CancellationToken cancellationToken)
    {
        await traffic(cancellationToken).ConfigureAwait(false);
        return RequestResult.Completed;
    }

    public static bool IsApp(IResource resource) => resource is (ProjectResource or ExecutableResource or ContainerResource)
        and not (IRedisNodeResource or RedisTopologyToolResource or RedisInsightResource or RedisCommanderResource);

    private static async Task<bool> IsRunningAsync(AppHostServices services, IResource resource, CancellationToken cancellationToken)
    {
        // Aspire can't look up a resource with replicas by name, but a wait receives the state of one of them.
        var replica = resource.GetReplicaCount() > 1
            ? await services.Notifications.WaitForResourceAsync(resource.Name, _ => true, cancellationToken).ConfigureAwait(false)
            : null;
        return NodeStates.IsRunning((replica?.Snapshot ?? services.GetState(resource.Name))?.State?.Text);
    }
}
