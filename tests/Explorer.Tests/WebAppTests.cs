using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RedisTopologies.Testing;
using StackExchange.Redis;

namespace Explorer.Tests;

/// <summary>Explores two requests to one app. Aspire's client connects during the first request, and registers a profiler.</summary>
[Trait("Duration", "Long")]
public sealed class WebAppTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Each_command_belongs_to_the_actor_that_sent_the_request(bool usesKestrel)
    {
        var failure = await Explore.BugAndFixAsync((run, isFixed) => AddItemsAsync(run, isFixed, usesKestrel));

        Assert.Equal("shared:A.B.B.A", failure.Token);
        Assert.Matches(@"3 +B +SET basket pen .*\n +4 +A +SET basket book ", $"{failure}");
    }

    private static async Task AddItemsAsync(ExplorerRun run, bool isFixed, bool usesKestrel)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        _ = usesKestrel ? builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0") : builder.WebHost.UseTestServer();
        builder.Services.AddRouting();
        builder.AddRedisClient("cache", settings => settings.ConnectionString = run.CreateConnectionString());
        var app = run.Own(builder.Build());
        app.MapPost("/{item}", async (string item, IConnectionMultiplexer redis) =>
        {
            var db = redis.GetDatabase();
            await (isFixed
                ? db.StringAppendAsync("basket", item)
                : (Task)db.StringSetAsync("basket", await db.StringGetAsync("basket") + item));
        });
        await app.StartAsync();

        var client = run.Own(usesKestrel
            ? new(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new(app.Urls.First()) }
            : app.GetTestClient());
        async Task AddAsync(string item) => (await client.PostAsync(item, content: null)).EnsureSuccessStatusCode();
        await run.RaceAsync(() => AddAsync("book"), () => AddAsync("pen"));
        Assert.Equal("bookpen".Length, await (await run.OpenAsync()).StringLengthAsync("basket"));
    }
}
