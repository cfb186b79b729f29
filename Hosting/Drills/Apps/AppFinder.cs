using Aspire.Hosting.Redis;
using RedisTopologies.Hosting.Drills.Judging;
using RedisTopologies.Hosting.Drills.Requests;
using RedisTopologies.Hosting.Lifecycle;
using RedisTopologies.Hosting.Running;

namespace RedisTopologies.Hosting.Drills.Apps;

/// <summary>Finds the apps of a drill: the running resources that reference the topology, and those that receive its requests.</summary>
internal static class AppFinder
{
    /// <summary>Returns the apps, each with its requests.</summary>
    /// <exception cref="DistributedApplicationException">There is no app, or the options name something that doesn't exist.</exception>
    public static async Task<IReadOnlyList<DrilledApp>> FindAsync(
        RunningTopology topology, DrillOptions options, string appHostDirectory, CancellationToken cancellationToken)
    {
        var services = topology.Services;
        Dictionary<IResource, IReadOnlySet<string>> references = [];
        foreach (var resource in services.Model.Resources.Where(IsApp).ToArray())
        {
            if (await IsRunningAsync(services, resource, cancellationToken).ConfigureAwait(false))
            {
                references[resource] = await services.GetReferencesAsync(resource, cancellationToken).ConfigureAwait(false);
            }
        }

        IResource[] users = [.. references.Where(one => topology.Plan.IsAmong(one.Value)).Select(one => one.Key)];
        IResource[] visible = [.. references.Keys.Where(resource => services.GetState(resource.Name) is not { IsHidden: true })];
        var requests = new RequestPlan([.. visible.Union(users)], users, appHostDirectory).Resolve(options.Requests);
        var apps = users.Union(requests.Select(group => group.Key))
            .Select(resource => new DrilledApp(resource, users.Contains(resource)) { References = references[resource] }).ToList();
        foreach (var app in apps)
        {
            var origin = RequestPlan.GetOrigin(app.Resource!);
            app.Requests.AddRange(requests[app.Resource!].GroupBy(request => request.Label, StringComparer.Ordinal).SelectMany(same =>
                same.Select((request, index) => new RequestLoop(
                    index == 0 ? request.Label : $"{request.Label} ({index + 1})",
                    token => RequestLoop.SendAsync(request.CreateMessage(origin!, services.Time), token)))));
        }

        if (options.Traffic is { } traffic)
        {
            var calls = new RequestLoop("The traffic callback", token => CallAsync(traffic, token));
            apps.Add(new DrilledApp(resource: null, usesRedis: false) { Requests = { calls } });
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

    private static async Task<string> CallAsync(Func<CancellationToken, Task> traffic, CancellationToken cancellationToken)
    {
        await traffic(cancellationToken).ConfigureAwait(false);
        return RequestResult.Completed;
    }

    private static bool IsApp(IResource resource) => resource is (ProjectResource or ExecutableResource or ContainerResource)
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
