using System.Diagnostics;
using RedisLib;
using RedisLib.Administration;
using TestServers;

namespace Resizing;

/// <summary>Compares the time to move a quarter of the slots to a fourth master with <c>redis-cli --cluster rebalance</c>.</summary>
internal static class SpeedBenchmark
{
    private const int Rounds = 3;

    /// <summary>The server settings. They match the hosting package's, except that a drained master stays available for reuse.</summary>
    private static readonly string[] Settings =
        ["cluster-enabled yes", "appendonly yes", "repl-diskless-sync-delay 0", "cluster-allow-replica-migration no"];

    public static async Task RunAsync(string server, int[] sizes)
    {
        Console.WriteLine("| Keys | RedisLib | redis-cli | Ratio |\n| --- | --- | --- | --- |");
        foreach (var keys in sizes)
        {
            var options = new RedisProcessOptions { Executable = server, ConfigLines = Settings };
            var servers = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => RedisProcess.StartAsync(options)));
            try
            {
                var (ours, theirs) = await MeasureAsync([.. servers.Select(one => new TopologyNode(one.Endpoint))], server, keys);
                Console.WriteLine($"| {keys:N0} | {ours:0.00} s | {theirs:0.00} s | {theirs / ours:0.0} |");
            }
            finally
            {
                await Task.WhenAll(servers.Select(one => one.DisposeAsync().AsTask()));
            }
        }
    }

    /// <summary>Returns the median times in seconds. Between measurements, the slots move back to the first three masters.</summary>
    private static async Task<(double Ours, double Theirs)> MeasureAsync(TopologyNode[] nodes, string server, int keys)
    {
        await using var administrator =
            (IClusterAdministrator)TopologyAdministrator.Create(new() { Mode = RedisMode.Cluster, DataNodes = nodes[..3] });
        await administrator.FormAsync(CancellationToken.None);
        await using var client =
            (IRedisClusterConnection)RedisConnection.Create(RedisConnectionString.Parse(RedisMode.Cluster, $"{nodes[0].Endpoint}"));
        await client.FillAsync(keys);
        administrator.SetDataNodes(nodes);
        await ShrinkAsync();

        var cli = Path.Join(Path.GetDirectoryName(server), Path.GetFileName(server).Replace("-server", "-cli", StringComparison.Ordinal));
        List<double> ours = [], theirs = [];
        for (var round = 0; round < Rounds; round++)
        {
            ours.Add(await TimeAsync(() => administrator.ReshardAsync(4, [], progress: null, CancellationToken.None)));
            theirs.Add(await TimeAsync(
                () => Tool.RunAsync(cli, ["--cluster", "rebalance", $"{nodes[0].Endpoint}", "--cluster-use-empty-masters"])));
        }

        return (ours.Order().ElementAt(Rounds / 2), theirs.Order().ElementAt(Rounds / 2));

        Task ShrinkAsync() => administrator.ReshardAsync(3, [nodes[3].Endpoint], progress: null, CancellationToken.None);

        async Task<double> TimeAsync(Func<Task> grow)
        {
            var start = Stopwatch.GetTimestamp();
            await grow();
            var seconds = Stopwatch.GetElapsedTime(start).TotalSeconds;
            var masters = (await administrator.DescribeAsync(CancellationToken.None)).Nodes;
            if (masters.Any(master => Math.Abs(master.Slots.Sum(range => range.Count) - 4096) > 2))
            {
                throw new InvalidOperationException("The slots weren't divided evenly.");
            }

            // A server deletes the keys that it has given away in the background.
            await ShrinkAsync();
            await Eventually.Is(async () => (await client.QueryAsync(RedisCommand.Create("DBSIZE"))).AsInt64() == keys);
            return seconds;
        }
    }
}
