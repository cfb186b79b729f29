using Polly;
using RedisTopologies.Testing;
using StackExchange.Redis;

namespace Explorer.Tests;

/// <summary>Explores code that uses <see cref="ExplorerRun.TimeProvider"/>.</summary>
[Trait("Duration", "Long")]
public sealed class ClockTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Fact]
    public async Task A_retry_after_a_long_delay_is_explored()
    {
        var failure = await Explore.BugAndFixAsync(async (run, isFixed) =>
        {
            var db = await run.OpenAsync();
            var pipeline = new ResiliencePipelineBuilder { TimeProvider = run.TimeProvider }
                .AddRetry(new() { Delay = Hour }).AddTimeout(Second).Build();
            await run.RaceAsync(async () => await pipeline.ExecuteAsync(async token =>
                await (isFixed ? db.StringSetAsync("n", 1) : (Task)db.StringIncrementAsync("n")).WaitAsync(token)));
            Assert.Equal(1, await db.StringGetAsync("n"));
        });

        Assert.Equal("A-drop-reply.A.A", failure.Token);
        Assert.Contains("(delay) 3600 s", $"{failure}");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Delays_hide_no_order_and_cause_no_timeout_in_another_actor(bool shares)
    {
        SortedSet<string> orders = new(StringComparer.Ordinal);
        await Explore.PassesAsync(
            async run =>
            {
                async Task AppendAsync(IDatabase db, string value, TimeSpan delay)
                {
                    using var timeout = new CancellationTokenSource(3 * delay, run.TimeProvider);
                    for (var i = 0; i < 2; i++)
                    {
                        await Task.Delay(delay, run.TimeProvider, timeout.Token);
                        await db.StringAppendAsync("order", value);
                    }
                }

                var (a, b) = (await run.OpenAsync(), await run.OpenAsync());
                await run.RaceAsync(() => AppendAsync(a, "a", Second), () => AppendAsync(shares ? a : b, "b", Hour));
                orders.Add($"{await a.StringGetAsync("order")}");
            },
            Explore.NoFaults);

        Assert.Equal(["aabb", "abab", "abba", "baab", "baba", "bbaa"], orders);
    }

    [Theory]
    [InlineData(false, ExplorerFaults.None)]
    [NightlyData(true, ExplorerFaults.DropRequest)]
    public Task A_lock_expires_only_if_its_holder_takes_too_long(bool shares, ExplorerFaults faults) => Explore.BugAndFixAsync(
        async (run, isFixed) =>
        {
            var (a, b, holders) = (await run.OpenAsync(), await run.OpenAsync(), 0);
            async Task WorkAsync(IDatabase db)
            {
                while (!await db.LockTakeAsync("lock", 1, 2.5 * Second))
                {
                    await Task.Delay(Second, run.TimeProvider);
                }

                Assert.Equal(1, ++holders);
                await Task.Delay(isFixed ? Second : Hour, run.TimeProvider);
                holders--;
                await db.KeyDeleteAsync("lock");
            }

            await run.RaceAsync(() => WorkAsync(a), () => WorkAsync(shares ? a : b));
        },
        new() { Faults = faults });

    [Fact]
    public Task A_poller_gives_up_while_the_holder_is_in_a_long_delay() => Explore.FailsAsync(
        async run =>
        {
            var (a, b) = (await run.OpenAsync(), await run.OpenAsync());
            await run.RaceAsync(
                async () =>
                {
                    await Task.Delay(Hour, run.TimeProvider);
                    await a.StringSetAsync("ready", 1);
                },
                async () =>
                {
                    for (var attempt = 0; !await b.KeyExistsAsync("ready"); attempt++)
                    {
                        Assert.InRange(attempt, 0, 8);
                        await Task.Delay(Second, run.TimeProvider);
                    }
                });
        },
        Explore.NoFaults);

    [Fact]
    public async Task A_timeout_elapses_only_when_nothing_else_can_happen()
    {
        SortedSet<string> seen = new(StringComparer.Ordinal);
        await Explore.PassesAsync(
            async run =>
            {
                var (a, b, channel) = (await run.ConnectAsync(), await run.OpenAsync(), RedisChannel.Literal("ready"));
                var messages = await a.GetSubscriber().SubscribeAsync(channel);
                var results = await run.TryRaceAsync(
                    async () =>
                    {
                        await messages.ReadAsync().AsTask().WaitAsync(Hour, run.TimeProvider);
                        await run.AccessAsync("result");
                    },
                    () => b.PublishAsync(channel, 1));
                seen.Add($"{results[1].Succeeded} {results[0].Exception?.GetType().Name}");
            },
            new() { Faults = ExplorerFaults.DropRequest });

        Assert.Equal(["False TimeoutException", "True "], seen);
    }

    [Fact]
    public async Task Background_delays_elapse_until_a_limit()
    {
        var result = await Explore.PassesAsync(
            async run =>
            {
                var db = await run.OpenAsync();
                await run.RaceAsync(() => Task.FromResult(
                    run.Own(run.TimeProvider.CreateTimer(_ => _ = db.StringIncrementAsync("n"), state: null, Hour, Hour))));
                Assert.Equal(5, await db.StringGetAsync("n"));
            },
            Explore.NoFaults);

        Assert.Contains("started a timer", Assert.Single(result.Warnings));
    }

    [Fact]
    [Trait("Tier", "Nightly")]
    public Task A_long_wait_for_the_lock_of_a_crashed_actor_is_explored_to_its_end() => Explore.BugAndFixAsync(
        async (run, isFixed) =>
        {
            async Task WorkAsync(IDatabase db)
            {
                for (var attempt = 0; !await db.LockTakeAsync("lock", 1, 200 * Second); attempt++)
                {
                    Assert.InRange(attempt, 0, isFixed ? 250 : 150);
                    await Task.Delay(Second, run.TimeProvider);
                }

                await db.StringIncrementAsync("n");
                await db.KeyDeleteAsync("lock");
            }

            var (a, b) = (await run.OpenAsync(), await run.OpenAsync());
            await run.RaceAsync(() => WorkAsync(a), () => WorkAsync(b));
        },
        new() { Faults = ExplorerFaults.Crash });

    [Fact]
    public Task A_leftover_delay_expires_no_key() => Explore.PassesAsync(async run =>
    {
        var db = await run.OpenAsync();
#pragma warning disable CA2027 // The timer that keeps running is what this tests.
        await run.RaceAsync(() => Task.WhenAny(db.StringSetAsync("n", 1, Second), Task.Delay(Hour, run.TimeProvider)).Unwrap());
#pragma warning restore CA2027
        Assert.True(await db.KeyExistsAsync("n"));
    });

    [Fact]
    public async Task A_wait_for_a_timer_from_the_setup_is_incomplete()
    {
        var result = await Explore.ExpectAsync(
            ExplorationOutcome.Incomplete,
            async run =>
            {
                var (db, timer) = (await run.OpenAsync(), run.Own(new PeriodicTimer(Hour, run.TimeProvider)));
                await run.RaceAsync(
                    async () => await db.StringSetAsync("n", await timer.WaitForNextTickAsync()), () => db.StringIncrementAsync("n"));
            },
            Explore.NoFaults);

        Assert.Contains("Create the timer inside an actor", $"{result}");
    }

    [Fact]
    public Task Delays_outside_the_race_advance_both_clocks() => Explore.PassesAsync(async run =>
    {
        var db = await run.OpenAsync();
        await db.StringSetAsync("n", 1, 3 * Hour);
        var start = run.TimeProvider.GetUtcNow();
        await Task.Delay(Hour, run.TimeProvider);
        await run.RaceAsync(() => db.StringIncrementAsync("n"));
        await Task.Delay(Hour, run.TimeProvider);
        Assert.Equal((0, 2 * Hour, Hour), (start.Second, run.TimeProvider.GetUtcNow() - start, await db.KeyTimeToLiveAsync("n")));
    });
}
