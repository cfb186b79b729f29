using Aspire.Hosting.Publishing;

namespace RedisTopologies.Hosting.Publishing.Azure;

/// <summary>Represents a resource that exists only to write an entry in the manifest.</summary>
internal sealed class ManifestEntry : Resource
{
    public ManifestEntry(string name, Func<ManifestPublishingContext, Task> write)
        : base(name) => Annotations.Add(new ManifestPublishingCallbackAnnotation(write));
}
