using System.Diagnostics;
using System.Globalization;
using Bench;
using RedisLib;
using RedisLib.Connections;
using TestServers;

namespace RaftNode.Bench.Groups;

/// <summary>
/// Measures write latency while a follower is killed, paused or slowed down. Each follower is affected in turn, so the one that the leader
/// currently relies on for its quorum is always covered.
/// </summary>
internal static class FailingFollower
{
    /// <summary>The latency added to each fsync to simulate a slow disk.</summary>
    private static readonly TimeSpan SyncDelay = TimeSpan.FromMilliseconds(20);

    /// <summary>The duration of the write measurement before and after the fault.</summary>
    private static readonly TimeSpan Measured = TimeSpan.FromSeconds(1);

    public static async Task RunAsync(BenchSettings settings)
    {
        await using var group = await RaftGroupServers.FormAsync(3, "--busy-wait-microseconds", "0");
        Console.WriteLine(
            $"{settings.Rounds} rounds per follower; SET latency in ms, {Measured.TotalSeconds} s before and after the fault");
        Console.WriteLine("a follower      before: p50     p99     max   after: p50     p99     max");
        await MeasureAsync("is killed", group, settings.Rounds, async follower =>
        {
            await follower.KillAsync();
            return () => group.RestartAsync(follower);
        });
        await MeasureAsync("is paused", group, settings.Rounds, follower =>
        {
            follower.Pause();
            return Task.FromResult<Func<Task>>(() =>
            {
                follower.Resume();
                return Task.CompletedTask;
            });
        });
        await MeasureAsync("has a slow disk", group, settings.Rounds, SlowDownAsync);
    }

    /// <summary>Measures write latency before and during a follower fault, and then repairs the fault.</summary>
    /// <param name="name">The name of the fault.</param>
    /// <param name="group">The Raft group.</param>
    /// <param name="rounds">The number of times to inject the fault into each follower.</param>
    /// <param name="injectFault">Injects the fault and returns a function that repairs it.</param>
    private static async Task MeasureAsync(
        string name, RaftGroupServers group, int rounds, Func<RaftNodeProcess, Task<Func<Task>>> injectFault)
    {
        List<double> before = [];
        List<double> after = [];
        for (var round = 0; round < rounds; round++)
        {
            var leader = await group.LeaderAsync();
            foreach (var follower in group.Servers.Where(server => server != leader))
            {
                await using var client = await ConnectAsync(leader.Endpoint);
                before.AddRange(await WriteAsync(client));
                var healing = injectFault(follower);
                after.AddRange(await WriteAsync(client));
                await (await healing)();
                await Eventually.Is(async () => await RaftGroupServers.InfoAsync(follower, "raft_state") == "up");
            }
        }

        Console.WriteLine($"{name,-15}{Text(before)}{Text(after)}");
    }

    /// <summary>Uses strace to delay each of a server's <c>fdatasync</c> calls, and returns a function that removes the delay.</summary>
    private static async Task<Func<Task>> SlowDownAsync(RaftNodeProcess server)
    {
        var tracer = Process.Start(new ProcessStartInfo("strace")
        {
            ArgumentList =
            {
                "-f", "-qq", "-o", "/dev/null", "-p", $"{server.ProcessId}", "-e", "trace=fdatasync", "-e",
                $"inject=fdatasync:delay_exit={SyncDelay.TotalMicroseconds}",
            },
        })!;
        await Eventually.Is(async () =>
            double.Parse(
                (await RaftGroupServers.InfoAsync(server, "raft_fsync_max_microseconds"))!,
                CultureInfo.InvariantCulture) >= SyncDelay.TotalMicroseconds);
        return async () =>
        {
            Signals.Send(tracer.Id, Signals.Interrupt);
            await tracer.WaitForExitAsync();
            tracer.Dispose();
        };
    }

    private static async Task<NodeConnection> ConnectAsync(RedisEndpoint endpoint)
    {
        var connection = new NodeConnection(new NodeConnectionOptions { Endpoint = endpoint });
        await connection.WaitUntilConnectedAsync();
        return connection;
    }

    private static async Task<List<double>> WriteAsync(NodeConnection client)
    {
        var times = new List<double>();
        for (var begun = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(begun) < Measured;)
        {
            var start = Stopwatch.GetTimestamp();
            var reply = await client.ExecuteAsync(RedisCommand.Create("SET", "key", "value"));
            if (reply.IsError)
            {
                throw new InvalidOperationException($"A write was rejected: {reply.AsString()}");
            }

            times.Add(Stopwatch.GetElapsedTime(start).TotalMilliseconds);
        }

        return times;
    }

    private static string Text(List<double> times) => string.Create(
        CultureInfo.InvariantCulture, $"{Stats.Percentile(times, 0.5),12:F2}{Stats.Percentile(times, 0.99),8:F2}{times.Max(),8:F1}");
}
