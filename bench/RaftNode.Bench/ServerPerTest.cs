using System.Diagnostics;
using System.Globalization;
using RedisLib;
using RedisTopologies.Testing;
using TestServers;

namespace RaftNode.Bench;

/// <summary>Measures the cost of starting a server for each test, comparing in-process RaftNode with a redis-server process.</summary>
internal static class ServerPerTest
{
    private const int Tests = 1000;

    /// <summary>The number of servers that run concurrently during the memory measurement.</summary>
    private const int Concurrency = 100;

    /// <summary>The factor by which the test count is reduced for Raft groups, which take longer to start.</summary>
    private const int TestsPerGroup = 20;

    public static async Task RunAsync(BenchSettings settings)
    {
        var (tests, concurrency) = (Tests / settings.Shorten, Concurrency / settings.Shorten);
        Console.WriteLine(
            "each test starts a server, writes, reads and stops it; this process's usage is in parentheses (before -> after)");
        await MeasureAsync("RaftNodeServer", StartOwnAsync, tests, concurrency);
        await MeasureAsync("redis-server", StartPeerAsync, tests, concurrency);
        await MeasureAsync("RaftNodeGroup", StartGroupAsync, tests / TestsPerGroup, concurrency / 3);
    }

    private static async Task MeasureAsync(string name, Func<Task<Started>> start, int tests, int concurrency)
    {
        var first = await TimeAsync(start, 1);
        var before = DescribeResources();
        var all = await TimeAsync(start, tests);
        var after = DescribeResources();
        Console.WriteLine(
            $"{name,-15} first {first.TotalMilliseconds:F0} ms, then {tests} tests in {all.TotalSeconds:F2} s, "
            + $"{all.TotalMilliseconds / tests:F1} ms each; "
            + $"{await MemoryAsync(start, concurrency):F2} MB per server with {concurrency} running "
            + $"({before} -> {after})");
    }

    private static async Task<TimeSpan> TimeAsync(Func<Task<Started>> start, int tests)
    {
        var begun = Stopwatch.GetTimestamp();
        for (var i = 0; i < tests; i++)
        {
            await using var server = await start();
            await UseAsync(server);
        }

        return Stopwatch.GetElapsedTime(begun);
    }

    private static async Task<double> MemoryAsync(Func<Task<Started>> start, int count)
    {
        var before = OwnMegabytes();
        var servers = new List<Started>();
        try
        {
            while (servers.Count < count)
            {
                servers.Add(await start());
                await UseAsync(servers[^1]);
            }

            return (OwnMegabytes() - before + servers.Sum(server => server.ProcessId is { } id ? GetMegabytes(id) : 0)) / count;
        }
        finally
        {
            await Task.WhenAll(servers.Select(server => server.DisposeAsync().AsTask()));
        }
    }

    private static async Task UseAsync(Started server)
    {
        await using var client = RedisConnection.Create(server.Options);
        await client.WriteAsync("key", "value"u8.ToArray());
        if ((await client.ReadAsync("key")).Text != "value")
        {
            throw new InvalidOperationException("The server did not return the written value.");
        }
    }

    private static async Task<Started> StartOwnAsync()
    {
        var server = await RaftNodeServer.StartAsync();
        return new Started(server.Options, server.DisposeAsync);
    }

    private static async Task<Started> StartGroupAsync()
    {
        var group = await RaftNodeGroup.StartAsync();
        return new Started(group.Options, group.DisposeAsync);
    }

    /// <summary>
    /// Starts redis-server. It detects readiness from the log and stops the server with SIGKILL, because polling and SIGTERM would add
    /// delays.
    /// </summary>
    private static async Task<Started> StartPeerAsync()
    {
        var (port, folder) = (FreePorts.Next(), new TemporaryDirectory());
        string[] arguments = ["--bind", "127.0.0.1", "--port", $"{port}", "--dir", folder.Path, "--save", ""];
        var process = Process.Start(
            new ProcessStartInfo("redis-server", arguments) { UseShellExecute = false, RedirectStandardOutput = true })!;
        string line;
        do
        {
            line = await process.StandardOutput.ReadLineAsync() ?? throw new InvalidOperationException("redis-server did not start.");
        }
        while (!line.Contains("Ready to accept", StringComparison.Ordinal));
        return new Started(RedisConnectionString.Parse(RedisMode.MasterReplica, $"127.0.0.1:{port}"), EndAsync, process.Id);

        async ValueTask EndAsync()
        {
            process.Kill();
            await process.WaitForExitAsync();
            process.StandardOutput.Dispose();
            process.Dispose();
            folder.Dispose();
        }
    }

    private static string DescribeResources() =>
        $"{Directory.GetDirectories("/proc/self/task").Length} threads, {Directory.GetFiles("/proc/self/fd").Length} descriptors, "
        + $"{OwnMegabytes():F0} MB";

    private static double OwnMegabytes()
    {
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        return GetMegabytes(Environment.ProcessId);
    }

    /// <summary>Returns a process's resident memory in MB, excluding memory-mapped files that are shared between processes.</summary>
    private static double GetMegabytes(int processId)
    {
        var line = File.ReadLines($"/proc/{processId}/status").First(line => line.StartsWith("RssAnon:", StringComparison.Ordinal));
        return long.Parse(string.Concat(line.Where(char.IsAsciiDigit)), CultureInfo.InvariantCulture) / 1024.0;
    }

    private sealed record Started(RedisOptions Options, Func<ValueTask> End, int? ProcessId = null) : IAsyncDisposable
    {
        public ValueTask DisposeAsync() => End();
    }
}
