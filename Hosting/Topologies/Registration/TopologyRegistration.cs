using Aspire.Hosting.Lifecycle;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Options;
using RedisTopologies.Hosting.Control;
using RedisTopologies.Hosting.Dashboard.LivePage;
using RedisTopologies.Hosting.Drills;
using RedisTopologies.Hosting.Drills.CommandLine;
using RedisTopologies.Hosting.Network.Containers;
using RedisTopologies.Hosting.Network.Relay;
using RedisTopologies.Hosting.Planning.Agent;
using RedisTopologies.Hosting.Planning.Encryption;
using RedisTopologies.Hosting.Planning.LocalMachine;
using RedisTopologies.Hosting.Publishing;
using RedisTopologies.Hosting.Publishing.Workloads;
using RedisTopologies.Hosting.Topologies.Registration.Handles;

namespace RedisTopologies.Hosting.Topologies.Registration;

/// <summary>Adds topology resources to the application model, and registers the services that run or publish them.</summary>
internal static class TopologyRegistration
{
    /// <summary>The Aspire configuration key that makes the AppHost wait for all of its resources to stop before it exits.</summary>
    private const string WaitForCleanup = "DcpPublisher:WaitForResourceCleanup";

    /// <summary>Adds a topology resource to the application model in run mode or publish mode.</summary>
    public static IResourceBuilder<T> Add<T>(IDistributedApplicationBuilder builder, T topology)
        where T : RedisTopologyResource
    {
        CommandRegistration.AddIfRequested(builder);
        Machine.SelectedRuntime = Machine.ReadSelectedRuntime(builder.Configuration);

        // Aspire runs subscribers in the order in which they're added. In run mode, TopologyPreparation follows this one.
        builder.Services.TryAddEventingSubscriber<HandleCompletion>();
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
        topology.FindDeveloperCertificate = () => DeveloperCertificate.Find(builder);
        topology.GetRuntimeImage = () => WorkloadReader.Read(topology, builder.Configuration).RuntimeImage ?? NodeRuntime.DefaultImage;
        topology.NodesInModel = new TopologyNodes(builder, topology);
        AddServices(builder);
        return builder.AddResource(topology)
            .WithInitialState(new CustomResourceSnapshot
            {
                ResourceType = topology.GetType().Name.Replace("Resource", string.Empty, StringComparison.Ordinal),
                State = KnownResourceStates.NotStarted,
                Properties = [],
            })
            .WithIconName(topology.Icon)
            .WithHealthCheck(TopologyHealthChecks.TopologyKey(topology.Name));
    }

    /// <summary>Registers the services that all topologies share in run mode, unless they're already registered.</summary>
    private static void AddServices(IDistributedApplicationBuilder builder)
    {
        builder.Services.TryAddSingleton<AppHostServices>();
        builder.Services.TryAddSingleton<RelayOrigins>();
        builder.Services.TryAddSingleton<RunningTopologies>();
        builder.Services.TryAddSingleton<Gateway>();
        builder.Services.TryAddSingleton<DrillSlots>();
        builder.Services.TryAddEnumerable(ServiceDescriptor.Singleton<IDistributedApplicationEventingSubscriber, TopologyPreparation>(
            services => ActivatorUtilities.CreateInstance<TopologyPreparation>(services, builder)));
        builder.Services.TryAddEventingSubscriber<DashboardPortCheck>();
        builder.Services.AddHostedService<LivePageService>();
        builder.Services.AddHealthChecks();
        builder.Services.TryAddEnumerable(
            ServiceDescriptor.Singleton<IConfigureOptions<HealthCheckServiceOptions>, TopologyHealthChecks>());
    }
}
