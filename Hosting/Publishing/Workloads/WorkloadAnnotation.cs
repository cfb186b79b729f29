using System.Text.Json;

namespace RedisTopologies.Hosting.Publishing.Workloads;

/// <summary>Holds the workload options that the AppHost's code set on a resource.</summary>
internal sealed class WorkloadAnnotation : IResourceAnnotation
{
    public WorkloadOptions Options { get; } = new();

    /// <summary>Gets a value indicating whether the only option that is set is the one that applies to every target.</summary>
    public bool HasOnlyRuntimeImage => Options.RuntimeImage is not null
        && JsonSerializer.Serialize(Options) == JsonSerializer.Serialize(new WorkloadOptions { RuntimeImage = Options.RuntimeImage });
}
