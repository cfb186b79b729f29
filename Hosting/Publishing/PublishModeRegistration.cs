using Aspire.Hosting.Lifecycle;
using Microsoft.Extensions.DependencyInjection;
using RedisTopologies.Hosting.Publishing.Azure;
using RedisTopologies.Hosting.Publishing.Deployment;

namespace RedisTopologies.Hosting.Publishing;

/// <summary>
/// Adds topologies to an application in publish mode. Nodes are added to the model only if a compute environment publishes them.
/// </summary>
internal static class PublishModeRegistration
{
    public static IResourceBuilder<T> Add<T>(IDistributedApplicationBuilder builder, T topology)
        where T : RedisTopologyResource
    {
        topology.PasswordParameter =
            ParameterResourceBuilderExtensions.CreateDefaultPasswordParameter(builder, $"{topology.Name}-password", special: false);
        topology.Settings.UseNetworkTimeouts();
        topology.PublishedConnection = new Publication(builder, topology);
        topology.Publication!.UpdateParameter();
        builder.Services.AddSingleton<IDistributedApplicationEventingSubscriber>(
            services => ActivatorUtilities.CreateInstance<PublicationCompletion>(services, builder, topology));
        PublishingSteps.Add(builder, topology);
        DeploymentSteps.Add(builder, topology);
        return builder.AddResource(topology).WithManifestPublishingCallback(context => AzureManifest.WriteAsync(topology, context));
    }
}
