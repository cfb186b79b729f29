using k8s;
using k8s.Models;
using RedisTopologies.Hosting.Configuration;
using static RedisTopologies.Hosting.Publishing.Kubernetes.CommonObjects;

namespace RedisTopologies.Hosting.Publishing.Kubernetes;

/// <summary>
/// Creates the Kubernetes objects for a group of nodes: a StatefulSet, headless Services and a PodDisruptionBudget that allows only one
/// node to be evicted at a time.
/// </summary>
internal static class NodeObjects
{
    /// <summary>
    /// The maximum length of a StatefulSet name. Kubernetes appends pod and revision suffixes to the name and stores the result in labels,
    /// which are limited to 63 characters.
    /// </summary>
    private const int MaxNameLength = 52;

    /// <summary>The grace period, in seconds, for a node to fail over, send remaining writes to its replicas and exit.</summary>
    private const int GracePeriodSeconds = 60;

    /// <summary>
    /// The startup probe interval, in seconds. Together with the failure threshold, this gives a server 10 minutes to start.
    /// </summary>
    private const int StartupPeriodSeconds = 2;
    private const int StartupFailureThreshold = 300;

    private const string DataVolume = "data";
    private const string ScriptVolume = "topology";

    public static IEnumerable<IKubernetesObject> Create(TopologyDeployment topology, NodeGroup group, PublishedSecrets secrets)
    {
        PublishedName.ValidateLength(group.Name, MaxNameLength, "a Kubernetes StatefulSet");
        yield return CreateHeadlessService(group.Name, CreateLabels(group.Name), group);
        foreach (var node in group.Nodes)
        {
            // Create a Service for each node, so that apps and other nodes can use the same host names as on the other targets.
            yield return CreateHeadlessService(node, new(StringComparer.Ordinal) { ["statefulset.kubernetes.io/pod-name"] = node }, group);
        }

        if (group.Nodes.Count > 1)
        {
            yield return new V1PodDisruptionBudget
            {
                Metadata = new() { Name = group.Name },
                Spec = new() { MaxUnavailable = 1, Selector = CreateSelector(group.Name) },
            }.Initialize();
        }

        yield return new V1StatefulSet
        {
            Metadata = new() { Name = group.Name, Labels = CreateLabels(group.Name) },
            Spec = new()
            {
                ServiceName = group.Name,
                Replicas = group.Nodes.Count,
                Ordinals = new() { Start = 1 },
                // Start all pods in parallel, because the first pod can't become ready without the others.
                // Updates still replace one pod at a time.
                PodManagementPolicy = "Parallel",
                MinReadySeconds = 5,
                Selector = CreateSelector(group.Name),
                Template = CreatePodTemplate(group.Name, CreatePod(group, CreateContainer(topology, group, secrets))),
                VolumeClaimTemplates = [CreateClaim(DataVolume)],
            },
        }.Initialize();
    }

    /// <summary>
    /// Creates a headless Service. The Service also publishes the addresses of pods that aren't ready, because nodes must find each other
    /// before they can become ready.
    /// </summary>
    private static V1Service CreateHeadlessService(string name, Dictionary<string, string> selector, NodeGroup group) => new V1Service
    {
        Metadata = new() { Name = name },
        Spec = new()
        {
            ClusterIP = "None",
            PublishNotReadyAddresses = true,
            Selector = selector,
            Ports = [.. group.Ports.All.Select((port, index) => new V1ServicePort { Name = index == 0 ? "redis" : "bus", Port = port })],
        },
    }.Initialize();

    private static V1PodSpec CreatePod(NodeGroup group, V1Container container) => new()
    {
        TerminationGracePeriodSeconds = GracePeriodSeconds,
        EnableServiceLinks = false,
        SecurityContext = new()
        {
            RunAsNonRoot = true,
            RunAsUser = group.User,
            RunAsGroup = group.User,
            FsGroup = group.User,
            FsGroupChangePolicy = "OnRootMismatch",
        },
        Affinity = new() { PodAntiAffinity = CreateAntiAffinity(group) },
        Containers = [container],
        Volumes = [new() { Name = ScriptVolume, ConfigMap = new() { Name = group.Name } }],
    };

    /// <summary>Creates a rule that schedules the pods of a group on different hosts when possible.</summary>
    private static V1PodAntiAffinity CreateAntiAffinity(NodeGroup group) => new()
    {
        PreferredDuringSchedulingIgnoredDuringExecution =
        [
            new()
            {
                Weight = 100,
                PodAffinityTerm = new() { TopologyKey = "kubernetes.io/hostname", LabelSelector = CreateSelector(group.Name) },
            },
        ],
    };

    private static V1Container CreateContainer(TopologyDeployment topology, NodeGroup group, PublishedSecrets secrets) => new()
    {
        Name = "redis",
        Image = group.Image,
        Command = [.. group.Command()],
        Env =
        [
            new() { Name = NodeGroup.NameVariable, ValueFrom = new() { FieldRef = new() { FieldPath = "metadata.name" } } },
            .. topology.Secrets.Select(secret => secrets.CreateVariable(secret.Key, secret.Value)),
        ],
        Ports = [.. group.Ports.All.Select(port => new V1ContainerPort { ContainerPort = port })],
        // The startup and liveness probes check only that the server responds.
        // Loading data or waiting for other nodes must not cause a restart.
        StartupProbe = CreateProbe(group, NodeScript.Alive, StartupPeriodSeconds, StartupFailureThreshold),
        LivenessProbe = CreateProbe(group, NodeScript.Alive, periodSeconds: 10, failureThreshold: 6),
        ReadinessProbe = CreateProbe(group, NodeScript.Ready, periodSeconds: 5, failureThreshold: 3),
        Resources = new()
        {
            Requests = new Dictionary<string, ResourceQuantity>(StringComparer.Ordinal)
            {
                ["cpu"] = new("100m"),
                ["memory"] = new("256Mi"),
            },
        },
        SecurityContext = new() { AllowPrivilegeEscalation = false, Capabilities = new() { Drop = ["ALL"] } },
        VolumeMounts =
        [
            new() { Name = DataVolume, MountPath = NodeConfiguration.ContainerDataDirectory },
            new() { Name = ScriptVolume, MountPath = NodeGroup.ScriptDirectory },
        ],
    };

    private static V1Probe CreateProbe(NodeGroup group, string check, int periodSeconds, int failureThreshold) => new()
    {
        Exec = new() { Command = [.. group.Command(check)] },
        PeriodSeconds = periodSeconds,
        TimeoutSeconds = 5,
        FailureThreshold = failureThreshold,
    };
}
