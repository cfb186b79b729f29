using System.Diagnostics;
using RedisLib;
using TestServers;

namespace RaftNode.Bench.Groups;

/// <summary>
/// Reports whether a Raft group's resident memory levels off under a long-running load with near caches, TLS and backups.
/// </summary>
internal static class Soak
{
    private const int Clients = 4;
    private const int OperationsPerTick = 20;
    private const int HotKeys = 1000;
    private const int MaxValueBytes = 4000;

    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(50);

    /// <summary>The interval at which each client reconnects, which exposes leaks of per-connection state.</summary>
    private static readonly TimeSpan ConnectionLifetime = TimeSpan.FromSeconds(10);

    public static async Task RunAsync(BenchSettings settings)
    {
        using var certificates = new Certificates();
        using var backups = new TemporaryDirectory();
        await using var group = new RaftGroupServers();
        var endpoints = new List<string>();
        for (var i = 0; i < 3; i++)
        {
            var port = FreePorts.Next();
            endpoints.Add($"127.0.0.1:{port}");
            await group.AddServerAsync(
            [
                .. certificates.Settings, "--tls-port", $"{port}", "--tls-cluster", "yes", "--tls-auth-clients", "no",
                "--maxmemory", $"{settings.Megabytes}mb", "--maxmemory-policy", "allkeys-lru",
                "--raft.backup", backups.Path, "--raft.backup-snapshot-interval", "2m", "--raft.backup-retention", "5m",
            ]);
        }

        await ExpectAsync(group.Servers[0], "RAFT.CLUSTER", "INIT");
        foreach (var server in group.Servers.Skip(1))
        {
            await ExpectAsync(server, "RAFT.CLUSTER", "JOIN", endpoints[0]);
        }

        var options = RedisConnectionString.Parse(RedisMode.Raft, string.Join(',', endpoints)) with
        {
            Tls = certificates.Tls, NearCache = new NearCacheOptions(),
        };
        using var stop = new CancellationTokenSource();
        var counts = new Counts();
        var load = Task.WhenAll(Enumerable.Range(0, Clients).Select(seed => LoadAsync(options, settings, seed, counts, stop.Token)));
        await ReportAsync(group, settings, counts, load);
        await stop.CancelAsync();
        await load;
        Console.WriteLine($"peak MiB: {Megabytes(group, "VmHWM:")}");
        Console.WriteLine((await RaftGroupServers.SendAsync(await group.LeaderAsync(), "INFO", "backup")).AsString());
    }

    private static async Task ReportAsync(RaftGroupServers group, BenchSettings settings, Counts counts, Task load)
    {
        Console.WriteLine("minute     writes  local reads  resident MiB of each node");
        using var timer = new PeriodicTimer(TimeSpan.FromMinutes(1));
        for (var minute = 1; minute <= 60 / settings.Shorten && await timer.WaitForNextTickAsync() && !load.IsCompleted; minute++)
        {
            Console.WriteLine($"{minute,6}{counts.Writes,11}{counts.LocalReads,13}  {Megabytes(group, "VmRSS:")}");
        }
    }

    private static async Task LoadAsync(RedisOptions options, BenchSettings settings, int seed, Counts counts, CancellationToken stop)
    {
        var random = new Random(seed);
        var keys = (int)(((long)settings.Megabytes << 20) / MaxValueBytes * 4);
        using var timer = new PeriodicTimer(Tick);
        while (!stop.IsCancellationRequested)
        {
            await using var connection = RedisConnection.Create(options);
            for (var start = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(start) < ConnectionLifetime;)
            {
                await timer.WaitForNextTickAsync(CancellationToken.None);
                await Task.WhenAll([.. Enumerable.Range(0, OperationsPerTick).Select(_ => OperateAsync(connection))]);
            }
        }

        async Task OperateAsync(IRedisConnection connection)
        {
            var (written, read, value) = (random.Next(keys), random.Next(HotKeys), new byte[random.Next(MaxValueBytes)]);
            random.NextBytes(value);
            await connection.WriteAsync($"key:{written}", value, cancellationToken: CancellationToken.None);
            counts.Add((await connection.ReadAsync($"key:{read}", CancellationToken.None)).IsLocal);
        }
    }

    private static string Megabytes(RaftGroupServers group, string field) =>
        string.Join(' ', group.Servers.Select(server => ServerUnderTest.StatusBytes(server.ProcessId, field) >> 20));

    private static async Task ExpectAsync(RaftNodeProcess server, params string[] words)
    {
        if (await RaftGroupServers.SendAsync(server, words) is { IsError: true } reply)
        {
            throw new InvalidOperationException($"{string.Join(' ', words)} failed: {reply.AsString()}");
        }
    }

    private sealed class Counts
    {
        private long _writes;
        private long _localReads;

        public long Writes => Volatile.Read(ref _writes);

        public long LocalReads => Volatile.Read(ref _localReads);

        public void Add(bool wasReadLocal)
        {
            Interlocked.Increment(ref _writes);
            Interlocked.Add(ref _localReads, wasReadLocal ? 1 : 0);
        }
    }
}
