using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Planning.Files;

namespace RedisTopologies.Hosting.Drills.Scenarios;

/// <summary>Replaces the primary that has received the most traffic with a spare node.</summary>
internal sealed class NodeReplacement() : Scenario("node-replacement", "A Cluster node is replaced by a node with another address.")
{
    public override string? GetSkipReason(TopologyPlan plan) => plan.Shape.Masters == 1 ? "It needs a cluster with several shards."
        : plan.Directory.IsPersistent ? "It would change the nodes that hold persistent data."
        : plan.Membership.Spares.Count == 0 ? "It needs a spare node. Call WithSpareNodes(1) on the topology."
        : null;

    public override async Task<Proof> RunAsync(ScenarioContext context)
    {
        // A managed service keeps the address that clients are given.
        var topology = context.Topology;
        var fixedNode = topology.Resource.Settings.ServicePort is null ? null : topology.Plan.DataNodes[0].Name;
        var shards = await context.GetShardsAsync().ConfigureAwait(false);
        var (old, spare) = (shards.First(shard => shard.Primary != fixedNode), topology.Plan.Membership.Spares[0]);

        // A resize isn't canceled, because that would leave the topology with fewer nodes.
        Task ResizeAsync(PendingResize resize) => topology.Resizer.ResizeAsync(_ => resize, topology.Services.Lifetime.ApplicationStopping);
        if (old.Replicas.Count == 0)
        {
            await ResizeAsync(new([spare], [], shards.Count + 1)).ConfigureAwait(false);
            await ResizeAsync(new([], [old.Primary], shards.Count)).ConfigureAwait(false);
        }
        else
        {
            // A new replica joins the shard that has the fewest.
            await ResizeAsync(new([], [old.Primary], Shards: null)).ConfigureAwait(false);
            await ResizeAsync(new([spare], [], Shards: null)).ConfigureAwait(false);
            await topology.Controller.FailOverAsync(spare, context.Token).ConfigureAwait(false);
        }

        var after = await context.GetShardsAsync().ConfigureAwait(false);
        return new(
            after.Any(shard => shard.Primary == spare) && !after.Any(shard => shard.Nodes.Contains(old.Primary)),
            $"{spare} became a primary, and {old.Primary} left the cluster.");
    }
}
