using RedisTopologies.Testing;
using StackExchange.Redis;

namespace Explorer.Tests;

/// <summary>Explores actors that don't simply await each command. ExplorerLibraries.Tests also runs these tests.</summary>
[Trait("Duration", "Long")]
public sealed class CallStyleTests
{
    private static readonly ExplorerOptions NoFaults = new() { Faults = ExplorerFaults.None, HangTimeout = TimeSpan.FromSeconds(2) };

    [Theory]
    [InlineData("synchronous")]
    [InlineData("fire and forget")]
    [InlineData("background task")]
    [InlineData("thread switch")]
    [InlineData("large value")]
    public async Task A_lost_update_is_found_in_every_style(string style)
    {
        var failure = await Assert.ThrowsAsync<ExplorationException>(() => RedisExplorer.ExploreAsync(async run =>
        {
            var (a, b) = (await run.OpenAsync(), await run.OpenAsync());
            var item = new string('x', style == "large value" ? 3_000_000 : 1);
            async Task AddAsync(IDatabase db)
            {
                var value = (style == "synchronous" ? db.StringGet("n") : await db.StringGetAsync("n")) + item;
                await Task.CompletedTask.ConfigureAwait(style == "thread switch" ? ConfigureAwaitOptions.ForceYielding : default);
                _ = style == "synchronous" ? db.StringSet("n", value)
                    : style == "fire and forget" ? db.StringSet("n", value, flags: CommandFlags.FireAndForget)
                    : style == "background task" ? Task.Run(() => db.StringSetAsync("n", value)).IsCompleted
                    : await db.StringSetAsync("n", value);
            }

            await run.RaceAsync(() => AddAsync(a), () => AddAsync(b));
            Assert.Equal(2 * item.Length, await a.StringLengthAsync("n"));
        }));

        Assert.Equal("A.B.B.A", failure.Result.Token);
    }

    [Fact]
    public async Task An_optimistic_transaction_passes()
    {
        static async Task AddAsync(IDatabase db)
        {
            for (var isDone = false; !isDone;)
            {
                var (old, transaction) = (await db.StringGetAsync("n"), db.CreateTransaction());
                transaction.AddCondition(Condition.StringEqual("n", old));
                _ = transaction.StringSetAsync("n", (long)old + 1);
                isDone = await transaction.ExecuteAsync();
            }
        }

        await RedisExplorer.ExploreAsync(async run =>
        {
            var (a, b, check) = (await run.OpenAsync(), await run.OpenAsync(), await run.OpenAsync());
            var results = await run.TryRaceAsync(() => AddAsync(a), () => AddAsync(b));
            Assert.InRange((long)await check.StringGetAsync("n"), results.Count(result => result.Succeeded), 2);
        });
    }

    [Fact]
    public async Task A_spin_lock_has_a_finite_search()
    {
        var result = await RedisExplorer.ExploreAsync(
            async run =>
            {
                async Task AddAsync(IDatabase db)
                {
                    while (!await db.LockTakeAsync("lock", $"{Guid.NewGuid()}", TimeSpan.FromMinutes(5)))
                    {
                    }

                    await db.StringSetAsync("n", (long)await db.StringGetAsync("n") + 1);
                    await db.KeyDeleteAsync("lock");
                }

                var (a, b) = (await run.OpenAsync(), await run.OpenAsync());
                await run.RaceAsync(() => AddAsync(a), () => AddAsync(b));
                Assert.Equal(2, await a.StringGetAsync("n"));
            },
            NoFaults);

        Assert.Contains("polled", $"{result}");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_lock_that_outlives_its_holder_must_expire(bool expires)
    {
        var failure = await Record.ExceptionAsync(() => RedisExplorer.ExploreAsync(
            async run =>
            {
                async Task WorkAsync(IDatabase db)
                {
                    while (!await db.StringSetAsync("lock", 1, expires ? TimeSpan.FromMilliseconds(20) : null, When.NotExists))
                    {
                    }

                    await db.KeyDeleteAsync("lock");
                }

                var (a, b) = (await run.OpenAsync(), await run.OpenAsync());
                Assert.Contains(await run.TryRaceAsync(() => WorkAsync(a), () => WorkAsync(b)), result => result.Succeeded || !expires);
            },
            new() { Faults = ExplorerFaults.Crash }));

        Assert.True(expires ? failure is null : failure?.Message.Contains("never expires", StringComparison.Ordinal), failure?.Message);
    }

    [Fact]
    public async Task A_conditional_transaction_after_a_reset_does_not_hang()
    {
        static async Task WorkAsync(IDatabase db, string owner)
        {
            try
            {
                await db.LockTakeAsync("lock", owner, TimeSpan.FromMinutes(5));
                await db.StringIncrementAsync("n");
            }
            finally
            {
                await db.LockReleaseAsync("lock", owner);
            }
        }

        await Explore.PassesAsync(async run =>
        {
            var (a, b) = (await run.OpenAsync(), await run.OpenAsync());
            await run.TryRaceAsync(() => WorkAsync(a, "a"), () => WorkAsync(b, "b"));
        });
    }

    [Fact]
    public async Task A_consumer_that_polls_a_stream_has_a_finite_search()
    {
        var result = await RedisExplorer.ExploreAsync(
            async run =>
            {
                var (consumer, producer) = (await run.OpenAsync(), await run.OpenAsync());
                await consumer.StreamCreateConsumerGroupAsync("orders", "billing");
                await run.RaceAsync(
                    async () =>
                    {
                        while (await consumer.StreamReadGroupAsync("orders", "billing", "worker") is [])
                        {
                        }
                    },
                    () => producer.StreamAddAsync("orders", "id", 1));
            },
            NoFaults);

        Assert.Contains(result.Warnings, warning => warning.Contains("Actor A polled", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Reads_of_similar_keys_are_not_taken_for_polling()
    {
        await Assert.ThrowsAsync<ExplorationException>(() => RedisExplorer.ExploreAsync(
            async run =>
            {
                static async Task BookAsync(IDatabase db)
                {
                    var seat = 10_000_000;
                    while (await db.KeyExistsAsync($"seat:{seat}") || seat < 10_000_007)
                    {
                        seat++;
                    }

                    Assert.Equal(1, await db.StringIncrementAsync($"seat:{seat}"));
                }

                var (a, b) = (await run.OpenAsync(), await run.OpenAsync());
                await run.RaceAsync(() => BookAsync(a), () => BookAsync(b));
            },
            NoFaults with { AllowInconclusive = true }));
    }

    [Fact]
    public async Task The_message_handlers_of_two_clients_race_with_each_other()
    {
        var failure = await Assert.ThrowsAsync<ExplorationException>(() => RedisExplorer.ExploreAsync(async run =>
        {
            var (publisher, channel) = (await run.OpenAsync(), RedisChannel.Literal("orders"));
            foreach (var redis in new[] { await run.ConnectAsync(), await run.ConnectAsync() })
            {
                var (db, messages) = (redis.GetDatabase(), await redis.GetSubscriber().SubscribeAsync(channel));
                messages.OnMessage(async _ => await db.StringSetAsync("n", (long)await db.StringGetAsync("n") + 1));
            }

            await run.RaceAsync(() => publisher.PublishAsync(channel, 1));
            Assert.Equal(2, await publisher.StringGetAsync("n"));
        }));

        Assert.Matches(@"^A\.(M2\.M3|M3\.M2)\.M\d\.M\d$", failure.Result.Token);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_lost_wake_up_is_a_hang(bool subscribesFirst)
    {
        var failure = await Record.ExceptionAsync(() => RedisExplorer.ExploreAsync(
            async run =>
            {
                var (a, b, channel) = (await run.ConnectAsync(), await run.OpenAsync(), RedisChannel.Literal("ready"));
                await run.RaceAsync(
                    async () =>
                    {
                        var early = subscribesFirst ? await a.GetSubscriber().SubscribeAsync(channel) : null;
                        if (!await a.GetDatabase().KeyExistsAsync("result"))
                        {
                            await (early ?? await a.GetSubscriber().SubscribeAsync(channel)).ReadAsync();
                        }
                    },
                    () => Task.WhenAll(b.StringSetAsync("result", 1), b.PublishAsync(channel, 1)));
            },
            NoFaults));

        Assert.True(
            subscribesFirst ? failure is null : failure?.Message.Contains("A didn't finish", StringComparison.Ordinal), failure?.Message);
    }

    [Fact]
    public async Task A_blocking_command_gets_its_data_or_times_out_at_once()
    {
        await RedisExplorer.ExploreAsync(async run =>
        {
            var (a, b, jobs) = (await run.OpenAsync(), await run.OpenAsync(), 0);
            await run.RaceAsync(
                async () =>
                {
                    while (!(await a.ExecuteAsync("BLPOP", "jobs", 600)).IsNull)
                    {
                        jobs++;
                    }
                },
                () => b.ListRightPushAsync("jobs", "job"));
            Assert.Equal(1, jobs);
        });
    }

    [Theory]
    [InlineData(ExplorerFaults.Default, null)]
    [InlineData(ExplorerFaults.Expiration, "A.B-expiration")]
    [InlineData(ExplorerFaults.Eviction, "A.B-eviction")]
    [InlineData(ExplorerFaults.LossyFailover, "A.B-failover")]
    public async Task Only_the_optional_faults_break_a_lock(ExplorerFaults faults, string? token)
    {
        var failure = await Record.ExceptionAsync(() => RedisExplorer.ExploreAsync(
            async run =>
            {
                var (a, b, holders) = (await run.OpenAsync(), await run.OpenAsync(), 0);
                async Task TakeAsync(IDatabase db) => _ = await db.LockTakeAsync("lock", 1, TimeSpan.FromSeconds(30)) ? ++holders : 0;
                await run.TryRaceAsync(() => TakeAsync(a), () => TakeAsync(b));
                Assert.InRange(holders, 0, 1);
            },
            new() { Faults = faults }));

        Assert.Equal(token, failure is null ? null : Assert.IsType<ExplorationException>(failure).Result.Token);
    }

    [Fact]
    public async Task A_crash_can_follow_an_access()
    {
        var failure = await Assert.ThrowsAsync<ExplorationException>(() => RedisExplorer.ExploreAsync(
            async run =>
            {
                var (db, check, isSaved) = (await run.OpenAsync(), await run.OpenAsync(), false);
                await run.TryRaceAsync(async () =>
                {
                    await run.AccessAsync("database");
                    isSaved = true;
                    await db.ListRightPushAsync("events", "saved");
                });
                Assert.Equal(isSaved, await check.KeyExistsAsync("events"));
            },
            new() { Faults = ExplorerFaults.Crash }));

        Assert.Equal("A-crash", failure.Result.Token);
    }
}
