using System.Globalization;
using Bench;
using RedisLib;
using TestServers;

namespace RaftNode.Bench;

/// <summary>Measures how long each server takes to load the same RDB file with a million keys.</summary>
internal static class Loading
{
    public static async Task RunAsync(BenchSettings settings)
    {
        using var empty = new TemporaryDirectory();
        using var full = new TemporaryDirectory();
        await using (var maker = await ServerUnderTest.StartRedisAsync($"dir {full.Path}"))
        {
            await using var connection = await maker.ConnectAsync();
            await TestData.StringsAsync(connection);
            await connection.ExecuteAsync(RedisCommand.Create("SAVE"));
        }

        Console.WriteLine($"1,000,000 strings from dump.rdb: load time in ms (startup time minus that of an empty server), "
            + $"{settings.Rounds} interleaved rounds");
        var loads = new Dictionary<Launch, List<double>> { [Launch.Peer] = [], [Launch.Built] = [] };
        for (var round = 0; round < settings.Rounds; round++)
        {
            foreach (var (launch, times) in loads)
            {
                times.Add(await launch.TimeToPongAsync(full.Path) - await launch.TimeToPongAsync(empty.Path));
            }
        }

        foreach (var (launch, times) in loads)
        {
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture, $"{launch.Name,-14} median {Stats.Median(times),6:F0}  max {times.Max(),6:F0}"));
        }

        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"ratio {Stats.Median(loads[Launch.Built]) / Stats.Median(loads[Launch.Peer]):F2}"));
    }
}
