using k8s.Models;

namespace RedisTopologies.Hosting.Publishing.Kubernetes;

/// <summary>Creates the parts of Kubernetes objects that nodes and apps have in common.</summary>
internal static class CommonObjects
{
    /// <summary>The initial size of each persistent volume. Most storage classes allow a claim to be expanded later.</summary>
    private const string VolumeSize = "8Gi";

    /// <summary>Creates the labels that identify the pods of a workload.</summary>
    public static Dictionary<string, string> CreateLabels(string workload) =>
        new(StringComparer.Ordinal) { ["app.kubernetes.io/name"] = workload };

    /// <summary>Creates a label selector that matches the pods of a workload.</summary>
    public static V1LabelSelector CreateSelector(string workload) => new() { MatchLabels = CreateLabels(workload) };

    /// <summary>Creates the pod template of a workload.</summary>
    public static V1PodTemplateSpec CreatePodTemplate(string workload, V1PodSpec pod) =>
        new() { Metadata = new() { Labels = CreateLabels(workload) }, Spec = pod };

    /// <summary>Creates a persistent volume claim with the ReadWriteOnce access mode.</summary>
    public static V1PersistentVolumeClaim CreateClaim(string name) => new()
    {
        Metadata = new() { Name = name },
        Spec = new()
        {
            AccessModes = ["ReadWriteOnce"],
            Resources = new()
            {
                Requests = new Dictionary<string, ResourceQuantity>(StringComparer.Ordinal) { ["storage"] = new(VolumeSize) },
            },
        },
    };
}
