using RedisLib;
using RedisLib.Administration.Migration;

namespace TestServers.Migration;

/// <summary>Migrates under a steady load of writes, with faults on the way, and compares the data afterwards.</summary>
/// <param name="application">The connection that follows the switches.</param>
/// <param name="keys">The number of keys that are there from the start.</param>
/// <param name="writesPerSecond">The rate of the load.</param>
public sealed class MigrationTrial(IRedisConnection application, int keys, int writesPerSecond)
{
    private const int KeysAtOnce = 1000;

    /// <summary>The first copy of a million keys on a busy machine is the longest wait.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    /// <summary>The number of times that the link is cut: first as soon as the copy has begun, then after each catching up.</summary>
    public int Cuts { get; init; }

    /// <summary>A further fault, which happens once the copy has begun and again after catching up; or null.</summary>
    public Func<Task>? Fault { get; init; }

    private IEnumerable<int[]> Batches => Enumerable.Range(0, keys).Chunk(KeysAtOnce);

    /// <summary>Writes the keys.</summary>
    public async Task FillAsync()
    {
        foreach (var batch in Batches)
        {
            RedisArgument[] pairs = [.. batch.SelectMany(number => new[] { Key(number), Value(number) })];
            await application.ExecuteAsync(RedisCommand.Create("MSET", pairs));
        }
    }

    /// <summary>Migrates one way, and replaces the data of the target.</summary>
    public async Task<TrialResult> MoveAsync(MigrationOptions options)
    {
        using var limit = new CancellationTokenSource(Patience);
        await using var migration = new RedisMigration(options);
        await using var writer = new NumberedWriter(application, writesPerSecond);
        await migration.PointAsync(overwrite: true, limit.Token);
        await Eventually.Is(async () => await migration.ReadPhaseAsync(limit.Token) != MigrationPhase.Connecting, Patience);
        foreach (var fault in Enumerable.Repeat<Func<Task>>(CutAsync, Cuts).Concat(Fault is null ? [] : [Fault, Fault]))
        {
            await fault();
            await writer.WaitForAsync(writesPerSecond / 10);
            await migration.WaitUntilCaughtUpAsync(limit.Token);
        }

        await migration.WaitUntilCaughtUpAsync(limit.Token);
        var caughtUp = writer.Now;
        var result = await migration.RunAsync(overwrite: false, limit.Token);
        await writer.WaitForAsync(writesPerSecond / 5);
        var counts = await writer.CountAsync();
        var all = await writer.DurationsAsync(TimeSpan.Zero);
        var seenPause = (await writer.DurationsAsync(caughtUp)).Max();
        return new TrialResult(
            counts, await CountWrongKeysAsync(), all.Length / writer.Now.TotalSeconds, caughtUp, result.Pause, seenPause, all.Max());
    }

    private static RedisArgument Key(int number) => $"key:{number}";

    private static string Value(int number) => $"value:{number:D26}";

    private Task CutAsync() => Eventually.Is(
        async () => (await application.QueryAsync(RedisCommand.Create("CLIENT", "KILL", "TYPE", "replica"))).AsInt64() > 0, Patience);

    private async Task<int> CountWrongKeysAsync()
    {
        var wrong = 0;
        foreach (var batch in Batches)
        {
            var values = await application.QueryAsync(RedisCommand.Create("MGET", [.. batch.Select(Key)]));
            wrong += batch.Zip(values.AsArray()).Count(pair => pair.Second.IsNull || pair.Second.AsString() != Value(pair.First));
        }

        return wrong;
    }
}

/// <summary>The outcome of one way. The writer's pause is its slowest write from the beginning of the switch on.</summary>
public sealed record TrialResult(
    WriteCounts Writes, int WrongKeys, double Rate, TimeSpan CaughtUp, TimeSpan ServersPause, TimeSpan WritersPause, TimeSpan Slowest);
