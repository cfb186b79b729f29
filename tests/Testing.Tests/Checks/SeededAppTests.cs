using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using RedisLib;
using RedisTopologies;
using RedisTopologies.Testing;

namespace Testing.Tests.Checks;

/// <summary>
/// Checks seeded variants of correct and defective apps against real servers. Eight consecutive seeds cover both checks on all four
/// topologies. To run each test more often, set <c>CHECKER_RUNS</c>.
/// </summary>
[Trait("Duration", "Long")]
public sealed class SeededAppTests(SeededAppTests.Topologies topologies) : IClassFixture<SeededAppTests.Topologies>
{
    private static readonly string[] Names = ["replication", "sentinel", "cluster", "raft"];

    private static int Runs => int.Parse(Environment.GetEnvironmentVariable("CHECKER_RUNS") ?? "8", CultureInfo.InvariantCulture);

    [Fact]
    public Task A_correct_app_is_never_accused() => RunAsync(async (topology, isCounter, random) =>
    {
        var variant = random.Next(4);
        await using var app = new CheckedApp(topology, isCounter, options => options with
        {
            ReadFrom = variant == 0 ? ReadPreference.Replica : ReadPreference.Master,
            NearCache = variant == 1 ? new() : null,
        });
        app.Write = async id =>
        {
            // Some requests fail before they write, and the others read their result, which fills the near cache.
            await (random.Next(10) == 0 ? Task.FromException(CreateServerError()) : app.StoreAsync(id));
            await app.LoadAsync();
        };
        if (variant == 2)
        {
            var script = RedisCommand.Create("EVAL", "return redis.call('GET', KEYS[1]) or ''", 1, app.Key);
            app.Read = async () => (await app.Client.ExecuteAsync(script)).AsString();
        }
        else if (variant == 3)
        {
            app.Write = async id => await app.Client.ExecuteAsync(RedisCommand.Create(
                "EVAL", "redis.call(ARGV[1], KEYS[1], ARGV[2])", 1, app.Key, app.WriteCommand, app.Add(string.Empty, id)));
        }

        AddMiddleware(app, random.Next(3));

        var result = await app.CheckAsync(CheckedApp.HarmlessFault, CheckedApp.Options);

        result.AssertNoneLostOrDuplicated();
        result.AssertNoFailedWritesApplied();
        Assert.Empty(result.Warnings);
    });

    [Fact]
    [Trait("Tier", "Nightly")]
    public Task An_app_that_caches_reads_gets_no_verdict() => RunAsync(async (topology, isCounter, random) =>
    {
        await using var app = new CheckedApp(topology, isCounter);
        var (writesThrough, lifetime) = (random.Next(2) == 0, TimeSpan.FromSeconds(random.GetItems([1, 3, 60], 1)[0]));
        var (cached, loaded) = (string.Empty, 0L);
        app.Write = async id =>
        {
            await app.StoreAsync(id);
            cached = writesThrough ? app.Add(cached, id) : cached;
        };
        app.Read = async () =>
        {
            if (TimeProvider.System.GetElapsedTime(loaded) > lifetime)
            {
                (cached, loaded) = (await app.LoadAsync(), TimeProvider.System.GetTimestamp());
            }

            return cached;
        };

        AddMiddleware(app, random.Next(3));

        // A health check or a worker uses Redis meanwhile.
        var background = random.Next(2) == 0 ? RedisCommand.Create("PING") : RedisCommand.Create("GET", "jobs");
        app.Repeat(TimeSpan.FromMilliseconds(random.GetItems([1, 50, 200], 1)[0]), async () => await app.Client.ExecuteAsync(background));

        Assert.Equal(FaultCheckFailure.CachedReads, await app.GetFailureAsync(CheckedApp.HarmlessFault, CheckedApp.Options));
    });

    [Fact]
    public Task An_app_that_queues_writes_passes() => RunAsync(async (topology, isCounter, random) =>
    {
        await using var app = new CheckedApp(topology, isCounter);
        var queue = new ConcurrentQueue<int>();
        app.Write = id =>
        {
            queue.Enqueue(id);
            return Task.CompletedTask;
        };
        app.Repeat(TimeSpan.FromMilliseconds(random.Next(300, 900)), async () =>
        {
            int[] batch = [.. Enumerable.Range(0, queue.Count).Select(_ => queue.TryDequeue(out var id) ? id : 0)];
            await (batch.Length > 0 ? app.StoreAsync(batch) : Task.CompletedTask);
        });

        var result = await app.CheckAsync(CheckedApp.HarmlessFault, CheckedApp.Options);

        result.AssertNoneLostOrDuplicated();
        Assert.True(queue.IsEmpty);
    });

    [Fact]
    public Task An_app_that_races_with_itself_fails_the_control() => RunAsync(async (topology, isCounter, random) =>
    {
        // Each request reads, modifies and writes the value. Some reply first, and write only after the next request has read.
        // The first and third always do, because a write that finishes after the drain timeout can hide one lost increment.
        await using var app = new CheckedApp(topology, isCounter);
        string? unsaved = null;
        app.Write = async id =>
        {
            var (earlier, value) = (unsaved, app.Add(await app.LoadAsync(), id));
            await (earlier is null ? Task.CompletedTask : app.OverwriteAsync(earlier));
            unsaved = id is 1 or 3 || (earlier is null && random.Next(3) == 0) ? value : null;
            await (unsaved is null ? app.OverwriteAsync(value) : Task.CompletedTask);
        };

        var options = CheckedApp.Options with { DrainTimeout = TimeSpan.FromMilliseconds(300) };
        Assert.Equal(FaultCheckFailure.ControlFailed, await app.GetFailureAsync(CheckedApp.HarmlessFault, options));
    });

    [Fact]
    public Task An_app_that_applies_failed_writes_fails_only_the_assertion_for_them() => RunAsync(async (topology, isCounter, random) =>
    {
        await using var app = new CheckedApp(topology, isCounter);
        var acknowledged = 0;
        app.Write = async id =>
        {
            // Requests fail before they write, after they write, and when the fault drops a reply.
            var fate = random.Next(8);
            await (fate == 0 ? Task.CompletedTask : app.StoreAsync(id));
            acknowledged += fate <= 1 ? throw CreateServerError() : 1;
        };

        var result = await app.CheckAsync(Fault.DropReply(app.WriteCommand), CheckedApp.Options);

        result.AssertNoneLostOrDuplicated();
        Assert.Equal(app.Count(await app.LoadAsync()) - acknowledged, result.FailedButApplied);
        Assert.Equal(FaultCheckFailure.AssertionFailed, Assert.Throws<FaultCheckException>(result.AssertNoFailedWritesApplied).Reason);
    });

    /// <summary>Makes every request load and extend a session (1), or check a rate limit (2).</summary>
    private static void AddMiddleware(CheckedApp app, int kind)
    {
        var (write, read, key) = (app.Write, app.Read, $"{app.Key}:user");
        async Task RunMiddlewareAsync()
        {
            if (kind > 0)
            {
                await app.Client.ExecuteAsync(RedisCommand.Create("GET", key));
                await app.Client.ExecuteAsync(kind == 1 ? RedisCommand.Create("EXPIRE", key, 60) : RedisCommand.Create("INCR", key));
            }
        }

        app.Write = async id =>
        {
            await RunMiddlewareAsync();
            await write(id);
        };
        app.Read = async () =>
        {
            await RunMiddlewareAsync();
            return await read();
        };
    }

    private static HttpRequestException CreateServerError() => new("The request failed.", null, HttpStatusCode.InternalServerError);

    /// <summary>Runs a test for each seed. The topologies are used in parallel, each by one run at a time.</summary>
    private async Task RunAsync(Func<TestTopology, bool, Random, Task> test)
    {
        var failures = new ConcurrentQueue<string>();
        await Task.WhenAll(Names.Select(async (name, index) =>
        {
            for (var seed = index; seed < Runs; seed += Names.Length)
            {
                var (topology, isCounter, random) = (topologies.Application.Topology(name), seed / Names.Length % 2 == 1, new Random(seed));
                if (await Record.ExceptionAsync(() => test(topology, isCounter, random)) is { } failure)
                {
                    failures.Enqueue($"Seed {seed} on {name}: {failure}");
                }
            }
        }));
        Assert.True(failures.IsEmpty, $"{failures.Count} of {Runs} runs failed.\n{string.Join('\n', failures)}");
    }

    /// <summary>A fixture that starts one topology of each type.</summary>
    public sealed class Topologies : IAsyncLifetime
    {
        public TestApplication Application { get; private set; } = null!;

        public async Task InitializeAsync() => Application = await TestApplication.StartAsync(app =>
        {
            // The master-replica topology takes a snapshot every second, which resets its count of unsaved changes.
            app.AddRedisReplication("replication").WithRuntime(RedisRuntime.Process).WithFaultInjection()
                .WithPersistence(TimeSpan.FromSeconds(1));
            app.AddRedisSentinel("sentinel").WithRuntime(RedisRuntime.Process).WithFaultInjection().WithTls();
            app.AddRedisCluster("cluster").WithRuntime(RedisRuntime.Process).WithFaultInjection();
            app.AddRedisRaft("raft").WithFaultInjection();
        });

        public async Task DisposeAsync() => await Application.DisposeAsync();
    }
}
