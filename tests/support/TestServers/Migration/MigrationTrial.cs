using RedisLib;
using RedisLib.Administration.Migration;

namespace TestServers.Migration;

/// <summary>Runs a live migration under a steady write load, optionally injecting faults, and then verifies the data.</summary>
/// <param name="application">The app's connection, which follows the cutover.</param>
/// <param name="keys">The number of keys to create before the migration.</param>
/// <param name="writesPerSecond">The write rate of the load.</param>
public sealed class MigrationTrial(IRedisConnection application, int keys, int writesPerSecond)
{
    private const int BatchSize = 1000;

    /// <summary>The migration timeout, which allows for the initial sync of a million keys on a busy machine.</summary>
    private static readonly TimeSpan MigrationTimeout = TimeSpan.FromMinutes(5);

    /// <summary>
    /// Gets the number of times to drop the replication link. The link is dropped once the initial sync starts, and again each time the
    /// target catches up.
    /// </summary>
    public int Cuts { get; init; }

    /// <summary>Gets an optional additional fault, which is injected twice with a catch-up in between.</summary>
    public Func<Task>? Fault { get; init; }

    private IEnumerable<int[]> Batches => Enumerable.Range(0, keys).Chunk(BatchSize);

    /// <summary>Writes the initial keys.</summary>
    public async Task FillAsync()
    {
        foreach (var batch in Batches)
        {
            RedisArgument[] pairs = [.. batch.SelectMany(number => new[] { Key(number), Value(number) })];
            await application.ExecuteAsync(RedisCommand.Create("MSET", pairs));
        }
    }

    /// <summary>Migrates from the source to the target, overwriting the target's data.</summary>
    public async Task<TrialResult> MoveAsync(MigrationOptions options)
    {
        using var limit = new CancellationTokenSource(MigrationTimeout);
        await using var migration = new RedisMigration(options);
        await using var writer = new NumberedWriter(application, writesPerSecond);
        await migration.PointAsync(overwrite: true, limit.Token);
        await Eventually.Is(async () => await migration.ReadPhaseAsync(limit.Token) != MigrationPhase.Connecting, MigrationTimeout);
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
        async () => (await application.QueryAsync(RedisCommand.Create("CLIENT", "KILL", "TYPE", "replica"))).AsInt64() > 0,
        MigrationTimeout);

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

/// <summary>
/// The result of a migration in one direction. The pause seen by the writer is the duration of its slowest write after the cutover begins.
/// </summary>
public sealed record TrialResult(
    WriteCounts Writes, int WrongKeys, double Rate, TimeSpan CaughtUp, TimeSpan ServersPause, TimeSpan WritersPause, TimeSpan Slowest);
