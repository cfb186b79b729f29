using System.Globalization;

namespace RaftNode.Bench;

/// <summary>Compares the resident memory of RaftNode and redis-server for the same data.</summary>
internal static class Memory
{
    private static readonly Data[] All =
    [
        new("strings", TestData.StringsAsync, 1.1),
        new("strings that expire", TestData.ExpiringStringsAsync, 1.1),
        new("a hash of 1,000,000", TestData.LargeHashAsync, 1.2),
        new("a set of 1,000,000", TestData.LargeSetAsync, 1.2),
        new("a sorted set of 1,000,000", TestData.LargeSortedSetAsync, 1.2),
        new("a list of 1,000,000", TestData.LargeListAsync, 1.2),
        new("hashes of 10", TestData.SmallHashesAsync, 1.2),
        new("sorted sets of 10", TestData.SmallSortedSetsAsync, 1.2),
        new("lists of 10", TestData.SmallListsAsync, 1.2),
    ];

    public static async Task RunAsync(BenchSettings settings)
    {
        Console.WriteLine("1,000,000 elements, 16-byte names, 32-byte values: resident memory in MB, including the idle baseline");
        Console.WriteLine($"data                        {(settings.Against is null ? "redis" : "other")}   ours  ratio target");
        foreach (var data in All.Where(data => settings.Only is null || data.Name == settings.Only))
        {
            var megabytes = new List<double>();
            foreach (var start in (Func<Task<ServerUnderTest>>[])[StartBaselineAsync, StartOursAsync])
            {
                await using var server = await start();
                await using var connection = await server.ConnectAsync();
                await data.FillAsync(connection);
                megabytes.Add(server.ResidentBytes / 1048576.0);
            }

            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"{data.Name,-26}{megabytes[0],7:F0}{megabytes[1],7:F0}{megabytes[1] / megabytes[0],7:F2}{data.TargetRatio,7:F2}"));
        }

        Task<ServerUnderTest> StartBaselineAsync() => ServerUnderTest.StartBaselineAsync(settings);

        Task<ServerUnderTest> StartOursAsync() => ServerUnderTest.StartRaftNodeAsync(settings.Lines);
    }

    private sealed record Data(string Name, Func<RedisLib.Connections.NodeConnection, Task> FillAsync, double TargetRatio);
}
