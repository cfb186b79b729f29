using System.Diagnostics;
using System.Globalization;
using System.Net.Sockets;
using System.Text;
using Bench;
using RedisLib;
using RedisLib.Connections;
using TestServers;

namespace RaftNode.Bench.Groups;

/// <summary>
/// Measures the latency that other clients see while a maximum-size string is written and read, in a Raft group and in redis-server.
/// </summary>
internal static class LongValue
{
    /// <summary>The maximum size of a Redis string, in bytes.</summary>
    private const int Bytes = 512 << 20;

    private const int ChunkBytes = 1 << 20;

    public static async Task RunAsync(BenchSettings settings)
    {
        await using var group = await RaftGroupServers.FormAsync(3);
        await using var peer = await ServerUnderTest.StartRedisAsync("appendonly yes", "appendfsync always");
        Console.WriteLine("SET and GET of a 512 MB string while another client sends small GETs; latency in ms, memory in MB");
        Console.WriteLine("server        round  request  seconds   others     p50     p99     max  elections  peak memory");
        for (var round = 1; round <= settings.Rounds; round++)
        {
            foreach (var (request, run) in new (string, Func<NetworkStream, Task>)[] { ("SET", SetAsync), ("GET", GetAsync) })
            {
                Console.WriteLine(
                    $"redis-server  {round,5}{request,9}{await MeasureAsync(peer.Endpoint, run)}           {Memory(peer.ProcessId)}");
                var leader = await group.LeaderAsync();
                var term = await TermAsync(leader);
                var results = await MeasureAsync(leader.Endpoint, run);
                Console.WriteLine(
                    $"group         {round,5}{request,9}{results}{await TermAsync(leader) - term,11}"
                    + $"{string.Concat(group.Servers.Select(server => Memory(server.ProcessId)))}");
            }
        }
    }

    private static async Task<long> TermAsync(RaftNodeProcess server) =>
        long.Parse((await RaftGroupServers.InfoAsync(server, "raft_current_term"))!, CultureInfo.InvariantCulture);

    /// <summary>Formats a process's peak resident memory in MB.</summary>
    private static string Memory(int processId) => $"{ServerUnderTest.StatusBytes(processId, "VmHWM:") >> 20,6}";

    private static async Task<string> MeasureAsync(RedisEndpoint endpoint, Func<NetworkStream, Task> run)
    {
        using var client = new TcpClient { NoDelay = true };
        await client.ConnectAsync(endpoint.Host, endpoint.Port);
        await using var other = new NodeConnection(
            new NodeConnectionOptions { Endpoint = endpoint, CommandTimeout = TimeSpan.FromMinutes(2) });
        await other.WaitUntilConnectedAsync();
        using var done = new CancellationTokenSource();
        var others = Task.Run(() => ProbeAsync(other, done.Token));
        var start = Stopwatch.GetTimestamp();
        await run(client.GetStream());
        var seconds = Stopwatch.GetElapsedTime(start).TotalSeconds;
        await done.CancelAsync();
        var times = await others;
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{seconds,9:F1}{times.Count,9}{Stats.Percentile(times, 0.5),8:F2}{Stats.Percentile(times, 0.99),8:F2}{times.Max(),8:F1}");
    }

    private static async Task SetAsync(NetworkStream stream)
    {
        var chunk = new byte[ChunkBytes];
        Random.Shared.NextBytes(chunk);
        await stream.WriteAsync(Encoding.ASCII.GetBytes($"*3\r\n$3\r\nSET\r\n$4\r\nlong\r\n${Bytes}\r\n"));
        for (var sent = 0; sent < Bytes; sent += chunk.Length)
        {
            await stream.WriteAsync(chunk);
        }

        await stream.WriteAsync("\r\n"u8.ToArray());
        await ReadAsync(stream, "+OK\r\n".Length);
    }

    private static async Task GetAsync(NetworkStream stream)
    {
        await stream.WriteAsync("GET long\r\n"u8.ToArray());
        await ReadAsync(stream, $"${Bytes}\r\n".Length + Bytes + "\r\n".Length);
    }

    private static async Task ReadAsync(NetworkStream stream, int bytes)
    {
        var chunk = new byte[ChunkBytes];
        for (var left = bytes; left > 0;)
        {
            var count = await stream.ReadAsync(chunk.AsMemory(0, Math.Min(left, chunk.Length)));
            if (count == 0 || (left == bytes && chunk[0] == '-'))
            {
                throw new InvalidOperationException($"The request for the large string failed: {Encoding.UTF8.GetString(chunk, 0, count)}");
            }

            left -= count;
        }
    }

    private static async Task<List<double>> ProbeAsync(NodeConnection connection, CancellationToken done)
    {
        var times = new List<double>();
        while (!done.IsCancellationRequested)
        {
            var start = Stopwatch.GetTimestamp();
            await connection.ExecuteAsync(RedisCommand.Create("GET", "short"), CancellationToken.None);
            times.Add(Stopwatch.GetElapsedTime(start).TotalMilliseconds);
        }

        return times;
    }
}
