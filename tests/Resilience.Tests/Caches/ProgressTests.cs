using Microsoft.Extensions.Caching.Distributed;
using RedisLib.Administration;
using StackExchange.Redis;
using TestServers;

namespace Resilience.Tests.Caches;

public sealed class ProgressTests
{
    [Theory]
    [InlineData(1, 8_000_000)]
    [InlineData(400, 20_000)]
    [Trait("Duration", "Long")]
    public async Task Replies_that_keep_arriving_are_not_a_fault(int reads, int bytes)
    {
        await using var redis = await RedisProcess.StartAsync();
        await using var proxy = new TcpProxy(redis.Endpoint);
        using var app = await CacheApp.StartAsync(
            $"{proxy.Address},syncTimeout=60000", options => options.CacheTimeout = TimeSpan.FromSeconds(1.5));
        await app.FillAsync(Api.Async, "small");

        // Enlarge the value on the server, because a slow upload would look like a stall.
        await redis.RunAsync($"EVAL \"redis.call('HSET', KEYS[1], 'data', string.rep('x', {bytes}))\" 1 {CacheApp.Key}");

        // The transfer takes four seconds.
        proxy.BytesPerSecond = 2_000_000;
        var values = await Task.WhenAll(Enumerable.Range(0, reads).Select(_ => app.Cache.GetAsync(CacheApp.Key)));

        Assert.All(values, value => Assert.Equal(bytes, value?.Length));
    }

    /// <summary>The write stays queued for the failed primary. Replies from the other server must not extend its timeout.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Duration", "Long")]
    public async Task Replies_from_another_server_do_not_prolong_a_fill_for_a_lost_primary(bool isReplaced)
    {
        await using var primary = await RedisProcess.StartAsync();
        await using var replica = await RedisProcess.StartAsync();
        await replica.RunAsync($"REPLICAOF {primary.Endpoint.Host} {primary.Endpoint.Port}");
        using var app = await CacheApp.StartAsync(
            $"{primary.Endpoint},{replica.Endpoint},syncTimeout=600000", options => options.CacheTimeout = TimeSpan.FromSeconds(4));
        await app.FillAsync(Api.Output, "old");
        await primary.KillAsync();
        await Eventually.Is(() => !app.Get<IConnectionMultiplexer>().GetServer($"{primary.Endpoint}").IsConnected);

        var fill = app.Output.SetAsync(CacheApp.Key, [1], tags: null, TimeSpan.FromHours(1), default).AsTask();
        Assert.False(fill.IsCompleted);
        await (isReplaced ? replica.RunAsync("REPLICAOF NO ONE") : Task.CompletedTask);

        await fill.WaitAsync(CacheApp.Patient);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task One_frozen_shard_does_not_bypass_the_others()
    {
        await using var servers = await ClusterServers.StartAsync(
            new RedisProcessOptions { ConfigLines = ["cluster-require-full-coverage no"] }, replicasPerMaster: 0);
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await administrator.FormAsync(CancellationToken.None);
        using var app = await CacheApp.StartAsync(servers.DataNodes[0].Endpoint, options => options.CacheTimeout = TimeSpan.FromSeconds(1));
        string[] keys = ["item:{a}", "item:{b}"];
        await Task.WhenAll(keys.Select(key => app.FillAsync(Api.Async, "kept", key)));
        var frozen = await app.Get<IConnectionMultiplexer>().GetDatabase().IdentifyEndpointAsync(keys[0]);

        servers.DataNodes.Single(node => $"{node.Endpoint}" == $"{frozen}").Pause();
        await Eventually.Is(() => app.Cache.GetAsync(keys[0]).IsCompleted);

        Assert.Equal("kept", await app.Cache.GetStringAsync(keys[1]));
    }
}
