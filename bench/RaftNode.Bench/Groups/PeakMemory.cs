using Bench;
using RedisLib;
using TestServers;

namespace RaftNode.Bench.Groups;

/// <summary>
/// Measures the peak resident memory of a Raft group's nodes, and of a redis-server master and its replica, under loads that fill buffers.
/// The data size stays at <c>maxmemory</c> throughout.
/// </summary>
internal static class PeakMemory
{
    private const int ValueBytes = 10_000;

    /// <summary>The durations for which a simulated slow node is alternately suspended and resumed.</summary>
    private static readonly (TimeSpan Stopped, TimeSpan Running) SlowCycle =
        (TimeSpan.FromMilliseconds(400), TimeSpan.FromMilliseconds(50));

    public static async Task RunAsync(BenchSettings settings)
    {
        Console.WriteLine($"maxmemory {settings.Megabytes}mb, {ValueBytes}-byte values; peak resident MiB of the largest node");
        var ours = await MeasureAsync(await GroupNodes.StartAsync(settings), settings);
        var theirs = await MeasureAsync(await RedisNodes.StartAsync(settings), settings);
        Console.WriteLine($"{"load",-40}{"RaftNode",10}{"redis-server",14}");
        foreach (var ((load, our), (_, their)) in ours.Zip(theirs))
        {
            Console.WriteLine($"{load,-40}{our >> 20,10}{their >> 20,14}");
        }
    }

    private static async Task<List<(string Load, long Bytes)>> MeasureAsync(INodes servers, BenchSettings settings)
    {
        await using var nodes = servers;
        var keys = (int)(((long)settings.Megabytes << 20) / ValueBytes);
        var peaks = new List<(string Load, long Bytes)>();
        await RecordAsync("1 client writes, pipeline 100", () => LoadAsync("set", clients: 1, pipeline: 100));
        await RecordAsync("50 clients write, pipeline 100", () => LoadAsync("set", clients: 50, pipeline: 100));
        await RecordAsync("50 clients read, pipeline 100", () => LoadAsync("get", clients: 50, pipeline: 100));
        await RecordAsync("a slow follower", () => RepeatDuringWritesAsync(async () =>
        {
            Signals.Send(nodes.ProcessIds[^1], Signals.Stop);
            await Task.Delay(SlowCycle.Stopped);
            Signals.Send(nodes.ProcessIds[^1], Signals.Continue);
            await Task.Delay(SlowCycle.Running);
        }));
        await RecordAsync("continuous snapshots", () => RepeatDuringWritesAsync(nodes.SnapshotAsync));
        await RecordAsync("a restarted follower catches up", async () =>
        {
            await nodes.KillFollowerAsync();
            await LoadAsync("set", clients: 4, pipeline: 100);
            await nodes.RestartFollowerAsync();
            await LoadAsync("set", clients: 4, pipeline: 100);
        });
        return peaks;

        Task LoadAsync(string test, int clients, int pipeline) => RedisBenchmark.RunAsync(
            nodes.Primary, new BenchmarkLoad(test, clients, pipeline, ValueBytes, Requests: 3 * keys) { Keys = 2 * keys });

        async Task RepeatDuringWritesAsync(Func<Task> action)
        {
            var writes = LoadAsync("set", clients: 4, pipeline: 100);
            while (!writes.IsCompleted)
            {
                await action();
            }

            await writes;
        }

        async Task RecordAsync(string name, Func<Task> load)
        {
            foreach (var id in nodes.ProcessIds)
            {
                // Reset the peak resident memory counter (VmHWM).
                await File.WriteAllTextAsync($"/proc/{id}/clear_refs", "5");
            }

            await load();
            await nodes.CatchUpAsync();
            peaks.Add((name, nodes.ProcessIds.Max(id => ServerUnderTest.StatusBytes(id, "VmHWM:"))));
            await Console.Error.WriteLineAsync($"Finished: {name} ({peaks[^1].Bytes >> 20} MiB)");
        }
    }

    private static async Task UntilAsync(Func<Task<bool>> condition)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        while (!await condition())
        {
            await Task.Delay(100, timeout.Token);
        }
    }

    /// <summary>Represents a leader or master and its followers. Faults are injected into the last follower.</summary>
    private interface INodes : IAsyncDisposable
    {
        RedisEndpoint Primary { get; }

        IReadOnlyList<int> ProcessIds { get; }

        Task SnapshotAsync();

        Task KillFollowerAsync();

        Task RestartFollowerAsync();

        Task CatchUpAsync();
    }

    private sealed class GroupNodes(RaftGroupServers group) : INodes
    {
        public RedisEndpoint Primary => group.Servers[0].Endpoint;

        public IReadOnlyList<int> ProcessIds => [.. group.Servers.Select(server => server.ProcessId)];

        public static async Task<INodes> StartAsync(BenchSettings settings) => new GroupNodes(await RaftGroupServers.FormAsync(
            3, "--maxmemory", $"{settings.Megabytes}mb", "--maxmemory-policy", "allkeys-random", "--raft.election-timeout", "5000"));

        public async Task SnapshotAsync()
        {
            foreach (var server in group.Servers)
            {
                await using var connection = await ServerUnderTest.ConnectAsync(server.Endpoint);
                await connection.ExecuteAsync(RedisCommand.Create("RAFT.SNAPSHOT"));
            }
        }

        public Task KillFollowerAsync() => group.Servers[^1].KillAsync();

        public Task RestartFollowerAsync() => group.RestartAsync(group.Servers[^1]);

        public Task CatchUpAsync() => UntilAsync(async () => await RaftGroupServers.InfoAsync(group.Servers[0], "raft_commit_index")
            == await RaftGroupServers.InfoAsync(group.Servers[^1], "raft_last_applied_index"));

        public ValueTask DisposeAsync()
        {
            foreach (var server in group.Servers.Where(server => !server.IsRunning))
            {
                Console.Error.WriteLine($"{server.Endpoint} exited with code {server.ExitCode}:\n{server.Errors}");
            }

            return group.DisposeAsync();
        }
    }

    private sealed class RedisNodes(ServerUnderTest primary, string[] lines) : INodes
    {
        private ServerUnderTest? _replica;

        public RedisEndpoint Primary => primary.Endpoint;

        public IReadOnlyList<int> ProcessIds => [primary.ProcessId, _replica!.ProcessId];

        public static async Task<INodes> StartAsync(BenchSettings settings)
        {
            string[] lines = [$"maxmemory {settings.Megabytes}mb", "maxmemory-policy allkeys-random", "repl-diskless-sync-delay 0"];
            var nodes = new RedisNodes(await ServerUnderTest.StartRedisAsync(lines), lines);
            await nodes.RestartFollowerAsync();
            await nodes.CatchUpAsync();
            return nodes;
        }

        public async Task SnapshotAsync()
        {
            await using var connection = await primary.ConnectAsync();
            await connection.SendAsync(RedisCommand.Create("BGSAVE"));
            await UntilAsync(() => HasInfoAsync(primary, "rdb_bgsave_in_progress:0"));
        }

        public Task KillFollowerAsync() => _replica!.DisposeAsync().AsTask();

        public async Task RestartFollowerAsync() =>
            _replica = await ServerUnderTest.StartRedisAsync([.. lines, $"replicaof {Primary.Host} {Primary.Port}"]);

        public Task CatchUpAsync() => UntilAsync(() => HasInfoAsync(_replica!, "master_link_status:up"));

        public async ValueTask DisposeAsync()
        {
            await primary.DisposeAsync();
            await KillFollowerAsync();
        }

        private static async Task<bool> HasInfoAsync(ServerUnderTest server, string line)
        {
            await using var connection = await server.ConnectAsync();
            return (await connection.ExecuteAsync(RedisCommand.Create("INFO"))).AsString().Contains(line, StringComparison.Ordinal);
        }
    }
}
