namespace Aspire.Hosting.ApplicationModel;

/// <summary>A web application, as a container, in which people browse the data of topologies.</summary>
/// <param name="name">The name of the resource.</param>
public sealed class RedisTopologyToolResource(string name) : ContainerResource(name)
{
    internal const string EndpointName = "http";

    /// <summary>The topologies whose servers the tool knows.</summary>
    internal List<RedisTopologyResource> Topologies { get; } = [];
}
