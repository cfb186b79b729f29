using k8s;
using k8s.Models;
using RedisTopologies.Hosting.Planning.Agent;
using static RedisTopologies.Hosting.Publishing.Kubernetes.CommonObjects;

namespace RedisTopologies.Hosting.Publishing.Kubernetes;

/// <summary>
/// Adds the agent's sidecar to the pods of a resizable topology. The sidecar tells its node the size of the StatefulSets, and points the
/// primary Service at the current primary. It is the only container that has an API token.
/// </summary>
internal static class AgentObjects
{
    /// <summary>The memory request of the sidecar, which covers an idle .NET process.</summary>
    private const string Memory = "48Mi";

    /// <summary>
    /// The default grace period, in seconds. A pod that is removed by a resize keeps serving until its data has moved. In all other cases,
    /// the node exits within about a minute.
    /// </summary>
    private const int DefaultGracePeriodSeconds = 60 * 60;

    /// <summary>The time, in seconds, that a node has to exit after a failed liveness or startup probe.</summary>
    private const int ProbeGracePeriodSeconds = 60;

    /// <summary>
    /// The lifetime of an API token, as a multiple of the grace period. The kubelet renews a token after 80% of its lifetime, but not while
    /// the pod is terminating, so the remaining 20% must outlast the grace period.
    /// </summary>
    private const int TokenLifetimeFactor = 6;

    private const string Name = "agent";
    private const string SharedDirectory = "/agent";
    private const string AccountVolume = "agent-account";
    private const string AccountDirectory = "/var/run/secrets/agent";
    private const string ReplicasAnnotation = "redis-topologies/replicas-per-shard";

    public static void AddTo(NodeWorkload workload)
    {
        var topology = workload.Topology;
        if (topology.Shape is not { } shape)
        {
            return;
        }

        var account = $"{topology.Groups[0].Name}-{Name}";
        var isServer = workload.Group == topology.Groups[0];
        if (isServer)
        {
            workload.Objects.AddRange(CreateAccount(account, topology));
            workload.Objects.AddRange(topology.PrimaryService is { } service ? [CreatePrimaryService(service, workload.Group)] : []);
            // Annotate the StatefulSet instead of its pods, so that a change doesn't restart them.
            (workload.StatefulSet.Metadata.Annotations ??= new Dictionary<string, string>(StringComparer.Ordinal))
                .Add(ReplicasAnnotation, $"{shape.ReplicasPerShard}");
        }

        var gracePeriod = workload.Options.GracePeriodSeconds ?? DefaultGracePeriodSeconds;
        workload.Pod.ServiceAccountName = account;
        workload.Pod.TerminationGracePeriodSeconds = gracePeriod;
        workload.Pod.Volumes.Add(CreateAccountVolume(Math.Max(gracePeriod, DefaultGracePeriodSeconds) * TokenLifetimeFactor));
        workload.Server.StartupProbe.TerminationGracePeriodSeconds = ProbeGracePeriodSeconds;
        workload.Server.LivenessProbe.TerminationGracePeriodSeconds = ProbeGracePeriodSeconds;
        workload.Server.Env.Add(CreateDirectoryVariable());
        MountEmptyDirectory(workload.Pod, workload.Server, Name, SharedDirectory);
        var sidecar = CreateContainer(workload, isServer ? topology.PrimaryService : null);
        MountEmptyDirectory(workload.Pod, sidecar, $"{Name}-tmp", TemporaryDirectory);
        workload.AddSidecar(sidecar, memory: Memory);
    }

    private static V1EnvVar CreateDirectoryVariable() => new() { Name = "AGENT_DIRECTORY", Value = SharedDirectory };

    private static V1Container CreateContainer(NodeWorkload workload, string? primaryService) => new()
    {
        Name = Name,
        Image = workload.Options.AgentImage ?? workload.Group.Image,
        Command = [.. workload.Group.Command(NodeLauncher.Sidecar)],
        Env =
        [
            CreateFieldVariable(NodeGroup.NameVariable, "metadata.name"),
            CreateDirectoryVariable(),
            new() { Name = "SERVER_GROUP", Value = workload.Topology.Groups[0].Name },
            .. workload.Topology.Groups.Skip(1).Select(sentinels => new V1EnvVar { Name = "SENTINEL_GROUP", Value = sentinels.Name }),
            .. primaryService is null ? [] : (V1EnvVar[])[new() { Name = "PRIMARY_SERVICE", Value = primaryService }],
        ],
        VolumeMounts =
        [
            new() { Name = Name, MountPath = SharedDirectory },
            new() { Name = NodeObjects.ScriptVolume, MountPath = NodeGroup.ScriptDirectory },
            RuntimeObjects.CreateMount(),
            new() { Name = AccountVolume, MountPath = AccountDirectory, ReadOnlyProperty = true },
        ],
    };

    private static V1Volume CreateAccountVolume(int tokenLifetimeSeconds) => new()
    {
        Name = AccountVolume,
        Projected = new()
        {
            Sources =
            [
                new() { ServiceAccountToken = new() { Path = "token", ExpirationSeconds = tokenLifetimeSeconds } },
                new() { ConfigMap = new() { Name = "kube-root-ca.crt", Items = [new() { Key = "ca.crt", Path = "ca.crt" }] } },
                new()
                {
                    DownwardAPI = new() { Items = [new() { Path = "namespace", FieldRef = new() { FieldPath = "metadata.namespace" } }] },
                },
            ],
        },
    };

    /// <summary>Creates a service account that can only read the topology's StatefulSets and patch its primary Service.</summary>
    private static IEnumerable<IKubernetesObject> CreateAccount(string name, TopologyDeployment topology)
    {
        List<V1PolicyRule> rules = [CreateRule("get", "apps", "statefulsets", [.. topology.Groups.Select(group => group.Name)])];
        if (topology.PrimaryService is { } service)
        {
            rules.Add(CreateRule("patch", string.Empty, "services", [service]));
        }

        yield return new V1ServiceAccount { Metadata = new() { Name = name }, AutomountServiceAccountToken = false }.Initialize();
        yield return new V1Role { Metadata = new() { Name = name }, Rules = rules }.Initialize();
        yield return new V1RoleBinding
        {
            Metadata = new() { Name = name },
            RoleRef = new() { ApiGroup = V1Role.KubeGroup, Kind = V1Role.KubeKind, Name = name },
            Subjects = [new() { Kind = V1ServiceAccount.KubeKind, Name = name }],
        }.Initialize();
    }

    private static V1PolicyRule CreateRule(string verb, string apiGroup, string resource, string[] names) =>
        new() { Verbs = [verb], ApiGroups = [apiGroup], Resources = [resource], ResourceNames = names };

    /// <summary>
    /// Creates the Service that leads to the primary. The sidecar sets its selector. The manifest has none, so that <c>kubectl apply</c>
    /// leaves it alone, and so that the Service leads nowhere until a primary is known.
    /// </summary>
    private static V1Service CreatePrimaryService(string name, NodeGroup group) => new V1Service
    {
        Metadata = new() { Name = name },
        Spec = new() { Ports = [new() { Name = "redis", Port = group.Ports.Port }] },
    }.Initialize();
}
