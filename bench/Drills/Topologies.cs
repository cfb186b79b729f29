using System.Globalization;
using RedisTopologies;
using RedisTopologies.Testing;

namespace Drills;

/// <summary>Crashes the primary of each topology under the sample's storefront, and prints what its users saw as a table.</summary>
internal static class Topologies
{
    /// <summary>A search that's new each time, so that every request both reads and writes the cache.</summary>
    private const string Request = "/products?search={{$guid}}";

    private static readonly Store[] Stores = [new("store", IsResilient: false), new("store-resilient", IsResilient: true)];

    private static readonly Topology[] All =
    [
        // The primary-crash scenario needs replicas. To a client, an outage of the same length is equivalent.
        new("Single server", DrillScenario.Outage, redis => redis.WithFaultInjection()),
        new("Master-replica", DrillScenario.PrimaryCrash, redis => redis.RunAsReplication()),
        new("Sentinel", DrillScenario.PrimaryCrash, redis => redis.RunAsSentinel()),
        new("Cluster", DrillScenario.PrimaryCrash, redis => redis.RunAsCluster()),
        new("Raft", DrillScenario.PrimaryCrash, redis => redis.RunAsRaft()),
    ];

    /// <summary>Runs one drill at a time, so that they don't compete for the CPU. Returns 1 unless they all pass.</summary>
    public static async Task<int> RunAsync()
    {
        Console.WriteLine("| Topology | `AddRedisResilience` | Failed | Slow | Slowest | Affected for |");
        Console.WriteLine("| --- | --- | --- | --- | --- | --- |");
        var exitCode = 0;
        foreach (var topology in All)
        {
            var report = await DrillAsync(topology);
            if (report.Outcome != DrillOutcome.Passed)
            {
                await Console.Error.WriteLineAsync($"{topology.Name}: {report}");
                exitCode = 1;
                continue;
            }

            foreach (var store in Stores)
            {
                var impact = report.Results.Single(result => result.Resource == store.Name).Impact!;
                Console.WriteLine($"| {topology.Name} | {(store.IsResilient ? "Yes" : "No")} | {Format(impact.Requests.Single())} |");
            }
        }

        return exitCode;
    }

    private static async Task<DrillReport> DrillAsync(Topology topology)
    {
        await using var application = await TestApplication.StartAsync(builder =>
        {
            var cache = builder.AddRedis("cache");
            topology.Configure(cache);
            cache.AsTopology().WithRuntime(RedisRuntime.Process).WithTls(false);
            foreach (var store in Stores)
            {
                builder.AddProject<Projects.Storefront>(store.Name).WithHttpEndpoint()
                    .WithEnvironment("Resilience", store.IsResilient.ToString()).WithReference(cache).WaitFor(cache);
            }
        });
        return await application.Topology("cache").DrillAsync(drill =>
        {
            drill.Scenarios = [topology.Scenario];
            Array.ForEach(Stores, store => drill.AddRequest(store.Name, Request));
        });
    }

    private static string Format(DrillRequestImpact impact)
    {
        var lastAffected = impact.Points.Where(point => point.Seconds >= 0 && (point.IsFailed || point.IsSlow))
            .Max(point => (double?)point.Seconds + (point.Milliseconds / 1000.0));
        var recovery = lastAffected is { } seconds ? FormatSeconds(seconds) : "Unaffected";
        return $"{impact.Failed} | {impact.Slow} | {FormatSeconds(impact.MaxMilliseconds / 1000.0)} | {recovery}";
    }

    private static string FormatSeconds(double seconds) => seconds.ToString(seconds < 1 ? "0.00 s" : "0.0 s", CultureInfo.InvariantCulture);

    private sealed record Store(string Name, bool IsResilient);

    private sealed record Topology(string Name, DrillScenario Scenario, Action<IResourceBuilder<RedisResource>> Configure);
}
