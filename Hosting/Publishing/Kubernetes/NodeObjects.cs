using k8s;
using k8s.Models;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning.Agent;
using RedisTopologies.Hosting.Publishing.Workloads;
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

    /// <summary>The default requests of a node.</summary>
    private const string DefaultCpu = "100m";
    private const string DefaultMemory = "256Mi";

    /// <summary>The names of the volumes that hold a node's data and its scripts.</summary>
    public const string DataVolume = "data";
    public const string ScriptVolume = "topology";

    public static NodeWorkload Create(
        PublishedApplication application, TopologyDeployment topology, NodeGroup group, PublishedSecrets secrets, PublicationLog log)
    {
        PublishedName.ValidateLength(group.Name, MaxNameLength, "a Kubernetes StatefulSet");
        var options = application.Workloads[topology.Topology.Name];
        var sizes = WorkloadSizes.GetFor(group, topology, options);
        var pod = CreatePod(group, options, CreateContainer(topology, group, sizes, secrets));
        var workload = new NodeWorkload(application, topology, group, secrets, CreateStatefulSet(group, pod, sizes));
        AddServices(workload);
        workload.Objects.Add(CreateBudget(group.Name));
        SpreadRules.AddTo(workload);
        RuntimeObjects.AddTo(workload, log);
        AgentObjects.AddTo(workload);
        BackupObjects.AddTo(workload);
        MonitoringObjects.AddTo(workload);
        AllowEviction(workload.StatefulSet.Spec.Template);

        // Add the policy last, because it covers the ports of all containers.
        NetworkPolicyObjects.AddTo(workload, log);
        return workload;
    }

    /// <summary>
    /// Returns the name of a group's ConfigMap. It must differ from the name of the StatefulSet, because kustomize adds the ConfigMap's
    /// hash suffix to every matching name in a Role.
    /// </summary>
    public static string GetConfigMap(NodeGroup group) => $"{group.Name}-scripts";

    private static V1StatefulSet CreateStatefulSet(NodeGroup group, V1PodSpec pod, WorkloadOptions sizes) => new V1StatefulSet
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
            Template = CreatePodTemplate(group.Name, pod),
            VolumeClaimTemplates = [CreateClaim(DataVolume, sizes)],
        },
    }.Initialize();

    private static void AddServices(NodeWorkload workload)
    {
        var group = workload.Group;
        workload.Objects.Add(CreateHeadlessService(group.Name, CreateLabels(group.Name), group));
        // Create a Service for each node, so that apps and other nodes can use the same host names as on the other targets.
        workload.Objects.AddRange(group.Nodes.Select(node =>
            CreateHeadlessService(node, new(StringComparer.Ordinal) { ["statefulset.kubernetes.io/pod-name"] = node }, group)));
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

    private static V1PodSpec CreatePod(NodeGroup group, WorkloadOptions options, V1Container container)
    {
        var pod = CommonObjects.CreatePod(options);
        pod.TerminationGracePeriodSeconds = GracePeriodSeconds;
        pod.Containers.Add(container);
        Restrict(pod, group.User);
        MountEmptyDirectory(pod, container, "tmp", TemporaryDirectory);
        return pod;
    }

    private static V1Container CreateContainer(
        TopologyDeployment topology, NodeGroup group, WorkloadOptions sizes, PublishedSecrets secrets) => new()
    {
        Name = "redis",
        Image = group.Image,
        Command = [.. group.Command()],
        Env =
        [
            CreateFieldVariable(NodeGroup.NameVariable, "metadata.name"),
            CreateFieldVariable("MACHINE", "spec.nodeName"),
            // Kubernetes 1.35 and later copy this label from the machine to the pod. The variable is empty if the label is missing.
            CreateFieldVariable("ZONE", $"metadata.labels['{SpreadRules.ZoneLabel}']"),
            .. topology.Secrets.Select(secret => secrets.CreateVariable(secret.Key, secret.Value)),
        ],
        Ports = [.. group.Ports.All.Select(port => new V1ContainerPort { ContainerPort = port })],
        // The startup and liveness probes check only that the server responds.
        // Loading data or waiting for other nodes must not cause a restart.
        StartupProbe = CreateProbe(group, NodeLauncher.Alive, StartupPeriodSeconds, StartupFailureThreshold),
        LivenessProbe = CreateProbe(group, NodeLauncher.Alive, periodSeconds: 10, failureThreshold: 6),
        ReadinessProbe = CreateProbe(group, NodeLauncher.Ready, periodSeconds: 5, failureThreshold: 3),
        Resources = CreateResources(sizes, DefaultCpu, DefaultMemory),
        SecurityContext = CreateRestrictedContext(),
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
