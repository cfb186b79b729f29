using Failover;
using Failover.Partitions;
using RedisLib;

// Repeatedly fails over each topology under a steady load and reports the impact on clients.
FailoverSettings settings;
try
{
    settings = FailoverSettings.Parse(args);
}
catch (FormatException exception)
{
    await Console.Error.WriteLineAsync(exception.Message);
    return 2;
}

if (settings.Faults is [Fault.Partition])
{
    return await PartitionBenchmark.RunAsync(settings);
}

if (settings.Faults is [Fault.LongPartition])
{
    return await LongPartitionBenchmark.RunAsync(settings);
}

var summary = new Summary();
foreach (var mode in settings.Modes)
{
    // Skip the pause fault for master-replica, because a manual failover can't replace a master that is merely unresponsive.
    foreach (var fault in settings.Faults.Where(fault => mode != RedisMode.MasterReplica || fault == Fault.Kill))
    {
        await RunAsync(mode, fault);
    }
}

summary.Print();
return 0;

async Task RunAsync(RedisMode mode, Fault fault)
{
    Console.WriteLine(
        $"{mode}, {fault} of a master, through the {settings.Through}, {settings.Rounds} rounds, {settings.RequestsPerSecond} requests/s");
    Console.WriteLine("round  client           write gap  promoted   read gap  slowest call  acknowledged  lost  switches  errors");

    // Run Raft rounds one at a time. Elections are so fast that starting another round would distort the measurement.
    var atOnce = new ParallelOptions { MaxDegreeOfParallelism = mode == RedisMode.Raft ? 1 : settings.Parallelism ?? 1 };
    await Parallel.ForAsync(1, settings.Rounds + 1, atOnce, async (number, _) =>
    {
        // Interleave the clients so that background load on the machine affects them equally.
        foreach (var client in settings.Clients)
        {
            await using var round = new FailoverRound(settings, mode, fault, client);
            var result = await round.RunAsync();
            summary.Add(mode, fault, client, result);
            var errors = string.Join(", ", result.Errors.Select(error => $"{error.Value} {error.Key}"));
            Console.WriteLine(
                $"{number,5}  {client,-13}  {result.WriteGap.TotalSeconds,9:F2} s  "
                + $"{(result.Promotion is { } promotion ? $"{promotion.TotalSeconds:F2} s" : "-"),8}  "
                + $"{result.ReadGap.TotalSeconds,7:F2} s  {result.Slowest.TotalSeconds,10:F2} s  "
                + $"{result.Acknowledged,12}  {result.Lost,4}  {result.Switches,8}  {errors}");
        }
    });

    Console.WriteLine();
}
