using RaftNode.Bench;
using RaftNode.Bench.Groups;

// The benchmarks interleave RaftNode and redis-server on the same machine. Compare the ratios, not the absolute numbers.
try
{
    var settings = BenchSettings.Parse(args);
    await (settings.Measure switch
    {
        "throughput" => Throughput.RunAsync(settings),
        "memory" => Memory.RunAsync(settings),
        "peak-memory" => PeakMemory.RunAsync(settings),
        "soak" => Soak.RunAsync(settings),
        "expiry" => Expiry.RunAsync(settings),
        "snapshot" => Snapshot.RunAsync(settings),
        "loading" => Loading.RunAsync(settings),
        "connections" => IdleConnections.RunAsync(),
        "group" => GroupThroughput.RunAsync(settings),
        "failing-follower" => FailingFollower.RunAsync(settings),
        "long-value" => LongValue.RunAsync(settings),
        "migration" => LiveMigration.RunAsync(settings),
        "starting" => StartupTime.RunAsync(settings),
        "tests" => ServerPerTest.RunAsync(settings),
        "tls" => TlsCost.RunAsync(settings),
        _ => throw new FormatException(BenchSettings.Usage),
    });
    return 0;
}
catch (FormatException exception)
{
    await Console.Error.WriteLineAsync(exception.Message);
    return 2;
}
