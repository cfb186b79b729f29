using System.Text.Json;
using System.Text.Json.Nodes;
using TestServers;

namespace AppHost.Tests;

/// <summary>Verifies that third-party clients can reach every topology at the addresses that its nodes announce.</summary>
[Collection(SharedRunDefinition.Name)]
public sealed class ClientsTests(SharedRun run)
{
    /// <summary>
    /// The expected number of checks. Each of two libraries connects to three Redis topologies and connects to the Raft group in three
    /// ways.
    /// </summary>
    private const int Checks = 12;

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Ioredis_and_node_redis_write_and_read_in_every_topology_and_follow_the_leader_of_a_raft_group()
    {
        var folder = Path.Combine(AppHostProcess.RepositoryRoot, "tests", "AppHost.Tests", "node-clients");
        await Tool.RunAsync("npm", ["ci", "--no-audit", "--no-fund"], folder);

        var output = await Tool.RunAsync("node", ["check.mjs", await TopologiesAsync()], folder);

        Assert.Equal(Checks, output.Split('\n').Count(line => line.EndsWith(" ok", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Every_Raft_node_redirects_redis_cli_to_the_leader()
    {
        foreach (var member in Endpoints((await NodesAsync())["raft"]))
        {
            var address = RedisLib.RedisEndpoint.Parse(member);
            string[] connection = ["-c", "-h", address.Host, "-p", $"{address.Port}", "-a", SharedRun.Password, "--no-auth-warning"];
            Assert.Equal("OK", (await Tool.RunAsync("redis-cli", [.. connection, "SET", "by-redis-cli", member])).Trim());
            Assert.Equal(member, (await Tool.RunAsync("redis-cli", [.. connection, "GET", "by-redis-cli"])).Trim());
        }
    }

    private async Task<Dictionary<string, JsonArray>> NodesAsync()
    {
        using var api = run.AppHost.CreateApiClient();
        var topologies = JsonNode.Parse(await api.GetStringAsync("topologies"))!.AsArray();
        return topologies.ToDictionary(topology => (string)topology!["name"]!, topology => topology!["nodes"]!.AsArray());
    }

    private async Task<string> TopologiesAsync()
    {
        var nodes = await NodesAsync();
        return JsonSerializer.Serialize(new Dictionary<string, object>
        {
            ["password"] = SharedRun.Password,
            ["master-replica"] = Endpoints(nodes["master-replica"], "master"),
            ["sentinel"] = Endpoints(nodes["sentinel"], "sentinel"),
            ["cluster"] = Endpoints(nodes["cluster"], "master"),
            ["raft"] = Endpoints(nodes["raft"]),
        });
    }

    private static string[] Endpoints(JsonArray nodes, string? role = null) =>
        [.. nodes.Where(node => role is null || (string)node!["role"]! == role).Select(node => (string)node!["endpoint"]!)];
}
