using k8s;
using k8s.Models;
using RedisTopologies.Hosting.Planning.LocalMachine;
using RedisTopologies.Hosting.Publishing.Kubernetes;

namespace RedisTopologies.Hosting.Publishing.Deployment;

/// <summary>Checks that a Kubernetes cluster can pull, admit and run the runtime image, by running a short-lived pod.</summary>
internal sealed class RuntimeImageCheck(DeploymentContext context, KubernetesTarget target)
{
    private const string State = $".status.containerStatuses[?(@.name==\"{RuntimeObjects.Name}\")].state";

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);

    /// <summary>Runs the pod with a topology's image, pull secrets and security context, and then deletes it.</summary>
    /// <exception cref="DistributedApplicationException">The pod was rejected, failed or didn't finish in time.</exception>
    public async Task RunAsync(TopologyDeployment topology, WorkloadOptions options)
    {
        var pod = new V1Pod { Spec = RuntimeObjects.CreateTrialPod(topology.Groups[0], options) }.Initialize();
        var (name, image) = ($"runtime-check-{Guid.NewGuid():N}", pod.Spec.Containers[0].Image);
        var result = await context.Tools.TryAsync(
            target.Kubectl("run", name, $"--image={image}", $"--overrides={KubernetesJson.Serialize(pod)}")).ConfigureAwait(false);
        if (result.Succeeded)
        {
            result = await WaitAsync(name).ConfigureAwait(false);
            await context.Tools.TryAsync(target.Kubectl("delete", $"pod/{name}", "--wait=false")).ConfigureAwait(false);
        }

        if (!result.Succeeded)
        {
            throw new DistributedApplicationException(
                $"{topology.Topology.Name} wasn't upgraded, and its nodes keep running, because a test pod couldn't run {image} in "
                + $"{target.Description}. Allow that image and the creation of pods, or set "
                + $"Workloads:Defaults:{nameof(WorkloadOptions.RuntimeImage)} to a copy in your registry, and deploy again.\n"
                + context.Tools.FormatOutput(result));
        }
    }

    /// <summary>Waits for the container instead of the pod, which never completes if a service mesh adds a container to it.</summary>
    private async Task<ProcessResult> WaitAsync(string name)
    {
        var start = context.Time.GetTimestamp();
        while (true)
        {
            var result = await context.Tools.TryAsync(
                target.Kubectl("get", $"pod/{name}", $"--output=jsonpath={{{State}.waiting.reason}}{{{State}.terminated.reason}}"))
                .ConfigureAwait(false);
            var reason = result.Output.Trim();
            if (!result.Succeeded || reason == "Completed")
            {
                return result;
            }

            if (reason is not ("" or "ContainerCreating" or "PodInitializing")
                || context.Time.GetElapsedTime(start) >= context.Settings.Timeout)
            {
                // The description ends with the pod's events, which have the cause.
                var description = await context.Tools.TryAsync(target.Kubectl("describe", $"pod/{name}")).ConfigureAwait(false);
                return new(1, description.Output, reason is "" ? $"The pod didn't finish within {context.Settings.Timeout}." : reason);
            }

            await Task.Delay(PollInterval, context.Time, context.CancellationToken).ConfigureAwait(false);
        }
    }
}
