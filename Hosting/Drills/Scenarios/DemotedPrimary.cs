using RedisTopologies.Hosting.Drills.Timeline;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Drills.Scenarios;

/// <summary>Swaps the roles of the two drill servers, and moves the address late, as a DNS record does.</summary>
internal sealed class DemotedPrimary() : Scenario(
    "demoted-primary",
    "The primary becomes a read-only replica and keeps its connections. A few seconds later, new connections reach its successor.",
    ScenarioTraits.AffectsOnlyWrites)
{
    /// <summary>The shortest time for which new connections still reach the old primary.</summary>
    private static readonly TimeSpan AddressDelay = TimeSpan.FromSeconds(3);

    /// <summary>The longest time for which writes are paused while the replica is promoted.</summary>
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(5);

    public override string? GetSkipReason(TopologyPlan plan) => plan.DrillServers.Count > 0
        ? null
        : "It needs a single server that isn't in cluster mode. In a topology with replicas, failover demotes the primary.";

    public override Task PrepareAsync(ScenarioContext context) =>
        context.Servers.ReplicateAsync(context.Servers.Standby, context.Servers.Primaries[0], context.Token);

    public override async Task<Proof> RunAsync(ScenarioContext context)
    {
        var (servers, old, next) = (context.Servers, context.Servers.Primaries[0], context.Servers.Standby);
        await context.RunAsync(old, "CLIENT", "PAUSE", (long)MaxPause.TotalMilliseconds, "WRITE").ConfigureAwait(false);
        await servers.PromoteAsync(next, old, context.Token).ConfigureAwait(false);
        await servers.ReplicateAsync(old, next, context.Token).ConfigureAwait(false);
        await context.RunAsync(old, "CLIENT", "UNPAUSE").ConfigureAwait(false);
        await context.DelayAsync(AddressDelay, context.WriteInterval).ConfigureAwait(false);

        var late = await context.ConnectAsync().ConfigureAwait(false);
        servers.ForwardTo(next);
        var reply = await late.SendAsync("DEL", $"drill:{Guid.NewGuid()}").ConfigureAwait(false);
        return new(
            reply.StartsWith("-READONLY", StringComparison.Ordinal), "A connection that was opened after the demotion got READONLY.");
    }
}
