using System.Text.RegularExpressions;
using RedisTopologies.Hosting.Control;
using RedisTopologies.Hosting.Control.Lifecycle;

namespace RedisTopologies.Hosting.Drills.Apps;

/// <summary>Lets the jobs that use Redis once, such as seeders, finish on the user's own server before a drill begins.</summary>
internal sealed partial class OneTimeJobs(RunningTopology topology, DrillOptions options)
{
    /// <summary>The time that a declared job has to finish, including the start of the apps that wait for it.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(5);

    /// <summary>The age up to which a resource without endpoints may be a job, if it's named like one and if it isn't.</summary>
    private static readonly (TimeSpan Named, TimeSpan Other) MaxAge = (TimeSpan.FromSeconds(90), TimeSpan.FromSeconds(10));

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    [GeneratedRegex("seed|migrat|init|setup|bootstrap", RegexOptions.IgnoreCase | RegexOptions.NonBacktracking)]
    private static partial Regex JobName { get; }

    private AppHostServices Services => topology.Services;

    /// <summary>Waits until the jobs among some resources have finished, and the resources that wait for them have started.</summary>
    /// <exception cref="DistributedApplicationException">A declared job doesn't exist or doesn't finish, or a job fails.</exception>
    public async Task WaitAsync(IReadOnlyList<IResource> apps, Action<string> announce, CancellationToken cancellationToken)
    {
        if (options.Jobs.Except(apps.Select(app => app.Name), StringComparer.OrdinalIgnoreCase).FirstOrDefault() is { } unknown)
        {
            throw new DistributedApplicationException(
                $"'{unknown}' is listed as a job, but there is no such project, executable, or container.");
        }

        var users = apps.Where(app => topology.Plan.IsAmong(
            app.Annotations.OfType<ResourceRelationshipAnnotation>().Select(one => one.Resource.Name).ToHashSet())).ToList();
        var jobs = apps.Where(app => IsListed(app) || (users.Contains(app) && (IsDeclared(app) || users.Count > 1)))
            .Where(IsPending).ToList();
        jobs.FindAll(job => IsDeclared(job) || JobName.IsMatch(job.Name)).ForEach(job => announce($"Waiting for {job.Name} to finish."));
        var waiters = apps.Where(app => GetWaits(app).Any(wait => jobs.Contains(wait.Resource))).ToList();
        var start = Services.Time.GetTimestamp();
        while (Services.Time.GetElapsedTime(start) < Timeout
            && (jobs.Exists(IsPending) || (!jobs.Exists(HasFailed) && waiters.Exists(IsStarting))))
        {
            await Task.Delay(PollInterval, Services.Time, cancellationToken).ConfigureAwait(false);
        }

        if (jobs.Find(job => HasFailed(job) || (IsDeclared(job) && IsPending(job))) is { } failed)
        {
            throw new DistributedApplicationException(HasFailed(failed)
                ? $"{failed.Name} failed before the drill began. Check its console log."
                : $"{failed.Name} didn't finish within {Timeout.TotalMinutes} minutes. Run the drill after it has finished.");
        }
    }

    /// <summary>Returns the annotation that makes a resource wait for a job to complete, or null if no resource waits for it.</summary>
    public static WaitAnnotation? FindWait(IEnumerable<IResource> resources, IResource job) =>
        resources.SelectMany(GetWaits).FirstOrDefault(wait => wait.Resource == job);

    private static IEnumerable<WaitAnnotation> GetWaits(IResource resource) =>
        resource.Annotations.OfType<WaitAnnotation>().Where(wait => wait.WaitType == WaitType.WaitForCompletion);

    private bool IsListed(IResource resource) => options.Jobs.Contains(resource.Name, StringComparer.OrdinalIgnoreCase);

    private bool IsDeclared(IResource resource) => IsListed(resource) || FindWait(Services.Model.Resources, resource) is not null;

    private bool IsStarting(IResource resource) =>
        Services.GetState(resource.Name)?.State?.Text is var state
            && (state == KnownResourceStates.Waiting || state == KnownResourceStates.Starting);

    private bool HasFailed(IResource resource) =>
        Services.GetState(resource.Name) is { ExitCode: { } code } snapshot && NodeStates.HasExited(snapshot.State?.Text)
        && code != (FindWait(Services.Model.Resources, resource)?.ExitCode ?? 0);

    private bool IsPending(IResource resource)
    {
        var snapshot = Services.GetState(resource.Name);
        var isRunning = NodeStates.IsRunning(snapshot?.State?.Text);
        var age = Services.Time.GetUtcNow().UtcDateTime - snapshot?.StartTimeStamp?.ToUniversalTime();
        return IsDeclared(resource)
            ? isRunning || IsStarting(resource)
            : isRunning && !resource.HasAnnotationOfType<EndpointAnnotation>()
                && age < (JobName.IsMatch(resource.Name) ? MaxAge.Named : MaxAge.Other);
    }
}
