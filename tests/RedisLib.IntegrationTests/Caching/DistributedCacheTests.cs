using System.Buffers;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Caching.StackExchangeRedis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using RedisLib.Caching;
using RedisLib.IntegrationTests.Modes;
using TestServers;

namespace RedisLib.IntegrationTests.Caching;

public sealed class DistributedCacheTests
{
    /// <summary>
    /// The maximum time to wait for a failover. The limit is generous because failover speed is measured by the benchmarks, not by these
    /// tests.
    /// </summary>
    private static readonly TimeSpan FailoverDeadline = TimeSpan.FromSeconds(60);

    private static readonly byte[] Value = [0, 1, 255];

    [Theory]
    [MemberData(nameof(AnyTopology.Modes), MemberType = typeof(AnyTopology))]
    [Trait("Duration", "Long")]
    public async Task Entries_are_written_read_and_removed(RedisMode mode)
    {
        await using var topology = await AnyTopology.CreateAsync(mode);
        await using var connection = topology.ConnectWithLongTimeouts();
        var cache = new RedisDistributedCache(connection, "shop:", TimeProvider.System);
        var buffer = new ArrayBufferWriter<byte>();

        await cache.SetAsync("key", Value, new DistributedCacheEntryOptions());
        Assert.Equal(Value, await cache.GetAsync("key"));
        Assert.Equal(Value, cache.Get("key"));
        Assert.True(await cache.TryGetAsync("key", buffer));
        Assert.Equal(Value, buffer.WrittenSpan);
        Assert.True((await connection.QueryAsync(RedisCommand.Create("EXISTS", "shop:key"))).AsBoolean());

        await cache.RemoveAsync("key");
        Assert.Null(await cache.GetAsync("key"));
        Assert.False(await cache.TryGetAsync("key", buffer));
    }

    [Theory]
    [MemberData(nameof(AnyTopology.Modes), MemberType = typeof(AnyTopology))]
    [Trait("Duration", "Long")]
    public async Task An_entry_expires_on_time_and_access_resets_its_sliding_expiration(RedisMode mode)
    {
        await using var topology = await AnyTopology.CreateAsync(mode);
        await using var connection = topology.ConnectWithLongTimeouts();
        var cache = new RedisDistributedCache(connection, "", TimeProvider.System);

        await cache.SetAsync(
            "short", Value, new DistributedCacheEntryOptions { AbsoluteExpirationRelativeToNow = TimeSpan.FromMilliseconds(50) });
        await Eventually.Is(async () => await cache.GetAsync("short") is null);

        await cache.SetAsync("sliding", Value, new DistributedCacheEntryOptions { SlidingExpiration = TimeSpan.FromHours(1) });
        Assert.InRange(await GetTtlAsync("sliding"), 3_500_000, 3_600_000);
        await ShortenAsync("sliding");
        await cache.GetAsync("sliding");
        Assert.InRange(await GetTtlAsync("sliding"), 3_500_000, 3_600_000);
        await ShortenAsync("sliding");
        await cache.RefreshAsync("sliding");
        Assert.InRange(await GetTtlAsync("sliding"), 3_500_000, 3_600_000);

        await cache.SetAsync("sliding", Value, new DistributedCacheEntryOptions());
        Assert.Equal(-1, await GetTtlAsync("sliding"));

        async Task<long> GetTtlAsync(string key) => (await connection.ExecuteAsync(RedisCommand.Create("PTTL", key))).AsInt64();

        async Task ShortenAsync(string key) => await connection.ExecuteAsync(RedisCommand.Create("PEXPIRE", key, 60_000));
    }

    [Theory]
    [MemberData(nameof(AnyTopology.Modes), MemberType = typeof(AnyTopology))]
    [Trait("Duration", "Long")]
    public async Task HybridCache_keeps_working_during_a_failover_and_shares_entries_again_afterward(RedisMode mode)
    {
        await using var topology = await AnyTopology.CreateAsync(mode);
        using var first = Host(topology);
        using var second = Host(topology);
        var requests = 0;
        await Eventually.Is(IsSharedAsync);

        var losing = topology.KillMasterAsync("key");
        await Eventually.Is(async () => await IsSharedAsync() && losing.IsCompletedSuccessfully, FailoverDeadline);
        await losing;

        // Requests must succeed even during the failover. An entry is shared if the second app reads the value that the first app cached.
        async Task<bool> IsSharedAsync()
        {
            var key = $"key:{requests++}";
            return await GetOrCreateAsync(first, key, "first") == "first" && await GetOrCreateAsync(second, key, "second") == "first";
        }

        static async Task<string> GetOrCreateAsync(IHost host, string key, string value) =>
            await host.Services.GetRequiredService<HybridCache>().GetOrCreateAsync(key, _ => ValueTask.FromResult(value));
    }

    [Theory]
    [MemberData(nameof(AnyTopology.Modes), MemberType = typeof(AnyTopology))]
    [Trait("Duration", "Long")]
    public async Task Writes_and_reads_move_to_the_new_master_after_the_old_master_is_killed(RedisMode mode)
    {
        await using var topology = await AnyTopology.CreateAsync(mode);
        await using var connection = topology.ConnectWithLongTimeouts();
        var cache = new RedisDistributedCache(connection, "", TimeProvider.System);
        await cache.SetAsync("key", Value, new DistributedCacheEntryOptions());

        await topology.KillMasterAsync("key-of-the-test:{key}");

        await cache.SetAsync("key", [7], new DistributedCacheEntryOptions { SlidingExpiration = TimeSpan.FromHours(1) });
        Assert.Equal([7], await cache.GetAsync("key"));
    }

    [Fact]
    public async Task Entries_are_interchangeable_with_the_StackExchange_Redis_cache()
    {
        await using var server = await RedisProcess.StartAsync();
        await using var connection = RedisConnection.Create(
            new RedisOptions { Mode = RedisMode.MasterReplica, Endpoints = [server.Endpoint] }.WithLongTimeouts());
        using var theirs = new RedisCache(
            Options.Create(new RedisCacheOptions { Configuration = server.Endpoint.ToString(), InstanceName = "shop:" }));
        var ours = new RedisDistributedCache(connection, "shop:", TimeProvider.System);
        var options = new DistributedCacheEntryOptions { SlidingExpiration = TimeSpan.FromMinutes(
            10), AbsoluteExpirationRelativeToNow = TimeSpan.FromMinutes(5) };

        await theirs.SetAsync("theirs", Value, options);
        await ours.SetAsync("ours", Value, options);

        Assert.Equal(Value, await ours.GetAsync("theirs"));
        Assert.Equal(Value, await theirs.GetAsync("ours"));
        foreach (var (reader, key) in new (IDistributedCache, string)[] { (ours, "theirs"), (theirs, "ours") })
        {
            // The absolute expiration caps the sliding expiration, so the renewed TTL shows that each implementation parsed both values.
            await connection.ExecuteAsync(RedisCommand.Create("PEXPIRE", $"shop:{key}", 60_000));
            await reader.RefreshAsync(key);
            Assert.InRange((await connection.ExecuteAsync(RedisCommand.Create("PTTL", $"shop:{key}"))).AsInt64(), 240_000, 300_000);
        }
    }

    [Fact]
    public async Task Entries_are_interchangeable_with_StackExchange_Redis_despite_clock_skew_and_time_zones()
    {
        await using var server = await RedisProcess.StartAsync();
        await using var connection = RedisConnection.Create(
            new RedisOptions { Mode = RedisMode.MasterReplica, Endpoints = [server.Endpoint] }.WithLongTimeouts());
        using var theirs = new RedisCache(Options.Create(new RedisCacheOptions { Configuration = server.Endpoint.ToString() }));
        var cases =
            from minutesAhead in new[] { -20, 0, 9, 20 }
            from zone in new[] { -8, 0, 5.5 }
            from sliding in new TimeSpan?[] { null, TimeSpan.FromMinutes(5) }
            select (new SkewedClock(TimeSpan.FromMinutes(minutesAhead)), TimeSpan.FromHours(zone), sliding);

        foreach (var (clock, zone, sliding) in cases)
        {
            var ours = new RedisDistributedCache(connection, "", clock);
            await theirs.SetAsync("theirs", Value, TenMinutesBy(TimeProvider.System));
            await ours.SetAsync("ours", Value, TenMinutesBy(clock));

            Assert.Equal(Value, await ours.GetAsync("theirs"));
            await ours.RefreshAsync("theirs");
            foreach (var key in new[] { "theirs", "ours" })
            {
                var seconds = sliding is null ? 600 : 300;
                Assert.InRange((await connection.ExecuteAsync(RedisCommand.Create("TTL", key))).AsInt64(), seconds - 60, seconds);
            }

            Assert.Equal(Value, await theirs.GetAsync("ours"));

            DistributedCacheEntryOptions TenMinutesBy(TimeProvider writer) =>
                new() { AbsoluteExpiration = writer.GetUtcNow().AddMinutes(10).ToOffset(zone), SlidingExpiration = sliding };
        }
    }

    private static IHost Host(AnyTopology topology)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        topology.Configure(builder);
        builder.AddRedisDistributedCache("cache");
        builder.Services.AddHybridCache();
        return builder.Build();
    }
}
