using k8s;
using k8s.Models;
using RedisTopologies.Hosting.Model;
using RedisTopologies.Hosting.Publishing.Workloads;

namespace RedisTopologies.Hosting.Publishing.Kubernetes;

/// <summary>Creates the parts of Kubernetes objects that nodes and apps have in common.</summary>
internal static class CommonObjects
{
    /// <summary>The label that holds the name of a workload.</summary>
    public const string NameLabel = "app.kubernetes.io/name";

    /// <summary>The writable directory of a container whose root file system is read-only.</summary>
    public const string TemporaryDirectory = "/tmp";

    /// <summary>The default size of each persistent volume. Most storage classes allow a claim to be expanded later.</summary>
    private const string VolumeSize = "8Gi";

    /// <summary>Creates the labels that identify the pods of a workload.</summary>
    public static Dictionary<string, string> CreateLabels(string workload) => new(StringComparer.Ordinal) { [NameLabel] = workload };

    /// <summary>Creates a label selector that matches the pods of a workload.</summary>
    public static V1LabelSelector CreateSelector(string workload) => new() { MatchLabels = CreateLabels(workload) };

    /// <summary>Creates the pod template of a workload.</summary>
    public static V1PodTemplateSpec CreatePodTemplate(string workload, V1PodSpec pod) =>
        new() { Metadata = new() { Labels = CreateLabels(workload) }, Spec = pod };

    /// <summary>Creates a pod without containers that has the tolerations, node selector and pull secrets of a workload.</summary>
    public static V1PodSpec CreatePod(WorkloadOptions options) => new()
    {
        EnableServiceLinks = false,
        Containers = [],
        Volumes = [],
        ImagePullSecrets = [.. options.ImagePullSecrets.Select(name => new V1LocalObjectReference { Name = name })],
        NodeSelector = options.NodeSelector.Count == 0 ? null : options.NodeSelector,
        Tolerations =
        [
            .. options.Tolerations.Select(Toleration.Parse).Select(taint => new V1Toleration
            {
                Key = taint.Key,
                OperatorProperty = taint.Value is null ? "Exists" : "Equal",
                Value = taint.Value,
                Effect = taint.Effect,
            }),
        ],
    };

    /// <summary>Applies the pod-level settings of the "restricted" Pod Security Standard, and removes the service account token.</summary>
    public static void Restrict(V1PodSpec pod, int user)
    {
        pod.AutomountServiceAccountToken = false;
        pod.SecurityContext = new()
        {
            RunAsNonRoot = true,
            RunAsUser = user,
            RunAsGroup = user,
            FsGroup = user,
            FsGroupChangePolicy = "OnRootMismatch",
            SeccompProfile = new() { Type = "RuntimeDefault" },
        };
    }

    /// <summary>Creates the container settings of the "restricted" Pod Security Standard, with a read-only root file system.</summary>
    public static V1SecurityContext CreateRestrictedContext() =>
        new() { AllowPrivilegeEscalation = false, Capabilities = new() { Drop = ["ALL"] }, ReadOnlyRootFilesystem = true };

    /// <summary>Tells the Cluster Autoscaler that the pod's empty volumes hold nothing that prevents an eviction.</summary>
    public static void AllowEviction(V1PodTemplateSpec template)
    {
        if (template.Spec.Volumes.Where(volume => volume.EmptyDir is not null).Select(volume => volume.Name).ToArray() is [_, ..] names)
        {
            (template.Metadata.Annotations ??= new Dictionary<string, string>(StringComparer.Ordinal))
                .Add("cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes", string.Join(',', names));
        }
    }

    /// <summary>Mounts a new, empty volume in a container.</summary>
    public static void MountEmptyDirectory(V1PodSpec pod, V1Container container, string volume, string path)
    {
        pod.Volumes.Add(new() { Name = volume, EmptyDir = new() });
        container.VolumeMounts.Add(new() { Name = volume, MountPath = path });
    }

    /// <summary>Creates the requests and limits of a container, or returns null if it has none.</summary>
    /// <param name="options">The configured requests and limits.</param>
    /// <param name="cpu">The default CPU request, or null for none. It is lowered to the limit if necessary.</param>
    /// <param name="memory">The memory request if neither a request nor a limit is configured, or null for none.</param>
    public static V1ResourceRequirements? CreateResources(WorkloadOptions options, string? cpu, string? memory)
    {
        var defaultCpu = Quantity.ParseCores(options.CpuLimit) < Quantity.ParseCores(cpu) ? options.CpuLimit : cpu;
        var requests = CreateQuantities(options.CpuRequest ?? defaultCpu, options.MemoryRequest ?? options.MemoryLimit ?? memory);
        var limits = CreateQuantities(options.CpuLimit, options.MemoryLimit);
        return (requests ?? limits) is null ? null : new() { Requests = requests, Limits = limits };
    }

    /// <summary>Creates a persistent volume claim.</summary>
    public static V1PersistentVolumeClaim CreateClaim(string name, WorkloadOptions options, string accessMode = "ReadWriteOnce") => new()
    {
        Metadata = new() { Name = name },
        Spec = new()
        {
            AccessModes = [accessMode],
            StorageClassName = options.StorageClass,
            Resources = new()
            {
                Requests = new Dictionary<string, ResourceQuantity>(StringComparer.Ordinal)
                {
                    ["storage"] = new(options.StorageSize ?? VolumeSize),
                },
            },
        },
    };

    /// <summary>Creates a PodDisruptionBudget that allows only one pod of a workload to be evicted at a time.</summary>
    public static V1PodDisruptionBudget CreateBudget(string workload) => new V1PodDisruptionBudget
    {
        Metadata = new() { Name = workload },
        Spec = new() { MaxUnavailable = 1, Selector = CreateSelector(workload) },
    }.Initialize();

    /// <summary>Creates an environment variable that holds a field of the pod.</summary>
    public static V1EnvVar CreateFieldVariable(string name, string path) =>
        new() { Name = name, ValueFrom = new() { FieldRef = new() { FieldPath = path } } };

    private static Dictionary<string, ResourceQuantity>? CreateQuantities(string? cpu, string? memory) => (cpu ?? memory) is null
        ? null
        : new (string Name, string? Value)[] { ("cpu", cpu), ("memory", memory) }.Where(resource => resource.Value is not null)
            .ToDictionary(resource => resource.Name, resource => new ResourceQuantity(resource.Value), StringComparer.Ordinal);
}
