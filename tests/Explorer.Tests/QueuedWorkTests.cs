using System.Diagnostics;
using RedisTopologies.Testing;
using StackExchange.Redis;

namespace Explorer.Tests;

/// <summary>Checks that the result of a search doesn't depend on how soon the thread pool starts an actor's background work.</summary>
[Trait("Duration", "Long")]
public sealed class QueuedWorkTests
{
    private static readonly ExplorerOptions NoFaults = new() { Faults = ExplorerFaults.None };

    /// <summary>The time that a work item takes to start. It exceeds the scheduler's longest period of quiet.</summary>
    private static readonly TimeSpan StartTime = TimeSpan.FromMilliseconds(120);

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Work_that_starts_late_is_tried_in_every_order(bool followsAbandonedWork)
    {
        SortedSet<string> orders = new(StringComparer.Ordinal);
        await RedisExplorer.ExploreAsync(
            async run =>
            {
                var (a, b) = (await run.OpenAsync(), await run.OpenAsync());
                _ = followsAbandonedWork && orders.Count == 0 ? Task.Run(() => Spin(() => a.Multiplexer.IsConnected)) : null;
                await run.RaceAsync(() => AppendLateAsync(a, "a"), () => b.StringAppendAsync("order", "b"));
                orders.Add($"{await a.StringGetAsync("order")}");
            },
            NoFaults);

        Assert.Equal(["ab", "ba"], orders);
    }

    [Fact]
    public async Task Work_that_starts_late_in_only_one_order_is_found()
    {
        var failure = await Assert.ThrowsAsync<ExplorationException>(() => RedisExplorer.ExploreAsync(
            async run =>
            {
                var (a, b) = (await run.OpenAsync(), await run.OpenAsync());
                await run.RaceAsync(
                    async () => await (await a.KeyExistsAsync("busy") ? AppendLateAsync(a, "a") : Task.CompletedTask),
                    () => Task.WhenAll(b.StringSetAsync("busy", 1), b.KeyDeleteAsync("busy")));
                Assert.False(await a.KeyExistsAsync("order"));
            },
            NoFaults));

        Assert.IsType<Xunit.Sdk.FalseException>(failure.InnerException);
        Assert.All(["APPEND order a", "To repeat this run"], term => Assert.Contains(term, failure.Message));
    }

    [Fact]
    public async Task Work_that_starts_late_in_a_failing_run_does_not_change_the_shortest_failure()
    {
        var failure = await Assert.ThrowsAsync<ExplorationException>(() => RedisExplorer.ExploreAsync(
            async run =>
            {
                var (a, b, misses) = (await run.OpenAsync(), await run.OpenAsync(), 0);
                async Task AddOnceAsync(IDatabase db)
                {
                    if (!await db.KeyExistsAsync("order"))
                    {
                        _ = ++misses == 1 ? db.StringAppendAsync("order", "x") : AppendLateAsync(db, "x");
                    }
                }

                await run.RaceAsync(() => AddOnceAsync(a), () => AddOnceAsync(b));
                Assert.Equal("x", await a.StringGetAsync("order"));
            },
            NoFaults));

        Assert.Equal("A.B.B.A", failure.Result.Token);
    }

    [Fact]
    public async Task Work_that_never_ends_is_abandoned_with_a_warning()
    {
        var result = await RedisExplorer.ExploreAsync(
            async run =>
            {
                var (a, b) = (await run.OpenAsync(), await run.OpenAsync());
                _ = Task.Run(() => Spin(() => a.Multiplexer.IsConnected));
                await run.RaceAsync(() => a.StringIncrementAsync("n"), () => b.StringIncrementAsync("n"));
            },
            NoFaults);

        Assert.Equal(4, result.Runs);
        Assert.Contains(result.Warnings, warning => warning.Contains("thread pool", StringComparison.Ordinal));
    }

    /// <summary>Keeps the current thread running, without blocking it, while a condition is true.</summary>
    private static void Spin(Func<bool> condition)
    {
        while (condition())
        {
            Thread.Yield();
        }
    }

    /// <summary>Queues a command, and simulates a pool thread that is preempted before it enters the caller's execution context.</summary>
    private static Task AppendLateAsync(IDatabase db, string value)
    {
        ThreadPool.UnsafeQueueUserWorkItem(
            context =>
            {
                var watch = Stopwatch.StartNew();
                Spin(() => watch.Elapsed < StartTime);
                ExecutionContext.Run(context, _ => _ = Record.ExceptionAsync(() => db.StringAppendAsync("order", value)), state: null);
            },
            ExecutionContext.Capture()!,
            preferLocal: false);
        return Task.CompletedTask;
    }
}
