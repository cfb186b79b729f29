using System.Text;
using Microsoft.Extensions.Logging;
using NodeAgent.Core.Settings;
using RedisTopologies.Hosting.Planning.Agent;
using RedisTopologies.Hosting.Planning.LocalMachine;
using RedisTopologies.Hosting.Publishing.Application;
using RedisTopologies.Hosting.Publishing.Deployment.Ownership;
using RedisTopologies.Hosting.Publishing.Kubernetes;

namespace RedisTopologies.Hosting.Publishing.Deployment;

/// <summary>Deploys an application to a Kubernetes context by using kubectl. StatefulSets replace their nodes one at a time.</summary>
/// <param name="context">The deployment context.</param>
/// <param name="cluster">The name of the Kubernetes context, which is passed explicitly to every command.</param>
/// <param name="space">The namespace, or null to use the context's.</param>
internal sealed partial class KubernetesTarget(DeploymentContext context, string cluster, string? space) : DeploymentTarget(context, Name)
{
    public const string Name = "kubernetes";

    public override PublishingTargets Kind => PublishingTargets.Kubernetes;

    public override string Description => $"{(space is null ? string.Empty : $"namespace '{space}' of ")}Kubernetes context '{cluster}'";

    /// <summary>
    /// Returns the configured Kubernetes context, falling back to kubectl's current context, or null if there is neither. The result is
    /// cached so that switching contexts during a deployment has no effect on it.
    /// </summary>
    public static async Task<string?> FindContextAsync(DeploymentContext context)
    {
        if (context.Settings.KubernetesContext is null
            && await context.Tools.TryAsync(["kubectl", "config", "current-context"]).ConfigureAwait(false) is { Succeeded: true } current)
        {
            context.Configuration[DeploymentSettings.ContextKey] = current.Output;
        }

        return context.Settings.KubernetesContext;
    }

    /// <summary>Creates the target for the configured or current Kubernetes context.</summary>
    /// <exception cref="DistributedApplicationException">No context is available, or the namespace is wrong.</exception>
    public static async Task<DeploymentTarget> CreateAsync(DeploymentContext context) => new KubernetesTarget(
        context,
        await FindContextAsync(context).ConfigureAwait(false) ?? throw new DistributedApplicationException(
            "kubectl isn't installed or has no current context. "
            + $"Select one with 'kubectl config use-context NAME', or set {DeploymentSettings.ContextKey}."),
        KubernetesNamespace.Choose(context.Configuration, context.GetDirectory(Name)));

    /// <summary>Returns a kubectl command for the target's context and namespace.</summary>
    public string[] Kubectl(params string[] arguments) =>
        ["kubectl", $"--context={cluster}", .. space is null ? [] : (string[])[$"--namespace={space}"], .. arguments];

    public override IReadOnlyDictionary<string, string> Write(PublishedApplication application, PublicationLog log) =>
        KubernetesWriter.Write(application with { Namespace = space }, log);

    public override IEnumerable<string> GetObjects(PublishedApplication application) => KubernetesOwnership.GetObjects(application);

    public override Task<IReadOnlyList<OwnerRecord>> ReadOwnersAsync(IEnumerable<string> objects) =>
        new KubernetesOwnership(Context, this).ReadAsync(objects);

    public override async Task<IEnumerable<TopologyDeployment>> FindDeployedAsync(PublishedApplication application)
    {
        var sets = await Context.Tools.RunAsync(Kubectl("get", "statefulsets", "--output=name")).ConfigureAwait(false);
        return application.Topologies.Where(topology => sets.Contains($"statefulset.apps/{topology.Groups[0].Name}"));
    }

    public override async Task<string?> ReadNodeSecretAsync(TopologyDeployment topology)
    {
        const string Variable = $".spec.template.spec.containers[*].env[?(@.name==\"{TopologyDeployment.PeerSecretVariable}\")]";
        var key = PublishedApplication.GetVariableName(topology.Topology.Publication!.NodeSecret.Name);
        return await ReadAsync($"statefulset/{topology.Groups[0].Name}", $"{Variable}.valueFrom.secretKeyRef.name").ConfigureAwait(false)
            is [var secret]
            && await ReadAsync($"secret/{secret}", $".data.{key}").ConfigureAwait(false) is [var value]
                ? Encoding.UTF8.GetString(Convert.FromBase64String(value)).TrimEnd('\r', '\n')
                : null;

        Task<string[]> ReadAsync(string name, string path) =>
            Context.Tools.RunAsync(Kubectl("get", name, "--ignore-not-found", $"--output=jsonpath={{{path}}}"));
    }

    public override async Task<bool> HasParameterAsync(PublishedService app, ParameterResource parameter)
    {
        var workload = $"{(app.IsJob ? "job" : "deployment")}/{app.HostName}";
        var keys = await Context.Tools.RunAsync(Kubectl("get", workload, "--ignore-not-found", "--output=jsonpath={..secretKeyRef.key}"))
            .ConfigureAwait(false);
        return keys.SelectMany(line => line.Split(' ')).Contains(PublishedApplication.GetVariableName(parameter.Name));
    }

    public override async Task DeployAsync(PublishedApplication application)
    {
        await DeleteJobsAsync(application).ConfigureAwait(false);
        await StopOutdatedAsync(application).ConfigureAwait(false);
        await Context.ReportAsync(
            $"Applying {Folder} to {Description}",
            () => Context.Tools.RunAsync(Kubectl("apply", "--kustomize", Folder), Context.Settings.Timeout)).ConfigureAwait(false);

        // Wait for all workloads concurrently, because Kubernetes deletes a job soon after it completes.
        await Task.WhenAll(
        [
            .. application.Topologies.Select(WaitAsync),
            .. application.Services.Select(app => app.IsJob
                ? WaitAsync(app.HostName, "wait", "--for=condition=complete", $"job/{app.HostName}")
                : WaitAsync(app.HostName, "rollout", "status", $"deployment/{app.HostName}")),
        ]).ConfigureAwait(false);
        await PruneScriptsAsync(application).ConfigureAwait(false);
    }

    public override async Task<IReadOnlyList<string>> FindRemovableAsync()
    {
        var objects = await Context.Tools.RunAsync(Kubectl("get", "--kustomize", Folder, "--ignore-not-found", "--output=name"))
            .ConfigureAwait(false);
        return [.. objects.Where(name => !name.StartsWith("persistentvolumeclaim/", StringComparison.Ordinal))];
    }

    /// <summary>Deletes the specified objects. Foreground deletion makes kubectl wait until their pods are gone too.</summary>
    public override Task RemoveAsync(IReadOnlyList<string> names) =>
        Context.Tools.RunAsync(Kubectl(["delete", "--ignore-not-found", "--cascade=foreground", .. names]), Context.Settings.Timeout);

    /// <summary>
    /// Deletes the Jobs that remain from the previous deployment. A Job's pod template is immutable, so applying a change would fail, and
    /// an unchanged Job wouldn't run again.
    /// </summary>
    private async Task DeleteJobsAsync(PublishedApplication application)
    {
        string[] jobs = [.. application.Services.Where(app => app.IsJob).Select(app => $"job/{app.HostName}")];
        if (jobs.Length > 0 && await Context.Tools.RunAsync(Kubectl(["get", "--ignore-not-found", "--output=name", .. jobs]))
            .ConfigureAwait(false) is [_, ..] existing)
        {
            await Context.ReportAsync($"Deleting {string.Join(", ", existing)}", () => RemoveAsync(existing)).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Stops each topology that has outdated nodes, and waits until they have exited. Applying the manifests starts the topology again.
    /// </summary>
    private async Task StopOutdatedAsync(PublishedApplication application)
    {
        var (sets, pods) = (new List<string>(), new List<string>());
        foreach (var topology in application.Topologies)
        {
            var groups = string.Join(',', topology.Groups.Select(group => group.Name));
            var selector = $"--selector={CommonObjects.NameLabel} in ({groups}),statefulset.kubernetes.io/pod-name,"
                + $"{NodeLauncher.ProtocolLabel}!={NodeLauncher.Protocol}";
            var outdated = await Context.Tools.RunAsync(Kubectl("get", "pods", selector, "--output=name")).ConfigureAwait(false);
            if (ProtocolUpgrade.RequiresRestart(Context, topology, [.. outdated.Select(pod => pod.Split('/')[^1])]))
            {
                sets.AddRange(topology.Groups.Select(group => $"statefulset/{group.Name}"));
                pods.AddRange(outdated);
            }

            // Outdated nodes haven't used the runtime image. Only a Raft group stays available if its first new pod can't start.
            if (outdated.Length > 0 && topology.Groups[0].Settings.Kind != NodeKind.Raft)
            {
                var name = topology.Topology.Name;
                await Context.ReportAsync(
                    $"Checking the runtime image of {name}",
                    () => new RuntimeImageCheck(Context, this).RunAsync(topology, application.Workloads[name])).ConfigureAwait(false);
            }
        }

        if (pods.Count > 0)
        {
            await Context.ReportAsync($"Stopping {string.Join(", ", sets)}", async () =>
            {
                // Check first that the cluster accepts the manifests, because nothing else would start the nodes again.
                await Context.Tools.RunAsync(Kubectl("apply", "--kustomize", Folder, "--dry-run=server"), Context.Settings.Timeout)
                    .ConfigureAwait(false);
                await Context.Tools.RunAsync(Kubectl(["scale", "--replicas=0", .. sets])).ConfigureAwait(false);
                await RemoveAsync(pods).ConfigureAwait(false);
            }).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Deletes the ConfigMaps of earlier deployments, which no pod uses after a rollout. A failure is ignored, because they are harmless.
    /// </summary>
    private async Task PruneScriptsAsync(PublishedApplication application)
    {
        if (application.Topologies.SelectMany(topology => topology.Groups).Select(group => group.Name).ToArray() is [_, ..] groups)
        {
            var selector = $"--selector={KubernetesWriter.ScriptsLabel} in ({string.Join(',', groups)})";
            await Context.Tools.TryAsync(
                Kubectl("apply", "--kustomize", Folder, "--prune", "--prune-allowlist=core/v1/ConfigMap", selector)).ConfigureAwait(false);
        }
    }

    private async Task WaitAsync(TopologyDeployment topology)
    {
        await Task.WhenAll(topology.Groups.Select(group => WaitAsync(group.Name, "rollout", "status", $"statefulset/{group.Name}")))
            .ConfigureAwait(false);
        await ResizeProgress.WaitAsync(Context, topology, CheckSizeAsync).ConfigureAwait(false);
    }

    /// <summary>Runs the check for a completed resize. If the user isn't allowed to, the nodes finish the resize unobserved.</summary>
    private async Task<ProcessResult> CheckSizeAsync(string node, IReadOnlyList<string> command)
    {
        var result = await Context.Tools.TryAsync(Kubectl(["exec", node, "--container=redis", "--", .. command])).ConfigureAwait(false);
        if (result.Succeeded || !result.Error.Contains("forbidden", StringComparison.OrdinalIgnoreCase))
        {
            return result;
        }

        LogExecForbidden(Context.Logger, node);
        return result with { ExitCode = 0 };
    }

    [LoggerMessage(112, LogLevel.Warning, "The deployment doesn't wait for a resize, because you aren't allowed to run commands in {Pod}. "
        + "The pod's log shows the progress. To wait, get the permission to create pods/exec.")]
    private static partial void LogExecForbidden(ILogger logger, string pod);

    private Task WaitAsync(string workload, params string[] wait) => Context.ReportAsync($"Waiting for {workload}", async () =>
    {
        // Allow extra time so that kubectl can report its own timeout before it's killed.
        var timeout = Context.Settings.Timeout;
        var result = await Context.Tools.TryAsync(
            Kubectl([.. wait, $"--timeout={(long)Math.Ceiling(timeout.TotalSeconds)}s"]), timeout + DeploymentTools.QueryTimeout)
            .ConfigureAwait(false);
        if (!result.Succeeded)
        {
            var pods = await Context.Tools.TryAsync(Kubectl("get", "pods", $"--selector=app.kubernetes.io/name={workload}"))
                .ConfigureAwait(false);
            throw new DistributedApplicationException(
                $"{workload} didn't become healthy in {Description}. Check its pods with 'kubectl describe' and 'kubectl logs', "
                + $"or increase {DeploymentSettings.TimeoutKey} ({timeout}), and deploy again.\n"
                + $"{Context.Tools.FormatOutput(result with { Output = string.Empty })}\n{Context.Tools.FormatOutput(pods)}");
        }
    });
}
