using System.Net;
using ApiService.Tests.Support;

namespace ApiService.Tests.Cluster;

[Collection(Support.Topologies.Collection)]
public abstract class ClusterTests(Support.Topologies topologies, string client)
{
    private readonly RunningApi _api = topologies.GetApi(client);

    [Theory]
    [InlineData("GET")]
    [InlineData("POST")]
    public async Task A_fill_reports_the_key_count_and_slots_of_each_master(string method)
    {
        var fill = method == "GET" ? await _api.GetAsync("/fillcluster?count=3000") : await _api.PostAsync("/fillcluster?count=3000", "");

        var masters = fill.GetProperty("masters").EnumerateArray().ToList();
        Assert.Equal(3000, fill.GetProperty("count").GetInt32());
        Assert.Equal(3000, masters.Sum(master => master.GetProperty("count").GetInt32()));
        Assert.Equal(3, masters.Count);
        Assert.All(masters, master => Assert.InRange(master.GetProperty("count").GetInt32(), 500, 1500));
        Assert.Equal("0-5460", masters[0].GetProperty("slots")[0].GetString());
        Assert.True(fill.GetProperty("elapsedMilliseconds").GetDouble() > 0);
        Assert.Equal(client, fill.GetProperty("client").GetString());
    }

    [Theory]
    [InlineData("0")]
    [InlineData("-5")]
    [InlineData("10000001")]
    [InlineData("many")]
    public async Task An_out_of_range_count_is_rejected(string count)
    {
        var problem = await _api.GetAsync($"/fillcluster?count={count}", HttpStatusCode.BadRequest);

        Assert.Equal("count", Assert.Single(problem.GetProperty("errors").EnumerateObject()).Name);
    }

    [Fact]
    public async Task Cluster_info_returns_the_Redis_fields()
    {
        var info = await _api.GetAsync("/cluster/info");

        Assert.Equal("ok", info.GetProperty("cluster_state").GetString());
        Assert.Equal("16384", info.GetProperty("cluster_slots_assigned").GetString());
        Assert.Equal(client, info.GetProperty("client").GetString());
    }

    [Fact]
    public async Task Cluster_nodes_lists_masters_with_their_slots_and_replicas_with_their_masters()
    {
        var nodes = (await _api.GetAsync("/cluster/nodes")).EnumerateArray().ToList();

        var masters = nodes.Where(node => node.GetProperty("masterId").GetString() is null).ToList();
        Assert.Equal((6, 3), (nodes.Count, masters.Count));
        Assert.All(nodes, node => Assert.Equal(client, node.GetProperty("client").GetString()));
        Assert.All(masters, master => Assert.NotEmpty(master.GetProperty("slots").EnumerateArray()));
    }
}

public sealed class ClusterTestsOverRedisLib(Support.Topologies topologies) : ClusterTests(topologies, "RedisLib");

public sealed class ClusterTestsOverStackExchange(Support.Topologies topologies) : ClusterTests(topologies, "StackExchange");
