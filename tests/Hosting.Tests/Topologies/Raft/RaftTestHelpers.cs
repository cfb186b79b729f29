using RedisTopologies.Hosting.Control.Statistics;

namespace Hosting.Tests.Topologies.Raft;

/// <summary>Provides helpers that start a Raft group under the Aspire orchestrator and query its nodes.</summary>
internal static class RaftTestHelpers
{
    public static readonly string[] Nodes = ["cache-1", "cache-2", "cache-3"];

    public static Task<TestApplication> StartAsync(string? folder = null, int spareNodes = 0) => TestApplication.StartAsync(builder =>
    {
        var group = builder.AddRedisRaft("cache", nodes: 3, spareNodes)
            .WithPassword(builder.AddParameter("password", TestApplication.Password, secret: true));
        return folder is null ? group : group.WithDataDirectory(folder);
    });

    /// <summary>Starts a Raft group with a long election timeout so that a stall on a busy machine doesn't trigger an election.</summary>
    public static Task<TestApplication> StartStableAsync() =>
        TestApplication.StartAsync(builder => builder.AddRedisRaft("cache").WithRedisConfiguration("raft.election-timeout", "4000")
            .WithPassword(builder.AddParameter("password", TestApplication.Password, secret: true)));

    /// <summary>Returns a string that contains the Raft group's ID and the ports of its nodes.</summary>
    public static async Task<string> GetIdentityAsync(TestApplication application)
    {
        var info = ReplyFields.ParseInfo(await application.RunAsync("cache-1", "RAFT.INFO"));
        var ports = application.Resource<RedisTopologyResource>("cache").Nodes
            .SelectMany(node => node.Annotations.OfType<EndpointAnnotation>()).Select(endpoint => endpoint.Port);
        return $"{info["raft_dbid"]} {string.Join(' ', ports)}";
    }

    public static async Task<long> IdAsync(TestApplication application, string node) =>
        long.Parse(ReplyFields.ParseInfo(await application.RunAsync(node, "RAFT.INFO"))["raft_node_id"]);

    public static string Port(TestApplication application, string node) =>
        $":{application.Resource<IRedisNodeResource>(node).GetEndpoint(RedisTopologyResource.EndpointName).Port}";

    public static Task<string> LeaderAsync(TestApplication application) => TestTopologies.LeaderAsync(application);

    public static async Task<IReadOnlyList<string>> FollowersAsync(TestApplication application)
    {
        var leader = await LeaderAsync(application);
        return [.. Nodes.Where(node => node != leader)];
    }
}
