using System.Globalization;
using RedisLib;

namespace Writer;

/// <summary>Compares a ledger of writes with the data on the masters.</summary>
internal static class Verification
{
    /// <summary>The number of keys that are read concurrently.</summary>
    private const int BatchSize = 200;

    public static async Task RunAsync(IRedisConnection redis, string ledgerPath)
    {
        var writes = (await File.ReadAllLinesAsync(ledgerPath)).Select(line => line.Split(' '))
            .Select(fields => (
                Key: fields[0], IsAcknowledged: fields[1] == "ok", Pause: long.Parse(fields[2], CultureInfo.InvariantCulture)))
            .ToArray();
        int lost = 0, duplicated = 0;
        foreach (var batch in writes.Chunk(BatchSize))
        {
            var values = await Task.WhenAll(batch.Select(write => redis.ExecuteAsync(RedisCommand.Create("GET", write.Key)).AsTask()));
            lost += batch.Where((write, index) => write.IsAcknowledged && values[index].IsNull).Count();
            duplicated += values.Count(value => !value.IsNull && value.AsString() != "1");
        }

        var acknowledged = writes.Count(write => write.IsAcknowledged);
        var pause = writes.Select(write => write.Pause).DefaultIfEmpty().Max() / 1000.0;
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"acknowledged={acknowledged} failed={writes.Length - acknowledged} lost={lost} duplicated={duplicated} pause={pause:F1}"));
    }
}
