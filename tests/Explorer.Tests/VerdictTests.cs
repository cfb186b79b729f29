using RedisTopologies.Testing;
using StackExchange.Redis;

namespace Explorer.Tests;

/// <summary>Checks that inconclusive searches don't pass, and that correct code isn't flagged.</summary>
public sealed class VerdictTests
{
    [Fact]
    public async Task Correct_code_passes_with_a_plain_assertion_and_the_result_says_what_was_skipped()
    {
        List<string> output = [];
        var result = await RedisExplorer.ExploreAsync(
            async run =>
            {
                var (a, b) = (await run.OpenAsync(), await run.OpenAsync());
                await run.RaceAsync(() => a.SetAddAsync("basket", "book"), () => b.SetAddAsync("basket", "pen"));
                Assert.Equal(2, await a.SetLengthAsync("basket"));
            },
            new() { Output = output.Add });

        Assert.Matches(@"^VerdictTests\.Correct_code\w+: .*18 runs, but.*\n- In 12 of the runs.*AddInvariant", Assert.Single(output));
        Assert.Contains("TryRaceAsync", Assert.Single(result.Warnings));
    }

    [Fact]
    public async Task An_invariant_is_checked_in_every_run_while_the_code_after_the_race_is_still_skipped()
    {
        var (runs, invariants, assertions) = (0, 0, 0);
        await Explore.PassesAsync(async run =>
        {
            var db = await run.OpenAsync();
            runs++;
            run.AddInvariant(async redis => invariants += (int)await redis.GetDatabase().StringIncrementAsync("checks"));
            await run.RaceAsync(() => db.StringIncrementAsync("n"));
            assertions++;
        });

        Assert.Equal((runs, runs - 4), (invariants, assertions));
    }

    [Theory]
    [InlineData("budget", ExplorationOutcome.Incomplete, "MaxRuns")]
    [InlineData("endless", ExplorationOutcome.Incomplete, "500 steps")]
    [InlineData("replay", ExplorationOutcome.Incomplete, "replayed run passed")]
    [InlineData("stale token", ExplorationOutcome.NotDeterministic, "Step 2, A, wasn't possible")]
    [InlineData("random", ExplorationOutcome.NotDeterministic, "instead of")]
    [InlineData("always throws", ExplorationOutcome.Incomplete, "Actor B never succeeded")]
    [InlineData("separate keys", ExplorationOutcome.NoSharedState, "Actors A and B used no key")]
    [Trait("Duration", "Long")]
    public async Task A_search_that_proves_nothing_throws_unless_that_is_allowed(string flaw, ExplorationOutcome outcome, string text)
    {
        var runs = 0;
        async Task RunAsync(ExplorerRun run)
        {
            var (a, isOdd) = (await run.OpenAsync(), runs++ % 2 == 1);
            var b = await run.OpenAsync();
            await run.TryRaceAsync(
                async () =>
                {
                    do
                    {
                        await a.StringIncrementAsync("n");
                    }
                    while (flaw == "endless");
                },
                () => b.ExecuteAsync(
                    flaw == "random" && isOdd ? "DECR" : flaw == "always throws" ? "INCRBY" : "INCR", flaw == "separate keys" ? "m" : "n"));
        }

        var options = new ExplorerOptions
        {
            MaxRuns = flaw == "budget" ? 5 : 1000,
            Replay = flaw == "replay" ? "B.A" : flaw == "stale token" ? "A.A" : null,
        };
        var failure = await Assert.ThrowsAsync<ExplorationException>(() => RedisExplorer.ExploreAsync(RunAsync, options));
        var allowed = await RedisExplorer.ExploreAsync(RunAsync, options with { AllowInconclusive = true });

        Assert.Contains(text, failure.Message);
        Assert.Equal((outcome, outcome, false), (failure.Result.Outcome, allowed.Outcome, allowed.IsComplete));
    }

    [Fact]
    public async Task The_assertion_sees_what_became_of_each_actor()
    {
        SortedSet<string> seen = new(StringComparer.Ordinal);
        await RedisExplorer.ExploreAsync(async run =>
        {
            var (db, check, hasUnwound) = (await run.OpenAsync(), await run.OpenAsync(), false);
            var result = (await run.TryRaceAsync(async () =>
            {
                try
                {
                    await db.StringIncrementAsync("n");
                }
                finally
                {
                    hasUnwound = true;
                }
            }))[0];
            seen.Add($"{result.Outcome} {result.Exception?.GetType().Name} {(long)await check.StringGetAsync("n")} {hasUnwound}");
        });

        string[] expected =
        [
            "Failed RedisServerException 0 True", "Succeeded  1 True", "Unknown  1 False", "Unknown RedisConnectionException 0 True",
            "Unknown RedisConnectionException 1 True",
        ];
        Assert.Equal(expected, seen);
    }

    [Fact]
    public async Task An_assertion_inside_an_actor_fails_the_search_even_after_a_fault()
    {
        var failure = await Assert.ThrowsAsync<ExplorationException>(() => RedisExplorer.ExploreAsync(async run =>
        {
            var db = await run.OpenAsync();
            await run.TryRaceAsync(async () => Assert.Null(await Record.ExceptionAsync(() => db.StringIncrementAsync("n"))));
        }));

        Assert.IsType<Xunit.Sdk.NullException>(failure.InnerException);
    }

    [Fact]
    public Task An_actor_may_throw_because_of_the_fault_of_another() => RedisExplorer.ExploreAsync(async run =>
    {
        var (a, b) = (await run.OpenAsync(), await run.OpenAsync());
        await run.RaceAsync(
            () => a.ListRightPushAsync("jobs", "job"),
            async () => _ = (await b.ExecuteAsync("BLPOP", "jobs", 1)).IsNull ? throw new TimeoutException() : 0);
    });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_key_needs_its_expiration_only_if_the_race_creates_it(bool exists)
    {
        var exploring = RedisExplorer.ExploreAsync(async run =>
        {
            var (db, key) = (await run.OpenAsync(), $"session:{Guid.NewGuid()}");
            await (exists ? db.StringSetAsync(key, 0) : Task.CompletedTask);
            await run.RaceAsync(() => Task.WhenAll(db.StringSetAsync(key, 1), db.KeyExpireAsync(key, TimeSpan.FromHours(1))));
        });

        var failure = await Record.ExceptionAsync(() => exploring);
        Assert.True(exists ? failure is null : failure?.Message.Contains("pipelined", StringComparison.Ordinal), failure?.Message);
    }

    [Fact]
    public async Task Mistakes_in_the_scenario_are_explained()
    {
        static async Task<string> FailAsync(Func<ExplorerRun, Task> scenario) =>
            (await Assert.ThrowsAnyAsync<Exception>(() => RedisExplorer.ExploreAsync(scenario))).Message;

        Assert.Contains("must call RaceAsync", await FailAsync(run => run.ConnectAsync()));
        Assert.Contains("and await it", await FailAsync(async run =>
        {
            var db = await run.OpenAsync();
            _ = run.RaceAsync(() => db.StringIncrementAsync("n"));
        }));
        Assert.Contains("from 1 to 8 actors", await FailAsync(run => run.RaceAsync()));
        Assert.Contains("only one race", await FailAsync(async run =>
        {
            await run.RaceAsync(() => Task.CompletedTask);
            await run.RaceAsync(() => Task.CompletedTask);
        }));
        Assert.Contains("AddInvariant before the race", await FailAsync(async run =>
        {
            await run.RaceAsync(() => Task.CompletedTask);
            run.AddInvariant(_ => Task.CompletedTask);
        }));
        Assert.Contains("actor that had crashed", await FailAsync(async run =>
        {
            var db = await run.OpenAsync();
            await run.TryRaceAsync(() => db.StringIncrementAsync("n"));
            await db.StringGetAsync("n");
        }));
    }

    [Theory]
    [InlineData("run", "ExplorerRun has ended")]
    [InlineData("connection", "ObjectDisposedException")]
    [InlineData("counter", "failed when it was repeated")]
    [InlineData("flag", "[A INCR, B INCR] instead of [A GET, A INCR, B INCR]")]
    public async Task State_that_survives_a_run_is_neither_a_pass_nor_a_race(string state, string text)
    {
        var (firstRun, firstDb, runs) = (default(ExplorerRun), default(IDatabase), 0);
        var failure = await Assert.ThrowsAsync<ExplorationException>(() => RedisExplorer.ExploreAsync(async run =>
        {
            var (a, b) = (await run.OpenAsync(), await run.OpenAsync());
            (firstRun, firstDb, runs) = (firstRun ?? run, firstDb ?? a, runs + 1);
            await run.RaceAsync(
                async () =>
                {
                    await (state == "run" ? firstRun.AccessAsync("database")
                        : state == "flag" && runs == 1 ? a.StringGetAsync("n")
                        : Task.CompletedTask);
                    await (state == "connection" ? firstDb : a).StringIncrementAsync("n");
                },
                () => b.StringIncrementAsync("n"));
            Assert.False(state == "counter" && runs > 1);
        }));

        Assert.Equal(ExplorationOutcome.NotDeterministic, failure.Result.Outcome);
        Assert.Contains(text, failure.Message);
    }

    [Fact]
    public async Task Cancellation_ends_the_search_and_closes_the_clients()
    {
        using var canceled = new CancellationTokenSource();
        IConnectionMultiplexer? redis = null;

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => RedisExplorer.ExploreAsync(
            async run =>
            {
                redis = await run.ConnectAsync();
                await run.RaceAsync(() => Task.WhenAll(canceled.CancelAsync(), new TaskCompletionSource().Task));
            },
            cancellationToken: canceled.Token));

        Assert.False(redis!.IsConnected);
    }
}
