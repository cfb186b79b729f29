using RedisTopologies.Testing;
using StackExchange.Redis;

namespace Explorer.Tests;

/// <summary>Explores actors that share one multiplexer. ExplorerLibraries.Tests also runs these tests.</summary>
[Trait("Duration", "Long")]
public sealed class SharedConnectionTests
{
    private static readonly string[] RepeatedStyles = ["await", "synchronous", "pipeline", "batch"];

    [Theory]
    [InlineData("await")]
    [InlineData("synchronous")]
    [InlineData("pipeline")]
    [InlineData("fire and forget")]
    [InlineData("batch")]
    [InlineData("ping")]
    public async Task Every_order_is_tried(string style)
    {
        SortedSet<string> orders = new(StringComparer.Ordinal);
        await Explore.PassesAsync(
            async run =>
            {
                var db = await run.OpenAsync();
                await run.RaceAsync(() => AppendTwiceAsync(db, "a", style), () => AppendTwiceAsync(db, "b", style));
                orders.Add($"{await db.StringGetAsync("order")}");
            },
            Explore.NoFaults);

        Assert.Equal(["aabb", "abab", "abba", "baab", "baba", "bbaa"], orders);
    }

    [Fact]
    public async Task A_batch_is_not_a_transaction()
    {
        var failure = await Explore.BugAndFixAsync(async (run, isFixed) =>
        {
            var db = await run.OpenAsync();
            await run.RaceAsync(
                () =>
                {
                    var batch = isFixed ? db.CreateTransaction() : db.CreateBatch();
                    var writes = Task.WhenAll(batch.StringSetAsync("left", 1), batch.StringSetAsync("right", 1));
                    return batch is ITransaction transaction ? transaction.ExecuteAsync() : Task.WhenAll(Task.Run(batch.Execute), writes);
                },
                async () => Assert.Single((await db.StringGetAsync(["left", "right"])).Distinct()));
        });

        Assert.Equal("shared:A.B.A", failure.Token);
    }

    [Fact]
    public Task A_batch_keeps_its_database_and_its_replies() => Explore.PassesAsync(async run =>
    {
        var redis = await run.ConnectAsync();
        async Task CountAsync(int database)
        {
            var batch = redis.GetDatabase(database).CreateBatch();
            var counts = Task.WhenAll(batch.StringIncrementAsync("n", database), batch.StringIncrementAsync("n", database));
            batch.Execute();
            Assert.Equal(new long[] { database, 2 * database }, await counts);
            await run.AccessAsync("counts");
        }

        await run.RaceAsync(() => CountAsync(3), () => CountAsync(5));
    });

    [Theory]
    [InlineData("condition")]
    [InlineData("semaphore")]
    [InlineData("Redis lock")]
    public async Task A_lost_update_is_found_and_each_fix_passes(string fix)
    {
        var failure = await Explore.BugAndFixAsync(async (run, isFixed) =>
        {
            var (db, semaphore, added) = (await run.OpenAsync(), new SemaphoreSlim(1), 0);
            async Task AddAsync() => Interlocked.Add(ref added, await TryAddAsync(db, semaphore, isFixed ? fix : null) ? 1 : 0);
            run.AddInvariant(async redis => Assert.InRange((int)await redis.GetDatabase().StringGetAsync("n"), added, 2));
            await run.RaceAsync(AddAsync, AddAsync);
        });

        Assert.Equal("shared:A.B.B.A", failure.Token);
    }

    [Fact]
    public async Task Either_actor_can_take_a_lock_in_memory_first()
    {
        var failure = await Explore.FailsAsync(async run =>
        {
            var (db, gate, last) = (await run.OpenAsync(), new Lock(), string.Empty);
            Task WorkAsync(string name)
            {
                lock (gate)
                {
                    db.StringSet(last = name, 1);
                    return Task.CompletedTask;
                }
            }

            await run.RaceAsync(() => WorkAsync("a"), () => WorkAsync("b"));
            Assert.Equal("b", last);
        });

        Assert.Equal("shared:locks:B.B.A.A", failure.Token);
    }

    [Fact]
    public async Task A_semaphore_is_taken_in_every_order_although_the_keys_are_unrelated()
    {
        SortedSet<string> orders = new(StringComparer.Ordinal);
        await Explore.PassesAsync(
            async run =>
            {
                var (db, semaphore, order) = (await run.OpenAsync(), new SemaphoreSlim(1), string.Empty);
                async Task WorkAsync(string name)
                {
                    await semaphore.WaitAsync();
                    await db.StringIncrementAsync(name);
                    order += name;
                    semaphore.Release();
                }

                await run.RaceAsync(() => WorkAsync("a"), () => WorkAsync("b"), () => WorkAsync("c"));
                orders.Add(order);
            },
            Explore.NoFaults);

        Assert.Equal(["abc", "acb", "bac", "bca", "cab", "cba"], orders);
    }

    [Fact]
    public async Task A_crash_stops_every_unfinished_actor_and_an_error_affects_only_one()
    {
        SortedSet<string> seen = new(StringComparer.Ordinal);
        await Explore.PassesAsync(
            async run =>
            {
                var (db, check) = (await run.OpenAsync(), await run.OpenAsync());
                var results = await run.TryRaceAsync(() => db.StringIncrementAsync("n"), () => db.StringIncrementAsync("n"));
                seen.Add($"{string.Join(' ', results.Select(result => result.Outcome).Order())} {await check.StringGetAsync("n")}");
            },
            new() { Faults = ExplorerFaults.Crash | ExplorerFaults.ErrorReply });

        Assert.Equal(["Succeeded Failed 1", "Succeeded Succeeded 2", "Succeeded Unknown 2", "Unknown Unknown 1"], seen);
    }

    [Fact]
    public Task A_handler_races_with_the_actor_whose_client_it_uses() => Explore.FailsAsync(
        async run =>
        {
            var (db, channel) = (await run.OpenAsync(), RedisChannel.Literal("orders"));
            (await db.Multiplexer.GetSubscriber().SubscribeAsync(channel)).OnMessage(_ => AppendTwiceAsync(db, "m", "await"));
            await run.RaceAsync(async () =>
            {
                await db.PublishAsync(channel, 1);
                await db.StringAppendAsync("order", "a");
            });
            Assert.NotEqual("mma", $"{await db.StringGetAsync("order")}");
        },
        Explore.NoFaults);

    [Fact]
    public async Task A_transaction_that_bypasses_the_hooks_is_inconclusive()
    {
        var result = await Explore.ExpectAsync(
            ExplorationOutcome.SharedConnection,
            async run =>
            {
                var db = await run.OpenAsync();
                Task AddWithoutContextAsync()
                {
                    var transaction = db.CreateTransaction();
                    _ = transaction.StringIncrementAsync("n");
                    using (ExecutionContext.SuppressFlow())
                    {
                        return Task.Run(() => transaction.ExecuteAsync());
                    }
                }

                await run.RaceAsync(AddWithoutContextAsync, () => db.StringIncrementAsync("n"));
            },
            Explore.NoFaults);

        Assert.Contains("once for each actor", $"{result}");
    }

    [Fact]
    public Task A_version_1_token_replays_on_a_shared_connection() => Explore.ExpectAsync(
        ExplorationOutcome.Failed,
        async run =>
        {
            var db = await run.OpenAsync();
            await run.RaceAsync(() => AppendTwiceAsync(db, "a", "await"), () => AppendTwiceAsync(db, "b", "await"));
            Assert.NotEqual("abab", $"{await db.StringGetAsync("order")}");
        },
        new() { Replay = "A.B.A.B" });

    [Fact]
    [Trait("Tier", "Nightly")]
    public Task A_hundred_searches_that_run_alongside_others_have_identical_results() => Task.WhenAll(
        RepeatedStyles.Select(async style =>
        {
            HashSet<string> results = new(StringComparer.Ordinal);
            for (var i = 0; i < 100; i++)
            {
                var result = await Explore.PassesAsync(async run =>
                {
                    var db = await run.OpenAsync();
                    await run.RaceAsync(() => AppendTwiceAsync(db, "a", style), () => db.StringAppendAsync("order", "b"));
                });
                results.Add($"{result}");
            }

            Assert.Single(results);
        }));

    private static async Task AppendTwiceAsync(IDatabase db, string value, string style)
    {
        var (batch, pending) = (db.CreateBatch(), new List<Task>());
        for (var i = 0; i < 2; i++)
        {
            pending.Add(style switch
            {
                "synchronous" => Task.FromResult(db.StringAppend("order", value)),
                "fire and forget" => db.StringAppendAsync("order", value, CommandFlags.FireAndForget),
                "batch" => batch.StringAppendAsync("order", value),
                _ => db.StringAppendAsync("order", value),
            });
            await (style == "await" ? pending[i] : style == "ping" ? db.PingAsync() : Task.CompletedTask);
        }

        batch.Execute();
        await Task.WhenAll(pending);
    }

    private static async Task<bool> TryAddAsync(IDatabase db, SemaphoreSlim semaphore, string? fix)
    {
        var owner = $"{Guid.NewGuid()}";
        if (fix == "Redis lock" && !await db.LockTakeAsync("lock", owner, TimeSpan.FromMinutes(1)))
        {
            return false;
        }

        await (fix == "semaphore" ? semaphore.WaitAsync() : Task.CompletedTask);
        try
        {
            var (old, transaction) = (await db.StringGetAsync("n"), db.CreateTransaction());
            _ = fix == "condition" ? transaction.AddCondition(Condition.StringEqual("n", old)) : null;
            _ = transaction.StringSetAsync("n", (long)old + 1);
            return await transaction.ExecuteAsync();
        }
        finally
        {
            semaphore.Release();
            await (fix == "Redis lock" ? db.LockReleaseAsync("lock", owner) : Task.CompletedTask);
        }
    }
}
