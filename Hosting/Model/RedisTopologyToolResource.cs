namespace Aspire.Hosting.ApplicationModel;

/// <summary>A resource that represents a containerized web tool for browsing the data of Redis topologies.</summary>
/// <param name="name">The name of the resource.</param>
public sealed class RedisTopologyToolResource(string name) : ContainerResource(name)
{
    internal const string EndpointName = "http";

    /// <summary>Gets the topologies that the tool is configured to connect to.</summary>
    internal List<RedisTopologyResource> Topologies { get; } = [];
}
