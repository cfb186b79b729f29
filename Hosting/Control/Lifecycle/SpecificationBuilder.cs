using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Control.Lifecycle;

/// <summary>Builds the <see cref="TopologySpecification"/> that RedisLib needs to administer a topology.</summary>
internal sealed class SpecificationBuilder(TopologyPlan plan, NodeConfigurator configurator, MasterTracker masterTracker)
{
    private string? _preferredMaster;

    /// <summary>Builds the specification, and saves the last known master for <see cref="GetDataNodes"/>.</summary>
    public async Task<TopologySpecification> BuildAsync(CancellationToken cancellationToken)
    {
        _preferredMaster = masterTracker.Master;
        return plan.Resource.CompleteSpecification(new()
        {
            Mode = plan.Resource.Mode,
            DataNodes = GetDataNodes(),
            LastInSync = GetEndpoints(masterTracker.InSyncAtStart),
            LastCurrent = masterTracker.CurrentAtStart is { Count: > 0 } current ? GetEndpoints(current) : null,
            SavePromotionIntent = plan.Directory.IsPersistent ? SaveIntent : null,
            Sentinels = [.. plan.Sentinels.Select(ToTopologyNode)],
            Tls = plan.Tls?.Client,
            ConnectTo = configurator.GetDirectEndpoints(),
            Masters = Math.Min(plan.Membership.Masters, plan.Members.Count),
            Password = await configurator.GetPasswordAsync(cancellationToken).ConfigureAwait(false),
        });
    }

    /// <summary>Returns the current data nodes. The saved master comes first, because formation prefers the first node.</summary>
    public IReadOnlyList<TopologyNode> GetDataNodes() =>
        [.. plan.Members.Where(node => !node.IsSentinel).OrderByDescending(node => node.Name == _preferredMaster).Select(ToTopologyNode)];

    /// <summary>Returns the endpoints of the named data nodes, ignoring names that are no longer in the topology.</summary>
    private IReadOnlyList<RedisEndpoint> GetEndpoints(IReadOnlyList<string> names) =>
        [.. plan.DataNodes.Where(node => names.Contains(node.Name)).Select(node => configurator.GetAddress(node).Endpoint)];

    private void SaveIntent(PromotionIntent? intent) => masterTracker.BeginPromotion(
        plan.DataNodes.FirstOrDefault(node => configurator.GetAddress(node).Endpoint == intent?.NewMaster)?.Name, intent?.Epoch ?? 0);

    private TopologyNode ToTopologyNode(IRedisNodeResource node)
    {
        var address = configurator.GetAddress(node);
        return new(address.Endpoint, address.BusPort);
    }
}
