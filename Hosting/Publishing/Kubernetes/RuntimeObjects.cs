using k8s.Models;
using RedisTopologies.Hosting.Planning.Agent;
using RedisTopologies.Hosting.Publishing.Agent;
using static RedisTopologies.Hosting.Publishing.Kubernetes.CommonObjects;

namespace RedisTopologies.Hosting.Publishing.Kubernetes;

/// <summary>Gives a node's pod the launcher, the agent and the .NET runtime that the agent needs.</summary>
internal static class RuntimeObjects
{
    public const string Name = "runtime";

    /// <summary>
    /// The maximum length of a part of the agent. A client-side <c>kubectl apply</c> copies each object to an annotation, which holds
    /// 256 KiB.
    /// </summary>
    private const int MaxPartLength = 240_000;

    /// <summary>The requests of the pod that tries the image.</summary>
    private const string TrialCpu = "10m";
    private const string TrialMemory = "128Mi";

    public static void AddTo(NodeWorkload workload, PublicationLog log)
    {
        var group = workload.Group;
        workload.Scripts.Add(group.ScriptFile, NodeLauncher.WriteHead(NodePlatform.Kubernetes.Apply(group.Settings)));
        workload.Scripts.Add(NodeRuntime.ScriptFile, NodeRuntime.Script);
        workload.StatefulSet.Spec.Template.Metadata.Labels.Add(NodeLauncher.ProtocolLabel, NodeLauncher.Protocol);
        workload.Pod.Volumes.Add(CreateScriptVolume(workload.Topology, group));
        workload.Server.VolumeMounts.Add(CreateMount());
        var container = new V1Container
        {
            Name = Name,
            Image = RuntimeImage.Choose(workload.Options.RuntimeImage, workload.Topology.Topology, log),
            Command = ["/bin/sh", $"{NodeGroup.ScriptDirectory}/{NodeRuntime.ScriptFile}"],
            // An init container doesn't run at the same time as the server, so this adds nothing to the pod's requests.
            Resources = workload.Server.Resources,
            SecurityContext = CreateRestrictedContext(),
            VolumeMounts = [new() { Name = NodeObjects.ScriptVolume, MountPath = NodeGroup.ScriptDirectory }],
        };
        MountEmptyDirectory(workload.Pod, container, Name, NodeRuntime.Directory);
        workload.Pod.InitContainers = [container];
    }

    /// <summary>Creates a pod that pulls the runtime image as a node does, runs its shell with the same restrictions, and exits.</summary>
    public static V1PodSpec CreateTrialPod(NodeGroup group, WorkloadOptions options)
    {
        var pod = CreatePod(options);
        Restrict(pod, group.User);
        pod.RestartPolicy = "Never";

        // The pod must fit next to the running nodes. It has limits only if they do, as a ResourceQuota may require.
        var sizes = new WorkloadOptions { CpuLimit = options.CpuLimit, MemoryLimit = options.MemoryLimit is null ? null : TrialMemory };
        pod.Containers.Add(new()
        {
            Name = Name,
            Image = options.RuntimeImage ?? NodeRuntime.DefaultImage,
            Command = ["/bin/sh", "-c", "true"],
            Resources = CreateResources(sizes, TrialCpu, TrialMemory),
            SecurityContext = CreateRestrictedContext(),
        });
        return pod;
    }

    public static V1VolumeMount CreateMount() => new() { Name = Name, MountPath = NodeRuntime.Directory, ReadOnlyProperty = true };

    /// <summary>Returns the parts of the agent. Each has a ConfigMap that the topology's groups share, and a file that all share.</summary>
    public static IEnumerable<(string ConfigMap, string File, string Text)> GetParts(TopologyDeployment topology) =>
        NodeLauncher.WriteAgent(NodeLauncher.CountParts(MaxPartLength)).Select((text, index) =>
            ($"{NodeObjects.GetConfigMap(topology.Groups[0])}-{index + 1}", NodeLauncher.GetPartFile("_agent", index), text));

    private static V1Volume CreateScriptVolume(TopologyDeployment topology, NodeGroup group) => new()
    {
        Name = NodeObjects.ScriptVolume,
        Projected = new()
        {
            Sources =
            [
                new() { ConfigMap = new() { Name = NodeObjects.GetConfigMap(group) } },
                .. GetParts(topology).Select((part, index) => new V1VolumeProjection
                {
                    ConfigMap = new()
                    {
                        Name = part.ConfigMap,
                        Items = [new() { Key = part.File, Path = NodeLauncher.GetPartFile(group.ScriptFile, index) }],
                    },
                }),
            ],
        },
    };
}
