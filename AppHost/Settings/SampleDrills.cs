using RedisTopologies;

namespace AppHost.Settings;

/// <summary>Provides the default options of the sample's drills, so that each one runs without input.</summary>
internal static class SampleDrills
{
    /// <summary>Configures a short drill of both storefronts, whose first result appears within a minute.</summary>
    public static void BrowseStores(DrillOptions drill)
    {
        // Each search is new, so that every request both reads and writes the cache.
        const string search = "/products?search={{$guid}}";
        drill.AddRequest("store", search).AddRequest("store-resilient", search);
        drill.Scenarios = [DrillScenario.Outage, DrillScenario.SlowRedis, DrillScenario.SilentConnections, DrillScenario.DemotedPrimary];
        drill.Baseline = TimeSpan.FromSeconds(5);
        drill.OutageDuration = TimeSpan.FromSeconds(12);
        drill.RecoveryTimeout = TimeSpan.FromSeconds(30);
    }

    /// <summary>Makes the drills of a topology write and read a key through the API.</summary>
    public static void WriteAndRead(DrillOptions drill, string topology) => drill
        .AddRequest("api", $"POST /{topology}/cache", """{"key":"sample:drill","value":"hello"}""")
        .AddRequest("api", $"/{topology}/cache?key=sample:drill");
}
