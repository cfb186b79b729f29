using System.Collections.Concurrent;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RedisTopologies.Hosting.Control.Lifecycle;
using RedisTopologies.Hosting.Drills.Apps;

namespace RedisTopologies.Hosting.Drills.CommandLine;

/// <summary>Describes why a resource isn't ready.</summary>
/// <param name="Message">A sentence without its period that names the resource and its state.</param>
/// <param name="Instance">The ID of the resource or replica whose log explains the problem.</param>
/// <param name="IsFinal">Whether waiting can't help.</param>
internal sealed record StartProblem(string Message, string Instance, bool IsFinal);

/// <summary>Holds the last state of each resource and replica, and decides whether a resource is ready. It performs no I/O.</summary>
internal sealed class ResourceStates(IReadOnlyList<IResource> resources)
{
    private const string Dashboard = "aspire-dashboard";

    private readonly ConcurrentDictionary<string, ResourceEvent> _instances = new(StringComparer.Ordinal);

    /// <summary>Determines whether a resource is one of the user's projects, executables, or containers that starts by itself.</summary>
    public static bool IsAutomaticApp(IResource resource) => AppFinder.IsApp(resource) && !IsManual(resource) && resource.Name != Dashboard;

    public void Update(ResourceEvent change) => _instances[change.ResourceId] = change;

    public ResourceEvent[] GetInstances(IResource resource) => [.. _instances.Values.Where(one => one.Resource.Name == resource.Name)];

    /// <summary>Returns the reason that a resource isn't ready, or null if all its replicas are healthy or have completed.</summary>
    public StartProblem? FindProblem(IResource resource) => FindProblem(resource, []);

    private static bool IsManual(IResource resource) =>
        resource is not IRedisNodeResource && resource.HasAnnotationOfType<ExplicitStartupAnnotation>();

    private static bool HasRun(ResourceEvent one) => NodeStates.IsRunning(one.Snapshot.State?.Text) || one.Snapshot.ExitCode >= 0;

    private static string DescribeHealth(CustomResourceSnapshot snapshot) => string.Concat(snapshot.HealthReports
        .Where(report => report.Status != HealthStatus.Healthy)
        .Select(report => report.Description ?? report.ExceptionText).OfType<string>().Take(1)
        .Select(reason => $" ({reason.Split('\n')[0].TrimEnd('\r', '.')})"));

    private StartProblem? FindProblem(IResource resource, IResource[] path)
    {
        var instances = GetInstances(resource);
        var missing = new StartProblem($"{resource.Name} hasn't started", resource.Name, IsFinal: false);
        var own = instances.Select(Check).OfType<StartProblem>().MaxBy(problem => problem.IsFinal)
            ?? (instances.Length < resource.GetReplicaCount() ? missing : null);
        if (own is null || path.Contains(resource) || instances.Any(HasRun))
        {
            return own;
        }

        var needed = resource.Annotations.OfType<ResourceRelationshipAnnotation>().Select(one => one.Resource)
            .Where(one => one is ParameterResource && resources.Contains(one))
            .Concat(resource is IResourceWithParent child ? [child.Parent] : []);
        var cause = resource.Annotations.OfType<WaitAnnotation>().Select(wait => FindProblem(wait, [.. path, resource]))
            .Concat(needed.Select(one => FindProblem(one, [.. path, resource]))).OfType<StartProblem>().MaxBy(problem => problem.IsFinal);
        return cause is null || (own.IsFinal && !cause.IsFinal)
            ? own
            : cause with { Message = path.Length > 0 ? cause.Message : $"{resource.Name} hasn't started, because {cause.Message}" };
    }

    private StartProblem? FindProblem(WaitAnnotation wait, IResource[] path) => FindProblem(wait.Resource, path)
        ?? GetInstances(wait.Resource)
            .Where(one => NodeStates.HasExited(one.Snapshot.State?.Text) != (wait.WaitType == WaitType.WaitForCompletion))
            .Select(one => new StartProblem(
                $"{one.Resource.Name} {(wait.WaitType == WaitType.WaitForCompletion ? "hasn't finished" : "has exited")}",
                one.ResourceId,
                IsFinal: false)).FirstOrDefault();

    private StartProblem? Check(ResourceEvent instance)
    {
        var (resource, snapshot, state) = (instance.Resource, instance.Snapshot, instance.Snapshot.State?.Text);
        StartProblem Create(string phrase, bool isFinal) => new($"{resource.Name} {phrase}", instance.ResourceId, isFinal);
        return state switch
        {
            _ when NodeStates.IsRunning(state) =>
                snapshot.HealthStatus == HealthStatus.Healthy ? null : Create($"isn't healthy{DescribeHealth(snapshot)}", isFinal: false),
            _ when state == KnownResourceStates.ValueMissing =>
                Create($"has no value. Set Parameters:{resource.Name} in the AppHost's configuration", isFinal: true),
            _ when state == KnownResourceStates.RuntimeUnhealthy =>
                Create("needs a container runtime. Start Docker or Podman", isFinal: true),
            _ when state == KnownResourceStates.FailedToStart => Create("failed to start", isFinal: true),
            _ when NodeStates.HasExited(state) => snapshot.ExitCode is not { } code ? Create("has exited", isFinal: false)
                : code == (OneTimeJobs.FindWait(resources, resource)?.ExitCode ?? 0) ? null
                : Create($"exited with code {code}", isFinal: true),
            _ when state == KnownResourceStates.NotStarted && IsManual(resource) =>
                Create("starts only on request. Remove its WithExplicitStart() for the drill", isFinal: true),
            _ => Create("hasn't started", isFinal: false),
        };
    }
}
