using RedisTopologies.Testing;
using StackExchange.Redis;

namespace Testing.Tests.Samples;

/// <summary>Runs the examples in docs/guides/find-races.md.</summary>
public sealed class BankTests
{
    [Fact]
    public async Task Half_of_a_transfer_is_shown_in_a_trace()
    {
        var failure = await Assert.ThrowsAsync<ExplorationException>(async () =>
        {
            await RedisExplorer.ExploreAsync(async run =>
            {
                var bank = new Bank(await run.ConnectAsync());
                run.AddInvariant(async redis => Assert.Equal(0, await new Bank(redis).GetTotalAsync()));
                await run.RaceAsync(
                    () => bank.TransferAsync("checking", "savings", 30),
                    () => bank.TransferAsync("savings", "checking", 10));
            });
        });

        Assert.Contains("  1     A      DECRBY checking 30  -30    crash  BankTests.cs:", failure.Message);
        Assert.Equal("shared:A-crash", failure.Result.Token);
    }

    [Fact]
    public Task Declared_state_counts_as_shared() => RedisExplorer.ExploreAsync(run =>
    {
        var prices = new FakePrices(run);
        return run.RaceAsync(prices.GetPriceAsync, prices.GetPriceAsync);
    });
}

public class Bank(IConnectionMultiplexer redis)
{
    private readonly IDatabase _db = redis.GetDatabase();

    public async Task TransferAsync(string from, string to, long amount)
    {
        await _db.StringDecrementAsync(from, amount);
        await _db.StringIncrementAsync(to, amount);
    }

    public async Task<long> GetTotalAsync() => (await _db.StringGetAsync(["checking", "savings"])).Sum(balance => (long)balance);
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
