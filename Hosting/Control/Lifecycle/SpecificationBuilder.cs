using RedisLib.Administration;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Control.Lifecycle;

/// <summary>Builds the <see cref="TopologySpecification"/> that RedisLib needs to administer a topology.</summary>
internal sealed class SpecificationBuilder(TopologyPlan plan, NodeConfigurator configurator)
{
    public async Task<TopologySpecification> BuildAsync(CancellationToken cancellationToken)
    {
        return plan.Resource.CompleteSpecification(new()
        {
            Mode = plan.Resource.Mode,
            DataNodes = GetDataNodes(),
            Sentinels = [.. plan.Sentinels.Select(ToTopologyNode)],
            Tls = plan.Tls?.Client,
            ConnectTo = configurator.GetDirectEndpoints(),
            Masters = Math.Min(plan.Membership.Masters, plan.Members.Count),
            Password = await configurator.GetPasswordAsync(cancellationToken).ConfigureAwait(false),
        });
    }

    /// <summary>Returns the current data nodes.</summary>
    public IReadOnlyList<TopologyNode> GetDataNodes() => [.. plan.Members.Where(node => !node.IsSentinel).Select(ToTopologyNode)];

    private TopologyNode ToTopologyNode(IRedisNodeResource node)
    {
        var address = configurator.GetAddress(node);
        return new(address.Endpoint, address.BusPort);
    }
}
