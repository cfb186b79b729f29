using System.Text.Json;
using ApiService.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;

namespace ApiService.Tests.Topologies;

[Collection(Support.Topologies.Collection)]
public abstract class TopologiesTests(Support.Topologies topologies, string client)
{
    private readonly RunningApi _api = topologies.GetApi(client);

    [Theory]
    [InlineData("master-replica", 1, 2, 3)]
    [InlineData("sentinel", 1, 2, 6)]
    [InlineData("cluster", 3, 3, 6)]
    [InlineData("raft", 1, 2, 3)]
    public async Task A_topology_is_listed_with_its_roles(string mode, int masters, int replicas, int nodes)
    {
        var all = await _api.GetAsync("/topologies");

        var topology = all.EnumerateArray().Single(topology => topology.GetProperty("mode").GetString() == mode);
        Assert.Equal("Healthy", topology.GetProperty("health").GetString());
        Assert.Equal(client, topology.GetProperty("client").GetString());
        Assert.Empty(topology.GetProperty("problems").EnumerateArray());
        Assert.Equal(masters, topology.GetProperty("masters").GetArrayLength());
        Assert.Equal(replicas, topology.GetProperty("replicas").GetArrayLength());
        Assert.Equal(nodes, topology.GetProperty("nodes").GetArrayLength());
        Assert.Equal(replicas, topology.GetProperty("nodes").EnumerateArray().Count(node => Role(node) == "replica"));
        Assert.Equal(mode == "master-replica", topology.GetProperty("isDefault").GetBoolean());
    }

    [Fact]
    public async Task Raft_nodes_report_their_term_and_lag()
    {
        var all = await _api.GetAsync("/topologies");

        var nodes = all.EnumerateArray().Single(topology =>
            topology.GetProperty("mode").GetString() == "raft").GetProperty("nodes").EnumerateArray().ToList();
        var leader = nodes.Single(node => Role(node) == "master").GetProperty("raft");
        Assert.Equal("leader", leader.GetProperty("role").GetString());
        Assert.True(leader.GetProperty("term").GetInt64() > 0);
        Assert.Equal(0, leader.GetProperty("lag").GetInt64());
        Assert.All(nodes, node => Assert.True(node.GetProperty("raft").GetProperty("isVoting").GetBoolean()));
        Assert.False(all[0].GetProperty("nodes")[0].TryGetProperty("raft", out _));
    }

    [Fact]
    public async Task The_health_endpoint_reports_a_check_for_each_topology()
    {
        var health = await _api.GetAsync("/health");

        Assert.Equal("Healthy", health.GetProperty("status").GetString());
        string[] names = ["cluster", "master-replica", "raft", "sentinel"];
        var clientChecks = client == "StackExchange" ? names.Select(name => $"StackExchange.Redis_{name}") : [];
        Assert.Equal(
            clientChecks.Concat(names).Append("self").Order(StringComparer.Ordinal),
            health.GetProperty("checks").EnumerateArray().Select(check => check.GetProperty("name").GetString()!)
                .Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Telemetry_is_disabled_when_no_endpoint_is_configured()
    {
        Assert.Null(_api.Services.GetService<TracerProvider>());
        Assert.Null(_api.Services.GetService<MeterProvider>());
    }

    private static string? Role(JsonElement node) => node.GetProperty("role").GetString();
}

public sealed class TopologiesTestsOverRedisLib(Support.Topologies topologies) : TopologiesTests(topologies, "RedisLib");

public sealed class TopologiesTestsOverStackExchange(Support.Topologies topologies) : TopologiesTests(topologies, "StackExchange");
