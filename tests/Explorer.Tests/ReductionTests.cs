using RedisTopologies.Testing;
using StackExchange.Redis;

namespace Explorer.Tests;

/// <summary>Checks on the real server that the footprints of commands don't make the search skip an outcome.</summary>
[Trait("Duration", "Long")]
public sealed class ReductionTests
{
    private static readonly Func<IDatabase, string, string, Task<RedisResult>>[] Operations =
    [
        (db, key, _) => db.ExecuteAsync("GET", key),
        (db, key, value) => db.ExecuteAsync("APPEND", key, value),
        (db, key, value) => db.ExecuteAsync("SET", key, value, "NX", "EX", 30),
        (db, key, _) => db.ExecuteAsync("DEL", key),
        (db, key, _) => db.ExecuteAsync("PERSIST", key),
        (db, _, _) => db.ExecuteAsync("DBSIZE"),
        (db, key, _) => db.ExecuteAsync("COPY", key, key == "x" ? "y" : "x"),
        (db, key, value) => db.ExecuteAsync("EVAL", $"return redis.call('GETSET', '{key}', ARGV[1])", 0, value),
        (db, _, value) => db.ExecuteAsync("XREADGROUP", "GROUP", "g", value, "COUNT", 1, "STREAMS", "s", ">"),
        (db, key, _) => db.ExecuteAsync("XGROUP", "CREATECONSUMER", "s", "g", key),
        async (db, key, value) =>
        {
            var batch = db.CreateBatch();
            var replies = Task.WhenAll(batch.ExecuteAsync("APPEND", "x", value), batch.ExecuteAsync("GET", key));
            batch.Execute();
            return (await replies)[1];
        },
        async (db, key, value) =>
        {
            var transaction = db.CreateTransaction();
            transaction.AddCondition(Condition.KeyNotExists(key));
            _ = transaction.StringAppendAsync("y", value);
            return RedisResult.Create((RedisValue)await transaction.ExecuteAsync());
        },
    ];

    [Theory]
    [NightlyData(ExplorerFaults.None, 24, false)]
    [NightlyData(ExplorerFaults.All, 3, false)]
    [InlineData(ExplorerFaults.None, 12, true)]
    [NightlyData(ExplorerFaults.All, 2, true)]
    public async Task Random_programs_have_the_same_outcomes_with_and_without_reduction(ExplorerFaults faults, int programs, bool shares)
    {
        for (var seed = 0; seed < programs; seed++)
        {
            var random = new Random(seed + (int)faults);
            (int, string)[][] program = [.. Enumerable.Range(0, 2).Select(_ => Enumerable.Range(0, 2)
                .Select(_ => (random.Next(Operations.Length), random.Next(2) == 0 ? "x" : "y")).ToArray())];
            await AssertSameOutcomesAsync(program, faults, shares);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public Task Each_operation_has_the_same_outcomes_against_itself(bool shares) => Task.WhenAll(
        Operations.Select((_, index) => AssertSameOutcomesAsync([[(index, "x")], [(index, "x")]], ExplorerFaults.Crash, shares)));

    private static async Task AssertSameOutcomesAsync((int Operation, string Key)[][] program, ExplorerFaults faults, bool shares)
    {
        var options = new ExplorerOptions { Faults = faults, CheckExpirations = false, AllowInconclusive = true, Output = _ => { } };
        var reduced = await GetOutcomesAsync(program, options, shares);
        Assert.Equal(await GetOutcomesAsync(program, options with { Reduces = false }, shares), reduced);

        // Separate connections have the same outcomes, except that they can interrupt a conditional transaction, the last operation.
        if (shares && faults == ExplorerFaults.None
            && program.SelectMany(steps => steps).All(step => step.Operation < Operations.Length - 1))
        {
            Assert.Equal(await GetOutcomesAsync(program, options with { Reduces = false }, shares: false), reduced);
        }
    }

    private static async Task<SortedSet<string>> GetOutcomesAsync(
        (int Operation, string Key)[][] program, ExplorerOptions options, bool shares)
    {
        SortedSet<string> outcomes = new(StringComparer.Ordinal);
        var result = await RedisExplorer.ExploreAsync(
            async run =>
            {
                var (clients, seen) = (await Task.WhenAll(run.OpenAsync(), run.OpenAsync(), run.OpenAsync()), new string[2]);
                await clients[2].StreamAddAsync("s", "field", "value", "1-1");
                await clients[2].StreamCreateConsumerGroupAsync("s", "g", "0");
                async Task ActAsync(int actor)
                {
                    foreach (var (operation, key) in program[actor])
                    {
                        var reply = await Operations[operation](clients[shares ? 0 : actor], key, $"{actor}");
                        seen[actor] += reply.IsNull ? "nil;" : $"{reply};";
                    }
                }

                var results = await run.TryRaceAsync(() => ActAsync(0), () => ActAsync(1));
                var data = await clients[2].StringGetAsync(["x", "y"]);
                outcomes.Add(string.Join('|', [.. seen, .. data, .. results.Select(one => one.Outcome)]));
            },
            options);
        Assert.True(result.Outcome is ExplorationOutcome.Passed or ExplorationOutcome.NoSharedState, $"{result}");
        return outcomes;
    }
}
