using Aspire.Hosting.Eventing;
using Aspire.Hosting.Lifecycle;
using Microsoft.Extensions.Logging;
using RedisTopologies.Hosting.Encryption;
using RedisTopologies.Hosting.Forwarding;
using RedisTopologies.Hosting.Handles;
using RedisTopologies.Hosting.Migration;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Relay;
using RedisTopologies.Hosting.Tools;

namespace RedisTopologies.Hosting.Model;

/// <summary>
/// Finalizes the application model by applying the configuration of converted <c>AddRedis</c> resources and creating the nodes.
/// </summary>
/// <remarks>Aspire runs eventing subscribers after the AppHost's code has finished and before anything else reads the model.</remarks>
internal sealed class TopologyPreparation(DistributedApplicationModel model, ILoggerFactory loggers)
    : IDistributedApplicationEventingSubscriber
{
    public async Task SubscribeAsync(
        IDistributedApplicationEventing eventing,
        DistributedApplicationExecutionContext executionContext,
        CancellationToken cancellationToken)
    {
        var logger = loggers.CreateLogger(HostingLog.Category);
        var topologies = model.Resources.OfType<RedisTopologyResource>().ToArray();
        foreach (var topology in topologies)
        {
            await (topology.Handle?.CompleteAsync(model, logger, cancellationToken) ?? Task.CompletedTask).ConfigureAwait(false);
            AnnotationRules.RejectUnsupported(topology, executionContext);
        }

        if (executionContext.IsPublishMode)
        {
            return;
        }

        foreach (var topology in topologies)
        {
            topology.NodesInModel!.Complete();
            topology.Handle?.ImportData(logger);
            if (topology.Plan!.Tls is { IsGenerated: true } tls)
            {
                CertificateTrust.Add(model, topology.Name, tls.Server);
            }
        }

        RejectSharedPorts(topologies);

        // Subscribing here ensures that this handler runs after those of the AppHost. They can add containers, and AddRedis changes its
        // endpoint in one if a developer certificate is trusted.
        eventing.Subscribe<BeforeStartEvent>((_, _) =>
        {
            var containers = model.Resources.Where(resource => resource.IsContainer() && resource is not IRedisNodeResource).ToArray();
            AddGateway(topologies, containers);
            foreach (var topology in topologies)
            {
                topology.Primary = PrimaryEndpoint.Allocate(topology, topology.Handle?.Resource, containers.Length > 0);
                if (topology.Handle is { } handle)
                {
                    handle.AddConnectionProperties();
                    HandleEvents.Forward(eventing, topology, handle.Resource);
                }
            }

            return Task.CompletedTask;
        });
        AspireTools.Connect(model, eventing, [.. topologies.Where(topology => topology.Handle is not null)]);
    }

    /// <summary>Adds the gateway if a container might have to reach a server on the host's loopback address.</summary>
    private static void AddGateway(RedisTopologyResource[] topologies, IResource[] containers)
    {
        var sources = topologies.SelectMany(topology => topology.Annotations.OfType<HostedMigration>()).Select(one => one.Source).ToArray();
        if ((containers.Length > 0 && topologies.Any(topology => topology.Plan!.IsOnLoopback))
            || (sources.Length > 0 && topologies.Any(topology => topology.Plan!.Decision is { IsContainer: true, Error: null })))
        {
            new GatewayResource(topologies) { OtherServers = [.. sources.OfType<IResourceWithEndpoints>()] }
                .AddTo(topologies[0].NodesInModel!.Builder, containers);
        }
    }

    /// <summary>Throws if two nodes or relays are assigned the same port, because only one of them could start.</summary>
    private static void RejectSharedPorts(IEnumerable<RedisTopologyResource> topologies)
    {
        var ports = topologies.Where(topology => topology.StartProblem is null).SelectMany(topology => topology.Members
            .SelectMany(node => AnnouncedEndpoints.GetPorts(node).Values.Select(port => (Port: (int?)port, node.Name)))
            .Append((Port: topology.Plan!.RelayPort, topology.Name)));
        if (ports.GroupBy(one => one.Port, one => one.Name).FirstOrDefault(port => port.Key is not null && port.Count() > 1) is { } shared)
        {
            throw new DistributedApplicationException(
                $"{string.Join(" and ", shared)} have the same port {shared.Key}. "
                + "Assign non-overlapping port ranges to their topologies (WithPorts, WithHostPort or FirstPort). "
                + "If both ports were selected automatically, restart the AppHost.");
        }
    }
}
