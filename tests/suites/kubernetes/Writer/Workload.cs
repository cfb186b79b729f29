using System.Diagnostics;
using RedisLib;

namespace Writer;

/// <summary>Generates the writes that run during a scenario.</summary>
internal static class Workload
{
    /// <summary>The interval between writes. It limits the CPU time that the writer takes from the cluster.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(20);

    private const int FillValueBytes = 10_000;
    private const int FillValuesPerMegabyte = 100;

    /// <summary>
    /// Increments a new key for each write, so that a lost write leaves no key and a duplicated write leaves a value above 1. Each ledger
    /// line contains the key, <c>ok</c> or <c>failed</c>, and the milliseconds since the last acknowledged write.
    /// </summary>
    public static async Task WriteAsync(IRedisConnection redis, string ledgerPath, CancellationToken stopping)
    {
        await using var ledger = new StreamWriter(ledgerPath, append: true) { AutoFlush = true };
        using var timer = new PeriodicTimer(Interval);
        var run = Guid.NewGuid().ToString("N")[..8];
        var pause = new Stopwatch();
        for (long attempt = 0, acknowledged = 0; !stopping.IsCancellationRequested; attempt++)
        {
            // The hash tag changes only after a success, so that an outage of one shard counts as one continuous pause.
            var key = $"write:{{{acknowledged}}}:{run}:{attempt}";
            try
            {
                await redis.ExecuteAsync(RedisCommand.Create("INCR", key), CancellationToken.None);
                await ledger.WriteLineAsync($"{key} ok {pause.ElapsedMilliseconds}");
                pause.Restart();
                acknowledged++;
            }
            catch (RedisException exception)
            {
                await ledger.WriteLineAsync($"{key} failed {pause.ElapsedMilliseconds} {exception.Message.ReplaceLineEndings(" ")}");
            }

            await timer.WaitForNextTickAsync(CancellationToken.None);
        }
    }

    /// <summary>Writes pipelined batches of large values until the requested amount is stored or a write fails.</summary>
    public static async Task FillAsync(IRedisConnection redis, int megabytes)
    {
        var value = new string('x', FillValueBytes);
        var written = 0;
        try
        {
            for (; written < megabytes; written++)
            {
                await Task.WhenAll(Enumerable.Range(written * FillValuesPerMegabyte, FillValuesPerMegabyte).Select(
                    index => redis.ExecuteAsync(RedisCommand.Create("SET", $"fill:{index}", value)).AsTask()));
            }

            Console.WriteLine($"{written} MB accepted");
        }
        catch (RedisException exception)
        {
            Console.WriteLine($"{written} MB accepted, then: {exception.Message}");
        }
    }
}
