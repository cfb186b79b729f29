using RedisTopologies.Testing;

namespace Explorer.Tests;

/// <summary>Checks that a lost expiration is found for any key name, and that a pass names the keys that could have expired.</summary>
public sealed class ExpirationTests
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    [Theory]
    [InlineData("GUID")]
    [InlineData("number")]
    [InlineData("letters")]
    [InlineData("window")]
    public async Task A_lost_expiration_is_found_whatever_the_key_is_called(string naming)
    {
        var (random, names) = (new Random(1), 0);
        string CreateName() => naming switch
        {
            "GUID" => $"key_{new Guid(random.GetHexString(32))}",
            "number" => $"{random.Next(1_000_000)}",
            "letters" => random.GetString("ghijklmnopqrstuvwxyz", 9),
            _ => $"key:{names / 6}:{names++ % 2}",
        };

        var failure = await Explore.BugAndFixAsync(
            async (run, isFixed) =>
            {
                var (db, rate, total) = (await run.OpenAsync(), CreateName(), CreateName());
                await run.RaceAsync(async () =>
                {
                    await db.StringIncrementAsync(total);
                    await (isFixed ? db.StringSetAsync(rate, 1, Minute) : (Task)db.StringIncrementAsync(rate));
                    await db.KeyExpireAsync(rate, Minute);
                });
            },
            new() { Faults = ExplorerFaults.Crash });

        Assert.Equal("A.A-crash", failure.Token);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_key_that_only_some_orders_create_needs_an_expiration_only_if_the_code_sets_one(bool expires)
    {
        var result = await Explore.ExpectAsync(expires ? ExplorationOutcome.Failed : ExplorationOutcome.Passed, async run =>
        {
            var (a, b, key) = (await run.OpenAsync(), await run.OpenAsync(), $"conflict:{Guid.NewGuid()}");
            await run.RaceAsync(
                () => Task.WhenAll(a.StringSetAsync("busy", 1), a.KeyDeleteAsync("busy")),
                async () => _ = await b.KeyExistsAsync(["busy", key]) > 0 && await b.StringSetAsync(key, 1)
                    && expires && await b.KeyExpireAsync(key, Minute));
        });

        Assert.Contains(expires ? "was left without an expiration" : "'conflict:*' appeared without an expiration", $"{result}");
    }

    [Fact]
    public async Task A_pass_names_a_key_whose_expiration_is_always_overwritten()
    {
        var result = await Explore.PassesAsync(async run =>
        {
            var db = await run.OpenAsync();
            await db.StringSetAsync("session", 1, Minute);
            await run.RaceAsync(() => db.StringSetAsync("session", 2));
        });

        Assert.Contains("'session' had an expiration and lost it", $"{result}");
    }

    [Theory]
    [InlineData(1, ExplorerFaults.None, "add ExplorerFaults.Expiration")]
    [InlineData(5, ExplorerFaults.Expiration, "increase MaxPause")]
    public async Task A_pass_names_the_option_that_finds_an_expiration_bug(int minutes, ExplorerFaults faults, string advice)
    {
        async Task CountAsync(ExplorerRun run)
        {
            var db = await run.OpenAsync();
            await db.StringSetAsync("hits", 1, minutes * Minute);
            await run.RaceAsync(async () => _ = await db.KeyExistsAsync("hits") ? await db.StringIncrementAsync("hits") : 0);
        }

        var warning = Assert.Single((await Explore.PassesAsync(CountAsync, new() { Faults = faults })).Warnings);

        Assert.All(["'hits'", advice], term => Assert.Contains(term, warning));
        await Explore.FailsAsync(CountAsync, new() { Faults = ExplorerFaults.Expiration, MaxPause = minutes * Minute });
    }
}
