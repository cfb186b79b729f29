using System.Diagnostics;
using System.Globalization;
using RedisLib;
using RedisTopologies.Testing;

namespace Failover.Partitions;

/// <summary>Measures the memory and descriptors of the process that hosts the fault relay during a long partition under load.</summary>
internal static class LongPartitionBenchmark
{
    /// <summary>The number of samples during the partition, which is enough to tell a plateau from growth.</summary>
    private const int Samples = 12;

    private const double BytesPerMebibyte = 1024 * 1024;

    /// <summary>The default duration, which is twice the replication timeout of Redis, so that replicas also reconnect.</summary>
    private static readonly TimeSpan DefaultDuration = TimeSpan.FromSeconds(120);

    /// <summary>The time that the load runs before the baseline is sampled, so that the baseline includes its connections.</summary>
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(5);

    /// <summary>Runs the benchmark and returns the exit code. It throws if the load stops or the topology doesn't recover.</summary>
    public static async Task<int> RunAsync(FailoverSettings settings)
    {
        var duration = settings.Duration ?? DefaultDuration;
        var deployment = new Deployment(settings.Modes is [var mode] ? mode : RedisMode.MasterReplica);
        await using var application = await TestApplication.StartAsync(builder => deployment.AddTo(builder).WithTls(enabled: false));
        var topology = application.Topology(deployment.Name);
        var master = await topology.PrimaryAsync();
        var replica = topology.Nodes.First(node => node.Role == "replica");
        Console.WriteLine($"""
            {deployment.Mode}: {master} is partitioned from its peers for {duration.TotalSeconds} s while redis-benchmark writes to it.
            {ReconnectingClients.Count} clients are cut off from {replica}, and keep reconnecting and sending.
            The measurements are for this process, which hosts the relay and has one descriptor for each of those clients.

            | Phase | Managed heap after a full GC | Working set | Open descriptors | Writes to the master | Cut-off connections |
            | --- | --- | --- | --- | --- | --- |
            """);

        var password = topology.Options.Password!;
        await using var clients = new ReconnectingClients(GetRelayedEndpoint(replica), password);
        async Task SampleAsync(string phase) => PrintSample(phase, await CountWritesAsync(master), clients.Connections);

        await using var load = new BenchmarkLoad(GetRelayedEndpoint(master), password);
        await Task.Delay(WarmUp);
        await SampleAsync("Before");
        await using (await topology.InjectAsync(RedisTopologies.Fault.PartitionPrimary().OnNode(master.Name)))
        await using (await topology.InjectAsync(RedisTopologies.Fault.CutOffClients().OnNode(replica.Name)))
        {
            var start = Stopwatch.GetTimestamp();
            using var timer = new PeriodicTimer(duration / Samples);
            for (var i = 0; i < Samples; i++)
            {
                await timer.WaitForNextTickAsync();
                load.ThrowIfExited();
                await SampleAsync($"Partitioned for {Stopwatch.GetElapsedTime(start).TotalSeconds:F0} s");
            }

            await load.StopAsync();
            await clients.StopAsync();
        }

        var healed = Stopwatch.GetTimestamp();
        await topology.RecoverAsync();
        await VerifyReplicationAsync(topology);
        var recovery = Stopwatch.GetElapsedTime(healed);
        await SampleAsync("Recovered");
        Console.WriteLine($"\nThe topology was healthy and all replicas had a new write {recovery.TotalSeconds:F1} s after the heal.");
        return 0;
    }

    private static RedisEndpoint GetRelayedEndpoint(TestNode node)
    {
        var endpoint = node.Resource.GetEndpoint("tcp");
        return new(endpoint.Host, endpoint.Port);
    }

    private static async Task<long> CountWritesAsync(TestNode node)
    {
        const string Prefix = "cmdstat_set:calls=";
        var fields = (await node.AskAsync("INFO", "commandstats")).AsString().Split('\n', ',');
        return Array.Find(fields, field => field.StartsWith(Prefix, StringComparison.Ordinal)) is { } calls
            ? long.Parse(calls[Prefix.Length..], CultureInfo.InvariantCulture)
            : 0;
    }

    private static void PrintSample(string phase, long writes, int connections)
    {
        var heap = GC.GetTotalMemory(forceFullCollection: true);
        using var process = Process.GetCurrentProcess();
        Console.WriteLine(
            $"| {phase} | {heap / BytesPerMebibyte:F1} MiB | {process.WorkingSet64 / BytesPerMebibyte:F0} MiB | {process.HandleCount:N0} "
            + $"| {writes:N0} | {connections:N0} |");
    }

    /// <summary>Writes a key through the relay, and throws unless every replica acknowledges it.</summary>
    private static async Task VerifyReplicationAsync(TestTopology topology)
    {
        // A replica may still be applying the writes that accumulated during the partition.
        var timeout = TimeSpan.FromSeconds(30);
        await using var connection = RedisConnection.Create(topology.Options with
        {
            WaitForReplicas = topology.Nodes.Count(node => !node.Resource.IsSentinel) - 1,
            WaitForReplicasTimeout = timeout,
            OperationTimeout = 2 * timeout,
        });
        await connection.ExecuteAsync(RedisCommand.Create("INCR", "recovered"));
    }
}
