using Aspire.Hosting.Eventing;
using Aspire.Hosting.Lifecycle;
using RedisTopologies.Hosting.Encryption;

namespace RedisTopologies.Hosting.Model;

/// <summary>
/// Puts the remaining nodes of all topologies into the model. Subscribers run after the last setting and before the first event of a start,
/// at which Aspire reads the model.
/// </summary>
internal sealed class NodePlacement(DistributedApplicationModel model) : IDistributedApplicationEventingSubscriber
{
    public Task SubscribeAsync(
        IDistributedApplicationEventing eventing,
        DistributedApplicationExecutionContext executionContext,
        CancellationToken cancellationToken)
    {
        foreach (var topology in model.Resources.OfType<RedisTopologyResource>().ToArray())
        {
            if (topology.NodesInModel?.Place().Plan.Tls is { IsGenerated: true } tls)
            {
                ProgramTrust.Add(model, topology.Name, tls.Server);
            }
        }

        RefuseSharedPorts(
            model.Resources.OfType<IRedisNodeResource>().Where(node => !node.HasAnnotationOfType<ExplicitStartupAnnotation>()));
        return Task.CompletedTask;
    }

    /// <summary>Two servers at one port would each wait for the other to end.</summary>
    private static void RefuseSharedPorts(IEnumerable<IRedisNodeResource> nodes)
    {
        var ports = nodes.SelectMany(node => node.Annotations.OfType<EndpointAnnotation>().Select(endpoint => (endpoint.Port, node.Name)));
        if (ports.GroupBy(one => one.Port, one => one.Name).FirstOrDefault(port => port.Key is not null && port.Count() > 1) is { } shared)
        {
            throw new DistributedApplicationException(
                $"{string.Join(" and ", shared)} have the same port {shared.Key}: "
                + "leave more room between the first ports of their topologies (WithPorts, WithHostPort or FirstPort), "
                + "or start again where both are free ones.");
        }
    }
}
