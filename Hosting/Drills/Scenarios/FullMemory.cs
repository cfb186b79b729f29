using System.Globalization;
using RedisLib;
using RedisTopologies.Hosting.Drills.Servers;
using RedisTopologies.Hosting.Drills.Timeline;

namespace RedisTopologies.Hosting.Drills.Scenarios;

/// <summary>Sets the memory limit to one byte. The servers evict what their policy allows, and then reject writes.</summary>
internal sealed class FullMemory() : Scenario(
    "full-memory", "Redis evicts keys, and rejects writes for a few seconds.", ScenarioTraits.AffectsOnlyWrites | ScenarioTraits.LosesData)
{
    public override async Task PrepareAsync(ScenarioContext context)
    {
        if (IsProtected(context))
        {
            context.Warn($"{Name} evicted no keys, because the data of {context.Topology.Name} is persistent.");
        }

        // Only the allkeys policies evict keys that have no expiration.
        if (context.Servers.IsCopy && GetPolicy(context).StartsWith("allkeys", StringComparison.Ordinal))
        {
            context.KeysAtRisk = await DurableKeys.SampleAsync(context.Servers, context.Token).ConfigureAwait(false);
        }
    }

    public override async Task<Proof> RunAsync(ScenarioContext context) => new(
        (await Task.WhenAll(context.Servers.Primaries.Select(server => FillAsync(context, server))).ConfigureAwait(false))
            .All(full => full),
        "Each primary reported that it was over its memory limit.");

    private static bool IsProtected(ScenarioContext context) => !context.Servers.IsCopy && context.Topology.Plan.Directory.IsPersistent;

    /// <summary>Returns the eviction policy. Managed services default to volatile-lru, whereas Redis itself evicts nothing.</summary>
    private static string GetPolicy(ScenarioContext context) =>
        IsProtected(context) 
            ? "noeviction"
            : context.Topology.Resource.Settings.GetConfigurationValue("maxmemory-policy") ?? "volatile-lru";

    private static async Task<bool> FillAsync(ScenarioContext context, string server)
    {
        var settings = (await context.RunAsync(server, "CONFIG", "GET", "maxmemory*").ConfigureAwait(false)).AsMap();
        Task RestoreAsync(string name) =>
            context.Servers.ExecuteAsync(
                server, RedisCommand.Create("CONFIG", "SET", name, settings[name].AsString()), CancellationToken.None);
        try
        {
            await context.RunAsync(server, "CONFIG", "SET", "maxmemory-policy", GetPolicy(context)).ConfigureAwait(false);
            await context.RunAsync(server, "CONFIG", "SET", "maxmemory", 1).ConfigureAwait(false);
            await context.DelayAsync(ErrorTime, context.WriteInterval).ConfigureAwait(false);
            var info = await context.Servers.GetInfoAsync(server, context.Token).ConfigureAwait(false);
            return long.Parse(info["maxmemory"], CultureInfo.InvariantCulture) is > 0 and var limit
                && long.Parse(info["used_memory"], CultureInfo.InvariantCulture) > limit;
        }
        finally
        {
            // Restore the limit first. If that fails, the policy must keep protecting the data.
            await RestoreAsync("maxmemory").ConfigureAwait(false);
            await RestoreAsync("maxmemory-policy").ConfigureAwait(false);
        }
    }
}
