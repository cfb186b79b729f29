using RedisTopologies.Testing;
using StackExchange.Redis;

namespace Explorer.Tests;

/// <summary>Explores code with real delays, which must never make a partial search pass.</summary>
[Trait("Duration", "Long")]
public sealed class RealDelayTests
{
    private static readonly TimeSpan Delay = TimeSpan.FromMilliseconds(400);

    [Fact]
    public async Task A_slow_actor_can_still_go_first()
    {
        var failure = await Explore.FailsAsync(
            async run =>
            {
                var (a, b) = (await run.OpenAsync(), await run.OpenAsync());
                await run.RaceAsync(
                    () => Task.WhenAll(a.StringAppendAsync("order", "a"), a.StringAppendAsync("order", "a")),
                    () => AppendLaterAsync(b, Delay));
                Assert.NotEqual("aba", $"{await a.StringGetAsync("order")}");
            },
            Explore.NoFaults);

        Assert.Equal("A.B.A", failure.Token);
    }

    /// <summary>HybridCache connects and reads in the background, and a busy machine can delay that read.</summary>
    [Fact]
    public async Task The_first_race_waits_for_a_late_command_of_the_setup()
    {
        var (delay, hasStartedEarly) = (TimeSpan.Zero, false);
        async Task ReadLaterAsync(string connectionString)
        {
            var multiplexer = await ConnectionMultiplexer.ConnectAsync(connectionString);
            await Task.Delay(delay);
            delay = TimeSpan.Zero;
            await multiplexer.GetDatabase().StringGetAsync("version");
        }

        async Task ScenarioAsync(ExplorerRun run)
        {
            var (a, b) = (await run.OpenAsync(), await run.OpenAsync());
            _ = Record.ExceptionAsync(() => ReadLaterAsync(run.CreateConnectionString()));
            await run.RaceAsync(() => IncrementAsync(a), () => IncrementAsync(b));
        }

        Task IncrementAsync(IDatabase db)
        {
            hasStartedEarly |= delay > TimeSpan.Zero;
            return db.StringIncrementAsync("n");
        }

        // Warm up first, so that JIT compilation doesn't hide the delay.
        await Explore.PassesAsync(ScenarioAsync, Explore.NoFaults);
        delay = TimeSpan.FromMilliseconds(40);
        await Explore.PassesAsync(ScenarioAsync, Explore.NoFaults);

        Assert.False(hasStartedEarly);
    }

    [Fact]
    public Task An_abandoned_retry_is_incomplete() => AssertIncompleteAsync("Actor A didn't finish", ExplorerFaults.DropReply, async run =>
    {
        var db = await run.OpenAsync();
        await run.TryRaceAsync(async () => await (await Record.ExceptionAsync(() => db.StringAppendAsync("order", "b")) is null
            ? Task.CompletedTask
            : AppendLaterAsync(db, TimeSpan.FromHours(1))));
    });

    [Fact]
    public Task Delayed_background_work_is_incomplete() => AssertIncompleteAsync("background work", ExplorerFaults.None, async run =>
    {
        var db = await run.OpenAsync();
        await run.RaceAsync(async () =>
        {
            await db.KeyDeleteAsync("order");
            _ = Record.ExceptionAsync(() => AppendLaterAsync(db, Delay));
        });
    });

    [Fact]
    public Task A_delay_beside_a_lock_is_incomplete() => AssertIncompleteAsync("orders were skipped", ExplorerFaults.None, async run =>
    {
        var (a, b, written) = (await run.OpenAsync(), await run.OpenAsync(), new TaskCompletionSource<long>());
        await run.RaceAsync(
            async () => written.SetResult(await a.StringAppendAsync("order", "a")),
            async () =>
            {
                await written.Task;
                await b.KeyExistsAsync("order");
                await AppendLaterAsync(b, 2 * Delay);
            });
    });

    [Fact]
    public async Task An_actor_that_waits_for_the_lock_of_a_crashed_one_continues_when_it_expires()
    {
        var failure = await Explore.FailsAsync(
            async run =>
            {
                var (a, b) = (await run.OpenAsync(), await run.OpenAsync());
                await a.LockTakeAsync("lock", "a", TimeSpan.FromHours(1));
                await run.RaceAsync(
                    () => Task.WhenAll(a.StringSetAsync("partial", 1), a.KeyDeleteAsync(["partial", "lock"])),
                    async () =>
                    {
                        while (!await b.LockTakeAsync("lock", "b", TimeSpan.FromHours(1)))
                        {
                        }

                        Assert.False(await b.KeyExistsAsync("partial"));
                    });
            },
            new() { Faults = ExplorerFaults.Crash, HangTimeout = 5 * Delay });

        Assert.StartsWith("A-crash.B", failure.Token);
    }

    [Theory]
    [InlineData(false)]
    [NightlyData(true)]
    public Task A_wait_can_end_before_its_real_timeout(bool usesDelay) => Explore.ExpectAsync(
        ExplorationOutcome.Failed,
        async run =>
        {
            var (a, b, channel) = (await run.OpenAsync(), await run.ConnectAsync(), RedisChannel.Literal("ready"));
            await run.RaceAsync(
                () => a.PublishAsync(channel, 1),
                async () =>
                {
                    var message = (await b.GetSubscriber().SubscribeAsync(channel)).ReadAsync().AsTask();
                    await Task.WhenAny(message, usesDelay ? Task.Delay(4 * Delay) : message.WaitAsync(4 * Delay));
                    Assert.False(message.IsCompleted);
                });
        },
        Explore.NoFaults);

    private static async Task AppendLaterAsync(IDatabase db, TimeSpan delay)
    {
        await Task.Delay(delay);
        await db.StringAppendAsync("order", "b");
    }

    private static async Task AssertIncompleteAsync(string reason, ExplorerFaults faults, Func<ExplorerRun, Task> scenario)
    {
        var result = await Explore.ExpectAsync(ExplorationOutcome.Incomplete, scenario, new() { Faults = faults, HangTimeout = 5 * Delay });
        Assert.All([reason, "run.TimeProvider"], term => Assert.True($"{result}".Contains(term), $"{result}"));
    }
}
