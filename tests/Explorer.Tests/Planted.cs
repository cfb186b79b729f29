using RedisTopologies.Testing;
using StackExchange.Redis;

namespace Explorer.Tests;

/// <summary>Contains six common bugs, each with its fix. The benchmark also runs them.</summary>
internal static class Planted
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    public static IReadOnlyDictionary<string, Func<ExplorerRun, bool, Task>> Scenarios { get; } =
        new Dictionary<string, Func<ExplorerRun, bool, Task>>(StringComparer.Ordinal)
        {
            ["get-set"] = GetThenSetAsync,
            ["incr-expire"] = IncrementThenExpireAsync,
            ["retried-incr"] = RetriedIncrementAsync,
            ["lock-del"] = ReleaseLockAsync,
            ["lpop"] = PopThenProcessAsync,
            ["cache-aside"] = CacheAsideAsync,
        };

    public static Task<ExplorationResult> ExploreAsync(string name, bool isFixed) => RedisExplorer.ExploreAsync(
        run => Scenarios[name](run, isFixed),
        new() { Faults = name == "lock-del" ? ExplorerFaults.Default | ExplorerFaults.Expiration : ExplorerFaults.Default });

    public static async Task<IDatabase> OpenAsync(this ExplorerRun run) => (await run.ConnectAsync()).GetDatabase();

    /// <summary>Throws if a condition is false. The benchmark uses this file, so it can't depend on xUnit.</summary>
    private static void Require(bool condition, string promise) => _ = condition ? promise : throw new InvalidOperationException(promise);

    private static async Task GetThenSetAsync(ExplorerRun run, bool isFixed)
    {
        async Task AddAsync(IDatabase db) =>
            _ = isFixed ? await db.StringIncrementAsync("n") > 0 : await db.StringSetAsync("n", (long)await db.StringGetAsync("n") + 1);

        var (a, b, check) = (await run.OpenAsync(), await run.OpenAsync(), await run.OpenAsync());
        var results = await run.TryRaceAsync(() => AddAsync(a), () => AddAsync(b));
        Require((long)await check.StringGetAsync("n") >= results.Count(result => result.Succeeded), "Every acknowledged addition counts.");
    }

    /// <summary>Runs a scenario without an assertion, because the explorer checks expirations automatically.</summary>
    private static async Task IncrementThenExpireAsync(ExplorerRun run, bool isFixed)
    {
        async Task HitAsync(IDatabase db)
        {
            if (isFixed)
            {
                await db.ScriptEvaluateAsync("if redis.call('INCR', KEYS[1]) == 1 then redis.call('EXPIRE', KEYS[1], 3600) end", ["hits"]);
            }
            else if (await db.StringIncrementAsync("hits") == 1)
            {
                await db.KeyExpireAsync("hits", Hour);
            }
        }

        var (a, b) = (await run.OpenAsync(), await run.OpenAsync());
        await run.RaceAsync(() => HitAsync(a), () => HitAsync(b));
    }

    private static async Task RetriedIncrementAsync(ExplorerRun run, bool isFixed)
    {
        const string once = "if redis.call('SET', KEYS[2], 1, 'NX', 'EX', 3600) then redis.call('INCR', KEYS[1]) end";
        var (db, check, request) = (await run.OpenAsync(), await run.OpenAsync(), $"request:{Guid.NewGuid()}");
        Task ChargeAsync() => isFixed ? db.ScriptEvaluateAsync(once, ["charges", request]) : db.StringIncrementAsync("charges");
        await run.TryRaceAsync(async () =>
        {
            try
            {
                await ChargeAsync();
            }
            catch (RedisConnectionException)
            {
                await ChargeAsync();
            }
        });
        Require((long)await check.StringGetAsync("charges") <= 1, "A request is charged at most once.");
    }

    private static async Task ReleaseLockAsync(ExplorerRun run, bool isFixed)
    {
        const string release = "if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('DEL', KEYS[1]) end";
        var (a, b, check) = (await run.OpenAsync(), await run.OpenAsync(), await run.OpenAsync());
        var (first, second, secondHolds) = ($"{Guid.NewGuid()}", $"{Guid.NewGuid()}", false);
        await run.TryRaceAsync(
            async () =>
            {
                if (await a.StringSetAsync("lock", first, TimeSpan.FromSeconds(10), When.NotExists))
                {
                    await (isFixed ? a.ScriptEvaluateAsync(release, ["lock"], [first]) : (Task)a.KeyDeleteAsync("lock"));
                }
            },
            async () => secondHolds = await b.StringSetAsync("lock", second, Hour, When.NotExists));
        Require(!secondHolds || await check.StringGetAsync("lock") == second, "Only the owner releases a lock.");
    }

    private static async Task PopThenProcessAsync(ExplorerRun run, bool isFixed)
    {
        var (db, check, isDone) = (await run.OpenAsync(), await run.OpenAsync(), false);
        await check.ListRightPushAsync("jobs", "job");
        await run.TryRaceAsync(async () =>
        {
            var job = isFixed ? await db.ListRightPopLeftPushAsync("jobs", "working") : await db.ListLeftPopAsync("jobs");
            isDone = job.HasValue;
            await (isFixed ? db.ListRemoveAsync("working", job) : Task.CompletedTask);
        });
        Require(isDone || await check.KeyExistsAsync(["jobs", "working"]) > 0, "A job is done or still stored.");
    }

    private static async Task CacheAsideAsync(ExplorerRun run, bool isFixed)
    {
        const string fill = "if redis.call('GET', KEYS[2]) == ARGV[1] then redis.call('SET', KEYS[1], ARGV[2], 'EX', 3600) end";
        var (a, b, check, row) = (await run.OpenAsync(), await run.OpenAsync(), await run.OpenAsync(), "old");
        var results = await run.TryRaceAsync(
            async () =>
            {
                var lease = $"{Guid.NewGuid()}";
                if (!(await a.StringGetAsync("price")).HasValue && (!isFixed || await a.StringSetAsync("lease", lease, Hour)))
                {
                    await run.AccessAsync("database");
                    await (isFixed
                        ? a.ScriptEvaluateAsync(fill, ["price", "lease"], [lease, row])
                        : (Task)a.StringSetAsync("price", row, Hour));
                }
            },
            async () =>
            {
                await run.AccessAsync("database");
                row = "new";
                await b.KeyDeleteAsync(["price", "lease"]);
            });
        Require(!results[1].Succeeded || await check.StringGetAsync("price") != "old", "An invalidated value isn't cached.");
    }
}
