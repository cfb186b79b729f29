using RedisTopologies.Hosting.Network.Faults;

namespace RedisTopologies.Hosting.Drills.Scenarios;

/// <summary>Promotes a replica of each shard. A shard without one closes its connections, as a managed service does.</summary>
internal sealed class Failover() : Scenario("failover", "A planned failover leaves the script cache empty.")
{
    public override async Task<Proof> RunAsync(ScenarioContext context)
    {
        var (open, shards) = (await context.ConnectAsync().ConfigureAwait(false), await context.GetShardsAsync().ConfigureAwait(false));
        foreach (var shard in shards.Where(shard => shard.Replicas.Count > 0))
        {
            await context.Topology.Controller.FailOverAsync(shard.Replicas[0], context.Token).ConfigureAwait(false);
        }

        string[] primaries = [.. (await context.GetShardsAsync().ConfigureAwait(false)).Select(shard => shard.Primary)];
        return shards.All(shard => shard.Replicas.Count > 0)
            ? new(
                await FlushScriptsAsync().ConfigureAwait(false) && !shards.Any(shard => primaries.Contains(shard.Primary)),
                "A replica replaced each primary, and a script was gone.")
            : new(
                await context.DuringAsync(new ClientFault.Refusal(), FlushScriptsAsync).ConfigureAwait(false)
                    && await open.WasClosedAsync().ConfigureAwait(false),
                "A connection was closed, and a script was gone.");

        async Task<bool> FlushScriptsAsync()
        {
            var hash = (await context.RunAsync(primaries[0], "SCRIPT", "LOAD", "return 'drill'").ConfigureAwait(false)).AsString();
            await Task.WhenAll(primaries.Select(server => context.RunAsync(server, "SCRIPT", "FLUSH"))).ConfigureAwait(false);
            return (await context.RunAsync(primaries[0], "SCRIPT", "EXISTS", hash).ConfigureAwait(false)).AsArray()[0].AsInt64() == 0;
        }
    }
}
