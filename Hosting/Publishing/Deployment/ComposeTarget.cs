using Microsoft.Extensions.Logging;
using NodeAgent.Core.Settings;
using RedisTopologies.Hosting.Publishing.Application;
using RedisTopologies.Hosting.Publishing.Compose;
using RedisTopologies.Hosting.Publishing.Deployment.Ownership;
using RedisTopologies.Hosting.Publishing.Variables;

namespace RedisTopologies.Hosting.Publishing.Deployment;

/// <summary>Deploys to Docker Compose, replacing at most one healthy node of each topology at a time.</summary>
internal sealed partial class ComposeTarget(DeploymentContext context, ComposeProject project) : DeploymentTarget(context, Name)
{
    public const string Name = "compose";

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The time that apps must run without restarting before the deployment succeeds. An app that crashes at startup briefly appears to be
    /// running.
    /// </summary>
    private static readonly TimeSpan AppStableTime = TimeSpan.FromSeconds(5);

    /// <summary>The project's containers as they were before the deployment changed anything.</summary>
    private IReadOnlyList<ComposeContainer> _initialContainers = [];

    public override PublishingTargets Kind => PublishingTargets.Compose;

    public override string Description => $"Docker Compose project '{project.Name}'";

    public string ProjectName => project.Name;

    /// <summary>Creates the target by locating Docker Compose and determining the project name.</summary>
    /// <exception cref="DistributedApplicationException">Docker Compose isn't installed.</exception>
    public static async Task<DeploymentTarget> CreateAsync(DeploymentContext context)
    {
        var commands = context.Tools.Engine.ComposeCommands;
        foreach (var command in commands)
        {
            if (await context.Tools.TryAsync([.. command, "version"]).ConfigureAwait(false) is { Succeeded: true } version)
            {
                // podman-compose doesn't set the labels that identify service containers, and doesn't recreate a single changed service.
                if (version.Output.Contains("podman-compose version", StringComparison.Ordinal))
                {
                    throw new DistributedApplicationException(
                        $"'{string.Join(' ', command)}' runs podman-compose, which can't update nodes one at a time. Install Docker "
                        + "Compose, which Podman prefers unless PODMAN_COMPOSE_PROVIDER or containers.conf selects another provider.");
                }

                var folder = context.GetDirectory(Name);
                var name = FindVariable(folder, ComposeWriter.ProjectVariable) ?? context.Names.Application;
                return new ComposeTarget(context, new ComposeProject(context.Tools, command, name.ToLowerInvariant(), folder));
            }
        }

        throw new DistributedApplicationException(
            $"Couldn't run {string.Join(" or ", commands.Select(command => $"'{string.Join(' ', command)}'"))}. Install Docker Compose.");
    }

    public override IReadOnlyDictionary<string, string> Write(PublishedApplication application, PublicationLog log) =>
        ComposeWriter.Write(application with { Name = project.Name }, log);

    public override IEnumerable<string> GetObjects(PublishedApplication application) =>
        application.Topologies.SelectMany(topology => topology.Nodes).Concat(application.Services.Select(service => service.HostName));

    /// <summary>Returns the project's record, which covers all of its services and volumes.</summary>
    public override async Task<IReadOnlyList<OwnerRecord>> ReadOwnersAsync(IEnumerable<string> objects) =>
        [await new ComposeOwnership(Context, project.Name).ReadAsync(Folder).ConfigureAwait(false)];

    public override async Task<IEnumerable<TopologyDeployment>> FindDeployedAsync(PublishedApplication application)
    {
        var containers = await project.ListAsync().ConfigureAwait(false);
        return application.Topologies.Where(topology => containers.Any(container => topology.Nodes.Contains(container.Service)));
    }

    public override Task<string?> ReadNodeSecretAsync(TopologyDeployment topology) => project.ReadNodeSecretAsync(topology);

    /// <summary>Checks the names of the variables. A parameter in an argument has no name, so the app is assumed to have it.</summary>
    public override async Task<bool> HasParameterAsync(PublishedService app, ParameterResource parameter)
    {
        if ((await project.ListAsync().ConfigureAwait(false)).FirstOrDefault(one => one.Service == app.HostName) is not { } container)
        {
            return false;
        }

        var variables = await project.ListVariablesAsync(container).ConfigureAwait(false);
        return app.Environment.Where(variable => variables.Contains(variable.Key)).Select(variable => variable.Value).Concat(app.Arguments)
            .Any(value => value.Parameters.Contains(parameter));
    }

    public override async Task DeployAsync(PublishedApplication application)
    {
        var containers = _initialContainers = await project.ListAsync().ConfigureAwait(false);
        var nodes = application.Topologies.SelectMany(topology => topology.Nodes).ToArray();
        var apps = application.Services.Select(service => service.HostName).ToArray();
        var healthy = containers.Where(container => container.IsHealthy).Select(container => container.Service).ToHashSet();
        healthy.ExceptWith(await PrepareNodesAsync(application, containers).ConfigureAwait(false));

        // New nodes can't join until the first server announces the new size, so update that server together with them.
        foreach (var topology in application.Topologies.Where(one => !one.Nodes.All(healthy.Contains)))
        {
            var first = topology.Groups[0].Nodes[0];
            if (healthy.Contains(first) && await HasOldShapeAsync(topology).ConfigureAwait(false))
            {
                healthy.Remove(first);
            }
        }

        var (beforeApps, afterApps) = await FindDeferredNodesAsync(application, [.. containers.Where(one => healthy.Contains(one.Service))])
            .ConfigureAwait(false);

        // Start all missing and unhealthy nodes together, because a topology can't form until all its nodes are up.
        await UpdateNodesAsync("Starting", [.. nodes.Where(node => !healthy.Contains(node))], nodes).ConfigureAwait(false);
        healthy.ExceptWith([.. beforeApps, .. afterApps]);
        foreach (var batch in application.Topologies.SelectMany(topology => topology.Nodes.Where(healthy.Contains).Index())
            .GroupBy(node => node.Index, node => node.Item))
        {
            await UpdateNodesAsync("Updating", [.. batch], nodes).ConfigureAwait(false);
        }

        foreach (var topology in application.Topologies)
        {
            await ResizeProgress.WaitAsync(Context, topology, project.ExecuteAsync).ConfigureAwait(false);
        }

        await UpdateNodesAsync("Updating", beforeApps, nodes).ConfigureAwait(false);
        if (apps.Length > 0)
        {
            await Context.ReportAsync($"Starting {string.Join(", ", apps)}", async () =>
            {
                await project.RunAsync(Context.Settings.Timeout, ["up", "--detach", .. apps]).ConfigureAwait(false);
                var jobs = application.Services.Where(service => service.IsJob).Select(service => service.HostName).ToArray();
                var running = application.Services.Where(service => service.Replicas > 0).Select(service => service.HostName);
                await WaitAsync([.. nodes, .. running], jobs, AppStableTime).ConfigureAwait(false);
            }).ConfigureAwait(false);
        }

        await UpdateNodesAsync("Updating", afterApps, nodes).ConfigureAwait(false);
        string[] services = [.. nodes, .. apps, .. nodes.Length == 0 ? [] : (string[])[ComposeRuntime.Name]];
        var orphans = containers.Where(container => !services.Contains(container.Service))
            .ToLookup(container => application.Topologies.Any(topology => IsRemovedNode(container, topology)));
        if (orphans[true].ToArray() is [_, ..] removed)
        {
            await Context.ReportAsync(
                $"Removing {string.Join(", ", removed.Select(container => container.Service))}",
                () => project.RemoveAsync(removed, Context.Settings.Timeout)).ConfigureAwait(false);
        }

        WarnAboutOrphans(orphans[false].Select(container => container.Service).Distinct(StringComparer.Ordinal));
    }

    public override async Task<IReadOnlyList<string>> FindRemovableAsync() =>
        [.. (await project.ListAsync().ConfigureAwait(false)).Select(container => container.Service).Distinct(StringComparer.Ordinal)];

    public override async Task RemoveAsync(IReadOnlyList<string> names)
    {
        await project.RunAsync(Context.Settings.Timeout, "down").ConfigureAwait(false);
        WarnAboutOrphans(await FindRemovableAsync().ConfigureAwait(false));
    }

    /// <summary>Returns the value that Compose would use. An environment variable takes precedence over the .env file.</summary>
    private static string? FindVariable(string folder, string variable)
    {
        var path = Path.Combine(folder, ComposeWriter.EnvFile);
        return Environment.GetEnvironmentVariable(variable) is { Length: > 0 } value ? value
            : File.Exists(path) ? new VariableFile(File.ReadAllText(path), hasQuotes: true).GetValue(variable)
            : null;
    }

    /// <summary>
    /// Chooses the nodes to update just before and after the apps. A topology accepts both passwords while some of its nodes have the new
    /// one, and revokes the old one soon after all have it. A Raft node accepts only one password, so no order helps.
    /// </summary>
    private async Task<(string[] BeforeApps, string[] AfterApps)> FindDeferredNodesAsync(
        PublishedApplication application, ComposeContainer[] healthy)
    {
        var (before, after) = (new List<string>(), new List<string>());
        foreach (var topology in application.Topologies.Where(one => one.Groups[0].Settings.Kind != NodeKind.Raft))
        {
            if (topology.Topology.PasswordParameter is not { } parameter
                || FindVariable(Folder, PublishedApplication.GetVariableName(parameter.Name)) is not { } password)
            {
                continue;
            }

            var old = await project.FindOtherPasswordsAsync(healthy.Where(one => topology.Nodes.Contains(one.Service)), password)
                .ConfigureAwait(false);
            if (topology.Nodes.Count == 1)
            {
                before.AddRange(old);
            }
            else
            {
                // A group's first node can't wait, because it announces the size or Compose updates it as a dependency of the apps.
                after.AddRange(topology.Groups.SelectMany(group => group.Nodes.Skip(1)).Where(old.Contains).TakeLast(1));
            }
        }

        return ([.. before], [.. after]);
    }

    /// <summary>
    /// Starts or updates the runtime service. Then stops each topology that has outdated nodes, and returns the nodes of those topologies.
    /// </summary>
    private async Task<IEnumerable<string>> PrepareNodesAsync(PublishedApplication application, IReadOnlyList<ComposeContainer> containers)
    {
        ComposeContainer[] FindActive(TopologyDeployment topology) =>
            [.. containers.Where(one => one.IsActive && (topology.Nodes.Contains(one.Service) || IsRemovedNode(one, topology)))];
        var outdated = application.Topologies.Where(topology => ProtocolUpgrade.RequiresRestart(
            Context, topology, [.. FindActive(topology).Where(one => !one.HasCurrentProtocol).Select(one => one.Service)])).ToArray();
        string[] runtime = application.Topologies.Count == 0 ? [] : [ComposeRuntime.Name];
        await UpdateNodesAsync("Starting", runtime, runtime).ConfigureAwait(false);
        if (outdated.SelectMany(FindActive).ToArray() is [_, ..] active)
        {
            await Context.ReportAsync(
                $"Stopping {string.Join(", ", active.Select(container => container.Service))}",
                () => project.StopAsync(active, Context.Settings.Timeout)).ConfigureAwait(false);
        }

        return outdated.SelectMany(topology => topology.Nodes);
    }

    /// <summary>Determines whether the first server of a topology is running with other counts than the published ones.</summary>
    private async Task<bool> HasOldShapeAsync(TopologyDeployment topology) => topology.Shape is { } shape
        && (await project.ExecuteAsync(topology.Groups[0].Nodes[0], ["printenv", PublishedShape.Variable]).ConfigureAwait(false))
            .Output.Trim() != $"{shape}";

    /// <summary>Determines whether an orphaned container is a node that a resize has removed from a topology.</summary>
    private static bool IsRemovedNode(ComposeContainer orphan, TopologyDeployment topology) => topology.Shape is not null
        && topology.Groups.Any(group => orphan.Service.StartsWith($"{group.Name}-", StringComparison.Ordinal)
            && orphan.Service[(group.Name.Length + 1)..].All(char.IsAsciiDigit));

    /// <summary>
    /// Starts or updates a batch of nodes and waits until all nodes are healthy. Compose recreates only the nodes that have changed, and a
    /// master fails over before its old container exits.
    /// </summary>
    private Task UpdateNodesAsync(string verb, string[] batch, string[] allNodes) => batch.Length == 0
        ? Task.CompletedTask
        : Context.ReportAsync($"{verb} {string.Join(", ", batch)}", async () =>
        {
            await project.RunAsync(Context.Settings.Timeout, ["up", "--detach", "--no-deps", .. batch]).ConfigureAwait(false);
            await WaitAsync(allNodes, jobs: [], stableTime: TimeSpan.Zero).ConfigureAwait(false);
        });

    /// <summary>
    /// Waits until all jobs have completed and the other services have been healthy, without restarting, for <paramref name="stableTime"/>.
    /// </summary>
    private async Task WaitAsync(string[] services, string[] jobs, TimeSpan stableTime)
    {
        var time = Context.Time;
        var start = time.GetTimestamp();
        var lastChange = start;
        ComposeContainer[] previous = [];
        while (true)
        {
            var containers = (await project.ListAsync().ConfigureAwait(false)).Where(one => services.Contains(one.Service)).ToArray();
            var pending = containers.Where(one => jobs.Contains(one.Service) ? !one.HasCompleted : !one.IsHealthy).ToArray();
            lastChange = containers.SequenceEqual(previous) ? lastChange : time.GetTimestamp();
            if (services.Except(containers.Select(one => one.Service), StringComparer.Ordinal).FirstOrDefault() is { } missing)
            {
                throw new DistributedApplicationException($"{missing} has no container in {Description}. Deploy again.");
            }

            if (pending.Length == 0 && time.GetElapsedTime(lastChange) >= stableTime)
            {
                return;
            }

            // Ignore crashes from before this deployment. Their cause may be fixed, but Docker can wait a minute before the next restart.
            if (Array.Find(pending, one => one.IsCrashLooping && !_initialContainers.Contains(one)) is { } crashing)
            {
                throw await CreateFailureAsync($"{crashing.Service} keeps exiting. Fix the cause and deploy again.", crashing)
                    .ConfigureAwait(false);
            }

            // If all containers are healthy, the ones that changed since the last poll have just restarted.
            var unstable = pending.Length > 0 ? pending : [.. containers.Except(previous)];
            if (unstable.Length > 0 && time.GetElapsedTime(start) >= Context.Settings.Timeout)
            {
                throw await CreateFailureAsync(
                    $"{string.Join(", ", unstable.Select(one => one.Service).Order(StringComparer.Ordinal))} didn't become healthy within "
                    + $"{Context.Settings.Timeout}. Fix the cause, or increase {DeploymentSettings.TimeoutKey}, and deploy again.",
                    unstable[0]).ConfigureAwait(false);
            }

            previous = containers;
            await Task.Delay(PollInterval, time, Context.CancellationToken).ConfigureAwait(false);
        }
    }

    private async Task<DistributedApplicationException> CreateFailureAsync(string message, ComposeContainer container) =>
        new($"{message} The log of {container.Service} ends with:\n{await project.ReadLogAsync(container).ConfigureAwait(false)}");

    /// <summary>
    /// Logs a warning about orphaned containers. They aren't removed because they may hold data or belong to another application with the
    /// same name.
    /// </summary>
    private void WarnAboutOrphans(IEnumerable<string> services)
    {
        if (string.Join(", ", services) is { Length: > 0 } names)
        {
            LogLeftovers(Context.Logger, names, Folder);
        }
    }

    [LoggerMessage(110, LogLevel.Warning, "The project still has containers that aren't part of the application: {Services}. "
        + "To remove them, run Docker Compose with --remove-orphans in {Folder}.")]
    private static partial void LogLeftovers(ILogger logger, string services, string folder);
}
