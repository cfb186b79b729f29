using RedisTopologies.Hosting.Control;
using RedisTopologies.Hosting.Control.Lifecycle;
using RedisTopologies.Hosting.Drills.Apps;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.CommandLine;

/// <summary>Waits until the application is ready for a drill, and detects the apps that crash before the first fault.</summary>
/// <remarks>Redis, the apps that reference it, and the targets of requests are required. The drill continues without any other.</remarks>
internal sealed class StartupWatch(DrillSetup setup, Action<string> announce)
{
    /// <summary>What .NET logs when a background service throws. The process then exits with 0, like a completed job.</summary>
    private const string CrashedWorker = "BackgroundServiceExceptionBehavior";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>The interval at which the user is told what the start is waiting for.</summary>
    private static readonly TimeSpan ReminderInterval = TimeSpan.FromSeconds(15);

    /// <summary>
    /// The time that other apps have after the required ones are ready. A related app, such as a front end or a database, gets longer.
    /// </summary>
    private static readonly (TimeSpan Related, TimeSpan Unrelated) Grace = (TimeSpan.FromSeconds(60), TimeSpan.FromSeconds(5));

    private readonly ResourceStates _states = new([.. setup.Slot.Topology.Services.Model.Resources]);
    private readonly ResourceLog _log = new(setup.Slot.Topology);
    private readonly HashSet<string> _completed = [];

    /// <summary>The names of the resources that each app refers to.</summary>
    private readonly Dictionary<IResource, HashSet<string>> _references = setup.Slot.Topology.Services.Model.Resources
        .Where(ResourceStates.IsAutomaticApp).ToDictionary(app => app, app => app.Annotations.OfType<ResourceRelationshipAnnotation>()
            .SelectMany(one => new[] { one.Resource.Name, (one.Resource as IResourceWithParent)?.Parent.Name })
            .OfType<string>().ToHashSet());

    private RunningTopology Topology => setup.Slot.Topology;

    private TimeProvider Time => Topology.Services.Time;

    private IEnumerable<IResource> Required => _references.Keys.Where(app => Topology.Plan.IsAmong(_references[app])).Union(setup.Targets);

    /// <summary>Waits until the application is ready. The states are followed until the token is canceled.</summary>
    /// <exception cref="DistributedApplicationException">A required resource failed, or wasn't ready in time.</exception>
    public async Task WaitUntilReadyAsync(CancellationToken cancellationToken)
    {
        _ = FollowAsync(cancellationToken);
        var start = Time.GetTimestamp();
        await WaitForRequiredAsync(start, cancellationToken).ConfigureAwait(false);
        await AddCallbackReferencesAsync(cancellationToken).ConfigureAwait(false);
        var (ready, related) = (Time.GetTimestamp(), FindRelated());
        bool IsAwaited(IResource app) => Time.GetElapsedTime(ready) < (related.Contains(app) ? Grace.Related : Grace.Unrelated);
        await WaitAsync(() => FindProblems(_references.Keys.Where(IsAwaited)).FirstOrDefault(one => !one.IsFinal), start, cancellationToken)
            .ConfigureAwait(false);
        await WaitForRequiredAsync(start, cancellationToken).ConfigureAwait(false);
        foreach (var app in _references.Keys.Except(Required))
        {
            if (_states.FindProblem(app) is { } problem)
            {
                announce(_log.Redact($"{problem.Message}. The drill continues anyway."));
                setup.Omissions.AddRange(problem.IsFinal && related.Contains(app) ? [$"{app.Name} (failed to start)"] : []);
            }
        }
    }

    /// <summary>Watches the required apps until a task completes. Returns the error if one crashes without a fault, or else null.</summary>
    public async Task<DistributedApplicationException?> FindCrashAsync(Task drill)
    {
        for (var isLast = false; !isLast;)
        {
            await drill.WaitAsync(PollInterval, Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            isLast = drill.IsCompleted;
            foreach (var app in Required.Where(CanHaveCrashed))
            {
                var problem = _states.FindProblem(app) ?? await FindHandledCrashAsync(app).ConfigureAwait(false);
                if (problem is { IsFinal: true } && CanHaveCrashed(app))
                {
                    return await _log.ExplainAsync(problem).ConfigureAwait(false);
                }
            }
        }

        return null;
    }

    /// <summary>Determines whether an app's exit would be due to neither the shutdown, a restart by the drill, nor a fault.</summary>
    private bool CanHaveCrashed(IResource resource) => !Topology.Services.Lifetime.ApplicationStopping.IsCancellationRequested
        && (setup.Slot.Apps.FirstOrDefault(app => app.Resource == resource) is not { } drilled
            || (drilled.HasEnded && setup.Slot.Report?.Results.All(result => result.Outcome == DrillOutcome.Pending) == true));

    /// <summary>Distinguishes an app that has caught a fatal error and exited with 0 from a job that has completed.</summary>
    private async Task<StartProblem?> FindHandledCrashAsync(IResource app)
    {
        foreach (var id in _states.GetInstances(app).Where(one => NodeStates.HasExited(one.Snapshot.State?.Text))
            .Select(one => one.ResourceId).Where(_completed.Add))
        {
            if ((await _log.ReadAsync(id).ConfigureAwait(false)).Any(line => line.Contains(CrashedWorker, StringComparison.Ordinal)))
            {
                return new($"{app.Name} exited, because a background service failed", id, IsFinal: true);
            }

            if (app.HasAnnotationOfType<EndpointAnnotation>() && OneTimeJobs.FindWait(Topology.Services.Model.Resources, app) is null
                && !setup.Jobs.Contains(app.Name, StringComparer.OrdinalIgnoreCase))
            {
                return new($"{app.Name} exited, although it has an endpoint. If it runs once, pass --jobs {app.Name}", id, IsFinal: true);
            }
        }

        return null;
    }

    private IEnumerable<StartProblem> FindProblems(IEnumerable<IResource> resources) =>
        resources.Select(_states.FindProblem).OfType<StartProblem>();

    private async Task WaitForRequiredAsync(long start, CancellationToken cancellationToken)
    {
        StartProblem? Find() => FindProblems(Required.Prepend(Topology.Resource)).MaxBy(one => one.IsFinal);
        if (await WaitAsync(Find, start, cancellationToken).ConfigureAwait(false) is { } problem)
        {
            var late = $"The application wasn't ready within {Units.Time(setup.Line.StartTimeout.TotalSeconds)}: {problem.Message}. "
                + $"To wait longer, pass --{OptionNames.StartTimeout}";
            throw await _log.ExplainAsync(problem.IsFinal ? problem : problem with { Message = late }).ConfigureAwait(false);
        }
    }

    /// <summary>Waits until there is no problem. Returns one that is final or outlasts the start timeout.</summary>
    private async Task<StartProblem?> WaitAsync(Func<StartProblem?> find, long start, CancellationToken cancellationToken)
    {
        for (var reminded = Time.GetTimestamp(); find() is { } problem;)
        {
            if (problem.IsFinal || Time.GetElapsedTime(start) > setup.Line.StartTimeout)
            {
                return problem;
            }

            if (Time.GetElapsedTime(reminded) > ReminderInterval)
            {
                reminded = Time.GetTimestamp();
                announce(_log.Redact($"Waiting: {problem.Message}."));
            }

            await Task.Delay(PollInterval, Time, cancellationToken).ConfigureAwait(false);
        }

        return null;
    }

    /// <summary>Adds the references that only the callbacks for an app's variables and arguments reveal.</summary>
    private async Task AddCallbackReferencesAsync(CancellationToken cancellationToken)
    {
        // The results aren't cached, because an app that is still waiting must evaluate its callbacks again when it starts.
        var options = new ResourceDependencyDiscoveryOptions { DiscoveryMode = ResourceDependencyDiscoveryMode.DirectOnly };
        await Task.WhenAll(_references.Keys.Except(Required).ToArray().Select(async app =>
        {
            try
            {
                _references[app].UnionWith(_states.FindProblem(app) is null
                    ? await Topology.Services.GetReferencesAsync(app, cancellationToken).ConfigureAwait(false)
                    : (await app.GetResourceDependenciesAsync(Topology.Services.Execution, options, cancellationToken)
                        .WaitAsync(Grace.Unrelated, Time, cancellationToken).ConfigureAwait(false)).Select(one => one.Name));
            }
            catch (Exception) when (!cancellationToken.IsCancellationRequested)
            {
                // The callbacks need something that hasn't started, so only the declared references are known.
            }
        })).ConfigureAwait(false);
    }

    /// <summary>Returns the required apps, and the apps that are connected to them by references in either direction.</summary>
    private List<IResource> FindRelated()
    {
        List<IResource> related = [.. Required];
        for (var index = 0; index < related.Count; index++)
        {
            var app = related[index];
            related.AddRange([.. _references.Keys.Except(related)
                .Where(other => _references[other].Contains(app.Name) || _references.GetValueOrDefault(app, []).Contains(other.Name))]);
        }

        return related;
    }

    private async Task FollowAsync(CancellationToken stopping)
    {
        await foreach (var change in Topology.Services.Notifications.WatchAsync(stopping).ConfigureAwait(false))
        {
            _states.Update(change);
        }
    }
}
