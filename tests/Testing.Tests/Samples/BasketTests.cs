using RedisTopologies.Testing;
using StackExchange.Redis;

namespace Testing.Tests.Samples;

/// <summary>Runs the examples in docs/guides/find-races.md.</summary>
public sealed class BasketTests
{
    [Fact]
    public async Task A_lost_item_is_shown_in_a_trace()
    {
        var failure = await Assert.ThrowsAsync<ExplorationException>(async () =>
        {
            await RedisExplorer.ExploreAsync(async run =>
            {
                var (a, b) = (new Basket(await run.ConnectAsync()), new Basket(await run.ConnectAsync()));
                await run.RaceAsync(() => a.AddAsync("book"), () => b.AddAsync("pen"));
                Assert.Equal(2, await a.CountAsync());
            });
        });

        Assert.Contains("  4     A      SET basket book;  OK            BasketTests.cs:", failure.Message);
    }

    [Fact]
    public Task An_acknowledged_item_is_added_once() => RedisExplorer.ExploreAsync(async run =>
    {
        var (a, check) = (new Basket(await run.ConnectAsync()), new Basket(await run.ConnectAsync()));
        var results = await run.TryRaceAsync(() => a.AddAsync("book"));
        Assert.InRange(await check.CountAsync(), results[0].Succeeded ? 1 : 0, 1);
    });

    [Fact]
    public Task Declared_state_counts_as_shared() => RedisExplorer.ExploreAsync(run =>
    {
        var prices = new FakePrices(run);
        return run.RaceAsync(prices.GetPriceAsync, prices.GetPriceAsync);
    });
}

public class Basket(IConnectionMultiplexer redis)
{
    private readonly IDatabase _db = redis.GetDatabase();

    public async Task AddAsync(string item) => await _db.StringSetAsync("basket", $"{await _db.StringGetAsync("basket")}{item};");

    public async Task<int> CountAsync() => $"{await _db.StringGetAsync("basket")}".Count(c => c == ';');
}

public class FakePrices(ExplorerRun run)
{
    public decimal Price { get; set; }

    public async Task<decimal> GetPriceAsync()
    {
        await run.AccessAsync("database");
        return Price;
    }
}
