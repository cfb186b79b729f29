using RedisTopologies.Hosting.Experiments;
using RedisTopologies.Hosting.Planning;

namespace RedisTopologies.Hosting.Drills.Scenarios;

/// <summary>Kills the primary that has received the most traffic, and leaves any failover to the topology.</summary>
internal sealed class PrimaryCrash() : Scenario(
    "primary-crash", "The primary crashes, and restarts after a while. The topology fails over by itself if it can.")
{
    /// <summary>The time that the topology has to become healthy after the restart. It allows for loading a large data set.</summary>
    private static readonly TimeSpan RejoinTimeout = TimeSpan.FromMinutes(2);

    public override string? GetSkipReason(TopologyPlan plan) =>
        !plan.Shape.HasReplicas ? "It needs a topology with replicas. Without them, outage and empty-restart show the effects of a crash."
        : "no".Equals(plan.Resource.Settings.GetConfigurationValue("appendonly"), StringComparison.OrdinalIgnoreCase)
            ? "It could lose all data, because the append-only file is turned off."
        : null;

    public override async Task<Proof> RunAsync(ScenarioContext context)
    {
        var (topology, shard) = (new ExperimentTopology(context.Topology), (await context.GetShardsAsync().ConfigureAwait(false))[0]);
        var open = await context.ConnectAsync(shard.Primary).ConfigureAwait(false);
        var crash = new RunningFault(topology, Fault.KillPrimary().Definition, new(shard.Primary, shard));
        Proof proof;
        try
        {
            await crash.StartAsync(onEffect: null, waitForWrite: null, context.Token).ConfigureAwait(false);
            await context.DelayAsync(context.Options.OutageDuration).ConfigureAwait(false);
            var successor = context.Servers.Primaries.Intersect(shard.Replicas).FirstOrDefault();
            proof = new(
                await open.WasClosedAsync().ConfigureAwait(false),
                $"The connection to {shard.Primary} was closed, and {successor ?? "no replica"} took over.");
        }
        finally
        {
            await crash.EndAsync().ConfigureAwait(false);
        }

        return await topology.WaitUntilHealthyAsync(TimeSpan.Zero, RejoinTimeout, context.Token).ConfigureAwait(false)
            ? proof
            : throw new InvalidOperationException($"{topology.Name} didn't become healthy after {shard.Primary} restarted.");
    }
}
