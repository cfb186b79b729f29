using RedisLib;
using RedisTopologies.Hosting.Control.Status;

namespace Hosting.Tests;

/// <summary>Provides topology setup helpers and assertions that are shared by the process and container tests.</summary>
internal static class TestTopologies
{
    public static IResourceBuilder<RedisTopologyResource> Add(
        IDistributedApplicationBuilder builder, RedisMode mode, string name = "cache") => mode switch
    {
        RedisMode.Sentinel => builder.AddRedisSentinel(name),
        RedisMode.Cluster => builder.AddRedisCluster(name),
        RedisMode.Raft => builder.AddRedisRaft(name),
        _ => builder.AddRedisReplication(name),
    };

    /// <summary>Raises a cluster's node timeout, which a TLS handshake on the bus can exceed while many tests start at once.</summary>
    public static IResourceBuilder<T> WithTimeForHandshakes<T>(this IResourceBuilder<T> topology)
        where T : RedisTopologyResource => topology.WithFailoverTimes(clusterNodeTimeout: TimeSpan.FromSeconds(5));

    /// <summary>Upgrades an <c>AddRedis</c> resource to a topology whose nodes run as processes.</summary>
    public static IResourceBuilder<RedisResource> Upgrade(IResourceBuilder<RedisResource> redis, RedisMode mode)
    {
        static void AsProcesses(IResourceBuilder<RedisTopologyResource> topology) => topology.WithRuntime(RedisRuntime.Process);
        return mode switch
        {
            RedisMode.Sentinel => redis.WithSentinel(AsProcesses),
            RedisMode.Cluster => redis.WithCluster(AsProcesses),
            RedisMode.Raft => redis.WithRaft(AsProcesses),
            _ => redis.WithReplication(AsProcesses),
        };
    }

    /// <summary>Calls the <c>RunAs...</c> method of a mode.</summary>
    public static IResourceBuilder<RedisResource> RunAs(
        IResourceBuilder<RedisResource> redis, RedisMode mode, Action<IResourceBuilder<RedisTopologyResource>>? configure = null) =>
        mode switch
        {
            RedisMode.Sentinel => redis.RunAsSentinel(configure),
            RedisMode.Cluster => redis.RunAsCluster(configure),
            RedisMode.Raft => redis.RunAsRaft(configure),
            _ => redis.RunAsReplication(configure),
        };

    /// <summary>Waits until the dashboard shows a leader for the Raft group, and returns the leader's name.</summary>
    public static async Task<string> LeaderAsync(TestApplication application, string group = "cache")
    {
        const string marker = ", leader ";
        var summary = await application.WaitForPropertyAsync(
            group, NodeStatus.TopologyProperty, value => value?.Contains(marker, StringComparison.Ordinal) == true);
        return summary.Split(marker)[1].Split(',')[0];
    }

    public static async Task AssertKilledMasterRejoinsAsync(TestApplication application, RedisMode mode)
    {
        var label = mode == RedisMode.Sentinel ? "primary" : "primaries";
        await application.ExecuteAsync("cache-1", CommandNames.Kill);
        await application.WaitForPropertyAsync("cache", NodeStatus.TopologyProperty, value => value is not null
            && value.StartsWith($"5 of 6 up, {label} ", StringComparison.Ordinal) && !value.Contains("cache-1", StringComparison.Ordinal)
            && (mode == RedisMode.Sentinel || value.Split(',').Length == 4));
        await application.ExecuteAsync("cache-1", KnownResourceCommands.StartCommand);
        await application.WaitForRoleAsync("cache-1", "replica");
        await application.WaitUntilHealthyAsync("cache");
    }
}
