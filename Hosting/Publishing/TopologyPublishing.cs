using RedisTopologies.Hosting.Publishing.Azure;

namespace RedisTopologies.Hosting.Publishing;

/// <summary>
/// Adds topologies to an application that is published rather than run: without nodes in the model, since no orchestrator of Aspire's
/// starts them.
/// </summary>
internal static class TopologyPublishing
{
    public static IResourceBuilder<T> Add<T>(IDistributedApplicationBuilder builder, T topology)
        where T : RedisTopologyResource
    {
        topology.PasswordParameter =
            ParameterResourceBuilderExtensions.CreateDefaultPasswordParameter(builder, $"{topology.Name}-password", special: false);
        topology.Settings.TolerateNetworks();
        topology.Publication = new Publication(builder, topology);
        topology.Publication.KeepExisting();
        PublishingSteps.AddOnce(builder);
        return builder.AddResource(topology).WithManifestPublishingCallback(context => AzureManifest.WriteAsync(topology, context));
    }
}
