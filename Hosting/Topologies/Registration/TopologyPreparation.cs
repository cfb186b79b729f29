using Aspire.Hosting.Eventing;
using Aspire.Hosting.Lifecycle;
using Microsoft.Extensions.Logging;
using RedisTopologies.Hosting.Control;
using RedisTopologies.Hosting.Dashboard.Commands;
using RedisTopologies.Hosting.Dashboard.Migration;
using RedisTopologies.Hosting.Dashboard.Tools;
using RedisTopologies.Hosting.Drills;
using RedisTopologies.Hosting.Drills.CommandLine;
using RedisTopologies.Hosting.Network.Containers;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Planning.Encryption;
using RedisTopologies.Hosting.Topologies.Registration.Handles;

namespace RedisTopologies.Hosting.Topologies.Registration;

/// <summary>Turns each declared topology into a <see cref="RunningTopology"/>, and connects it to Aspire's orchestrator.</summary>
/// <remarks>
/// Aspire runs eventing subscribers after the AppHost's code has finished and before anything else reads the model. This one runs after
/// <see cref="HandleCompletion"/>, so the settings are final.
/// </remarks>
internal sealed class TopologyPreparation(
    IDistributedApplicationBuilder builder,
    AppHostServices services,
    RunningTopologies topologies,
    Gateway gateway,
    DrillSlots drills,
    DrillConsole? console = null) : IDistributedApplicationEventingSubscriber
{
    private readonly ILogger _logger = services.Loggers.CreateLogger(HostingLog.Category);

    public Task SubscribeAsync(
        IDistributedApplicationEventing eventing,
        DistributedApplicationExecutionContext executionContext,
        CancellationToken cancellationToken)
    {
        TopologyPlan[] plans = [.. services.Model.Resources.OfType<RedisTopologyResource>().ToArray().Select(CreateNodes)];
        RejectSharedPorts(plans);
        LogRuntimes(plans);
        AnnounceToDrill(plans);
        foreach (var plan in plans)
        {
            var topology = topologies.Add(plan);
            TopologyStartup.ConnectNodes(topology);
            TopologyCommands.Add(builder, topology);
            DrillCommands.Add(builder, drills.Add(topology, builder.AppHostDirectory));
        }

        var migrationSources = MigrationCommands.Add(builder, topologies, gateway, RedisHandle.GetTopology);
        ToolConnections.Connect(services.Model, plans);
        AspireTools.Connect(services.Model, eventing, Array.FindAll(plans, plan => plan.Resource.Handle is not null));

        // Subscribing here ensures that this handler runs after those of the AppHost. They can add containers, and AddRedis changes its
        // endpoint in one if a developer certificate is trusted.
        eventing.Subscribe<BeforeStartEvent>((_, _) =>
        {
            IResource[] containers = [.. services.Model.Resources.Where(one => one.IsContainer() && one is not IRedisNodeResource)];
            AddGateway(plans, containers, migrationSources);
            foreach (var topology in topologies.All)
            {
                StartWhenInitialized(eventing, topology, hasContainers: containers.Length > 0);
            }

            return Task.CompletedTask;
        });
        return Task.CompletedTask;
    }

    /// <summary>Allocates the address of a topology's primary, and starts the topology when Aspire initializes its resource.</summary>
    private static void StartWhenInitialized(IDistributedApplicationEventing eventing, RunningTopology topology, bool hasContainers)
    {
        var (resource, handle) = (topology.Resource, topology.Resource.Handle?.Resource);
        TopologyStartup.ConnectTopology(eventing, topology, PrimaryEndpoint.Allocate(topology.Plan, handle, hasContainers));
        if (handle is not null)
        {
            HandleReferences.AddConnectionProperties(handle, resource);
            HandleEvents.Forward(eventing, resource, handle);
        }
    }

    /// <summary>Throws if two nodes or relays are assigned the same port, because only one of them could start.</summary>
    private static void RejectSharedPorts(TopologyPlan[] plans)
    {
        var ports = plans.Where(plan => plan.Decision.Error is null).SelectMany(plan => plan.Members
            .SelectMany(node => plan.GetAnnouncedPorts(node).Values.Select(port => (Port: (int?)port, node.Name)))
            .Append((Port: plan.RelayPort, plan.Name)));
        if (ports.GroupBy(one => one.Port, one => one.Name).FirstOrDefault(port => port.Key is not null && port.Count() > 1) is { } shared)
        {
            throw new DistributedApplicationException(
                $"{string.Join(" and ", shared)} have the same port {shared.Key}. "
                + "Assign non-overlapping port ranges to their topologies (WithPorts, WithHostPort or FirstPort). "
                + "If both ports were selected automatically, restart the AppHost.");
        }
    }

    /// <summary>Plans a topology, adds its nodes to the model, and imports the data of the <c>AddRedis</c> resource it replaced.</summary>
    private TopologyPlan CreateNodes(RedisTopologyResource resource)
    {
        var plan = resource.NodesInModel!.Complete();

        // --drill hides the log, but the user must learn where the data is.
        DataImport.RunIfNeeded(plan, console ?? _logger);
        if (plan.Tls is { IsGenerated: true } tls)
        {
            CertificateTrust.Add(services.Model, plan.Name, tls.Server);
        }

        return plan;
    }

    /// <summary>
    /// Prints a notice if a topology can't use containers or its servers are persistent. The log isn't visible with <c>--drill</c>.
    /// </summary>
    private void AnnounceToDrill(TopologyPlan[] plans)
    {
        if (console is null)
        {
            return;
        }

        foreach (var plan in plans.Where(plan => plan.Decision.Error is null))
        {
            if (!plan.Decision.IsContainer && plan.Resource.Settings is { Runtime: RedisRuntime.Auto, Image: not null })
            {
                HostingLog.RuntimeDecided(console, plan.Name, plan.Decision.Reason);
            }

            if (plan.IsPersistent)
            {
                HostingLog.KeepsRunning(console, plan.Name);
            }
        }
    }

    /// <summary>
    /// Logs whether the nodes run as containers or processes, and why. The AppHost's log gets one line for all topologies that share a
    /// decision.
    /// </summary>
    private void LogRuntimes(TopologyPlan[] plans)
    {
        foreach (var group in plans.GroupBy(plan => plan.Decision))
        {
            Action<ILogger, string, string> log = group.Key.Error is null ? HostingLog.RuntimeDecided : HostingLog.RuntimeMissing;
            log(_logger, string.Join(", ", group.Select(plan => plan.Name)), group.Key.Reason);
            foreach (var plan in group)
            {
                log(services.ResourceLoggers.GetLogger(plan.Resource), plan.Name, group.Key.Reason);
            }
        }
    }

    /// <summary>Adds the gateway if a container might have to reach a server on the host's loopback address.</summary>
    private void AddGateway(TopologyPlan[] plans, IResource[] containers, IResource[] migrationSources)
    {
        if ((containers.Length > 0 && plans.Any(plan => plan.IsOnLoopback))
            || (migrationSources.Length > 0 && plans.Any(plan => plan.Decision is { IsContainer: true, Error: null })))
        {
            new GatewayResource(plans) { OtherServers = [.. migrationSources.OfType<IResourceWithEndpoints>()] }
                .AddTo(builder, containers, gateway);
        }
    }
}
