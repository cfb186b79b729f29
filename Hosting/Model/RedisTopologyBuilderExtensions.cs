using Aspire.Hosting.Lifecycle;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RedisTopologies.Hosting.Commands;
using RedisTopologies.Hosting.Encryption;
using RedisTopologies.Hosting.Forwarding;
using RedisTopologies.Hosting.Lifecycle;
using RedisTopologies.Hosting.LivePage;
using RedisTopologies.Hosting.Model;
using RedisTopologies.Hosting.Publishing;
using RedisTopologies.Hosting.Resizing;
using RedisTopologies.Hosting.Runtime;

namespace Aspire.Hosting;

/// <summary>Provides extension methods for adding Redis topologies to the application model.</summary>
public static partial class RedisTopologyBuilderExtensions
{
    /// <summary>The Aspire configuration key that makes the AppHost wait for all of its resources to stop before it exits.</summary>
    private const string WaitForCleanup = "DcpPublisher:WaitForResourceCleanup";

    /// <summary>Adds a topology of any type to the application, along with its nodes, commands and health checks.</summary>
    private static IResourceBuilder<T> Add<T>(IDistributedApplicationBuilder builder, T topology)
        where T : RedisTopologyResource
    {
        builder.Services.TryAddEventingSubscriber<TopologyPreparation>();
        var resource = builder.ExecutionContext.IsPublishMode
            ? PublishModeRegistration.Add(builder, topology)
            : AddForRun(builder, topology);
        OrleansProvider.SetToRedis(resource);
        return resource;
    }

    private static IResourceBuilder<T> AddForRun<T>(IDistributedApplicationBuilder builder, T topology)
        where T : RedisTopologyResource
    {
        // Wait for the nodes to stop on shutdown. Otherwise, the next run could start a server on data that is still in use.
        builder.Configuration[WaitForCleanup] ??= "true";
        topology.PasswordParameter =
            ParameterResourceBuilderExtensions.CreateDefaultPasswordParameter(builder, $"{topology.Name}-password", special: false);
        builder.Services.AddKeyedSingleton(topology.Name, (services, _) => new TopologyController(
            topology,
            topology.NodesInModel!.Create().Plan,
            services.GetRequiredService<ResourceNotificationService>(),
            services.GetRequiredService<ResourceLoggerService>(),
            services.GetRequiredService<ILoggerFactory>(),
            services.GetService<TimeProvider>() ?? TimeProvider.System));
        builder.Services.AddKeyedSingleton(topology.Name, (services, _) => new TopologyResizer(topology, services));
        topology.FindDeveloperCertificate = () => DeveloperCertificate.Find(builder);
        topology.NodesInModel = new TopologyNodes(builder, topology);
        builder.Services.TryAddEventingSubscriber<DashboardPortCheck>();
        builder.Services.AddHostedService<LivePageService>();
        builder.Services.TryAddSingleton<Gateway>();
        RuntimeDecisionLog.AddOnce(builder);
        TopologyHealthChecks.AddChecks(builder, topology);
        var resource = builder.AddResource(topology)
            .WithInitialState(new CustomResourceSnapshot
            {
                ResourceType = topology.GetType().Name.Replace("Resource", string.Empty, StringComparison.Ordinal),
                State = KnownResourceStates.NotStarted,
                Properties = [],
            })
            .WithIconName(topology.Icon)
            .WithHealthCheck(TopologyHealthChecks.TopologyKey(topology.Name))
            .OnInitializeResource((_, initialized, _) =>
            {
                var stopping = initialized.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
                initialized.Services.GetRequiredKeyedService<TopologyController>(topology.Name).Start(initialized, stopping);
                initialized.Services.GetRequiredKeyedService<TopologyResizer>(topology.Name).ResumePending();
                return Task.CompletedTask;
            });
        TopologyCommands.Add(resource);
        return resource;
    }
}
