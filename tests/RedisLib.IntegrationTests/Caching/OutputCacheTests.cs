using System.Buffers;
using System.IO.Pipelines;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using RedisLib.Caching;
using RedisLib.IntegrationTests.Modes;
using TestServers;

namespace RedisLib.IntegrationTests.Caching;

public sealed class OutputCacheTests
{
    /// <summary>
    /// The maximum time to wait for a failover. The limit is generous because failover speed is measured by the benchmarks, not by these
    /// tests.
    /// </summary>
    private static readonly TimeSpan FailoverDeadline = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Theory]
    [MemberData(nameof(AnyTopology.Modes), MemberType = typeof(AnyTopology))]
    [Trait("Duration", "Long")]
    public async Task Responses_are_cached_until_they_expire_or_are_evicted_by_tag(RedisMode mode)
    {
        await using var topology = await AnyTopology.CreateAsync(mode);
        await using var connection = topology.ConnectWithLongTimeouts();
        var store = new RedisOutputCacheStore(connection, "shop:", TimeProvider.System);
        await store.SetAsync("apples", [1], ["fruit", "red"], Hour, CancellationToken.None);
        await store.SetAsync("pears", [2], ["fruit"], Hour, CancellationToken.None);
        await store.SetAsync("beets", new ReadOnlySequence<byte>([3]), new[] { "red" }, Hour, CancellationToken.None);
        await store.SetAsync("brief", [4], null, TimeSpan.FromMilliseconds(50), CancellationToken.None);

        Assert.Equal([1], await store.GetAsync("apples", CancellationToken.None));
        var pipe = new Pipe();
        Assert.True(await store.TryGetAsync("beets", pipe.Writer, CancellationToken.None));
        Assert.Equal([3], (await pipe.Reader.ReadAsync()).Buffer.ToArray());
        Assert.False(await store.TryGetAsync("nothing", pipe.Writer, CancellationToken.None));
        await Eventually.Is(async () => await store.GetAsync("brief", CancellationToken.None) is null);

        await store.EvictByTagAsync("fruit", CancellationToken.None);

        Assert.Null(await store.GetAsync("apples", CancellationToken.None));
        Assert.Null(await store.GetAsync("pears", CancellationToken.None));
        Assert.Equal([3], await store.GetAsync("beets", CancellationToken.None));
        await store.EvictByTagAsync("nobody's", CancellationToken.None);
    }

    [Theory]
    [MemberData(nameof(AnyTopology.Modes), MemberType = typeof(AnyTopology))]
    [Trait("Duration", "Long")]
    public async Task A_tag_drops_expired_responses_and_outlives_its_last_response(RedisMode mode)
    {
        await using var topology = await AnyTopology.CreateAsync(mode);
        await using var connection = topology.ConnectWithLongTimeouts();
        var store = new RedisOutputCacheStore(connection, "", TimeProvider.System);
        var tomorrow = new RedisOutputCacheStore(connection, "", new SkewedClock(TimeSpan.FromDays(1)));

        await store.SetAsync("long", [1], ["tag"], Hour, CancellationToken.None);
        await store.SetAsync("short", [1], ["tag"], TimeSpan.FromSeconds(1), CancellationToken.None);
        Assert.InRange((await connection.ExecuteAsync(RedisCommand.Create("PTTL", "output-tag:tag"))).AsInt64(), 3_600_000, 3_660_000);
        Assert.Equal(2, (await connection.ExecuteAsync(RedisCommand.Create("ZCARD", "output-tag:tag"))).AsInt64());

        // A web server whose clock is ahead must remove only the expired response from the tag.
        var expired = TimeProvider.System.GetUtcNow().AddSeconds(-30).ToUnixTimeMilliseconds();
        await connection.ExecuteAsync(RedisCommand.Create("ZADD", "output-tag:tag", expired, "short"));
        await tomorrow.SetAsync("new", [1], ["tag"], 2 * Hour, CancellationToken.None);
        var known = await connection.ExecuteAsync(RedisCommand.Create("ZRANGE", "output-tag:tag", 0, -1));
        Assert.Equal(["long", "new"], known.AsArray().Select(key => key.AsString()));
    }

    [Theory]
    [MemberData(nameof(AnyTopology.Modes), MemberType = typeof(AnyTopology))]
    [Trait("Duration", "Long")]
    public async Task Pages_are_served_during_a_failover_and_shared_again_afterward(RedisMode mode)
    {
        await using var topology = await AnyTopology.CreateAsync(mode);
        await using var first = await StartAsync(topology, "first");
        await using var second = await StartAsync(topology, "second");
        using var http = new HttpClient();
        var requests = 0;
        await Eventually.Is(IsSharedAsync);

        var losing = topology.KillMasterAsync("page");
        await Eventually.Is(async () => await IsSharedAsync() && losing.IsCompletedSuccessfully, FailoverDeadline);
        await losing;

        // Requests must succeed even during the failover. A page is shared if the second app serves the response that the first app
        // rendered.
        async Task<bool> IsSharedAsync()
        {
            var page = $"page-{requests++}";
            return await GetAsync(first, page) == "first" && await GetAsync(second, page) == "first";
        }

        async Task<string> GetAsync(WebApplication application, string page)
        {
            using var response = await http.GetAsync($"{application.Urls.Single()}/{page}");
            Assert.Equal(HttpStatusCode.OK, response.StatusCode);
            return await response.Content.ReadAsStringAsync();
        }
    }

    /// <summary>Starts a web app whose pages return the name of the app that rendered them.</summary>
    private static async Task<WebApplication> StartAsync(AnyTopology topology, string name)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        topology.Configure(builder);
        builder.AddRedisOutputCache("cache");
        var application = builder.Build();
        application.UseOutputCache();
        application.MapGet("/{page}", (string page) => name).CacheOutput(policy => policy.SetVaryByHost(false).Tag("pages").Expire(Hour));
        await application.StartAsync();
        return application;
    }
}
