using k8s;
using k8s.Models;
using static RedisTopologies.Hosting.Publishing.Kubernetes.CommonObjects;

namespace RedisTopologies.Hosting.Publishing.Kubernetes;

/// <summary>Holds the Kubernetes objects of a group of nodes while they are built, so that each feature can add its own parts.</summary>
/// <param name="Application">The application that the nodes belong to.</param>
/// <param name="Topology">The topology that the nodes belong to.</param>
/// <param name="Group">The nodes.</param>
/// <param name="Secrets">The application's Secrets.</param>
/// <param name="StatefulSet">The StatefulSet that runs the nodes.</param>
internal sealed record NodeWorkload(
    PublishedApplication Application, TopologyDeployment Topology, NodeGroup Group, PublishedSecrets Secrets, V1StatefulSet StatefulSet)
{
    /// <summary>Gets the options of the topology.</summary>
    public WorkloadOptions Options => Application.Workloads[Topology.Topology.Name];

    public V1PodSpec Pod => StatefulSet.Spec.Template.Spec;

    /// <summary>Gets the container that runs the server.</summary>
    public V1Container Server => Pod.Containers[0];

    /// <summary>Gets the objects that are written to the manifest before the StatefulSet.</summary>
    public List<IKubernetesObject> Objects { get; } = [];

    /// <summary>Gets the contents of the files in the group's ConfigMap, by file name. Groups can share a file.</summary>
    public Dictionary<string, string> Scripts { get; } = new(StringComparer.Ordinal);

    /// <summary>Gets the contents of the scripts that an operator runs, by file name. They are published but not deployed.</summary>
    public Dictionary<string, string> Tools { get; } = new(StringComparer.Ordinal);

    /// <summary>Adds a container to the pod. The container is restricted, and has a read-only root file system.</summary>
    /// <param name="container">The container.</param>
    /// <param name="cpu">The CPU request.</param>
    /// <param name="memory">The memory request.</param>
    /// <param name="memoryLimit">The memory limit. It applies only if the server has one, as a ResourceQuota may require.</param>
    public void AddSidecar(V1Container container, string cpu = "10m", string memory = "16Mi", string memoryLimit = "128Mi")
    {
        var resources = new WorkloadOptions
        {
            CpuLimit = Options.CpuLimit,
            MemoryRequest = memory,
            MemoryLimit = Options.MemoryLimit is null ? null : memoryLimit,
        };
        container.Resources = CreateResources(resources, cpu, memory);
        container.SecurityContext = CreateRestrictedContext();
        Pod.Containers.Add(container);
    }
}
