using Operations.Cases;
using Operations.Clients;
using Operations.Deployments;
using Operations.Deployments.Published;

namespace Operations.Benchmark;

/// <summary>One measured value.</summary>
/// <param name="Name">The name of the quantity, with its unit.</param>
/// <param name="Value">The value, or null if writes didn't resume.</param>
internal sealed record Figure(string Name, double? Value);

/// <summary>Measures one event on a new topology, which has the product's nodes or stock servers.</summary>
internal sealed record Trial(string Event, bool IsStock)
{
    /// <summary>The number of consecutive writes that show that a client has recovered.</summary>
    private const int RecoveredWrites = 100;

    /// <summary>The delay before a measurement, in which the sentinels refresh their view of the replicas.</summary>
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(12);

    /// <summary>The time after an event within which writes must resume. Otherwise, the topology counts as down.</summary>
    private static readonly TimeSpan ResumeTimeout = TimeSpan.FromSeconds(60);

    private static readonly string[] Clients = ["minimal client", "StackExchange.Redis"];

    public async Task<Figure[]> RunAsync(World world, Product product, string logs)
    {
        var incident = Incident.All.Single(incident => incident.Name == Event);
        var size = incident.Size ?? world.DefaultSize;
        var deployment = IsStock ? new StockDeployment(world, product, size) : new PublishedDeployment(world, product, size);
        deployment.DiskMegabytes = incident.DiskMegabytes;
        await using var testbed = new Testbed(deployment);
        await product.PublishAsync(world.GetArguments(size));
        try
        {
            var start = Wait.Now;
            await testbed.FormAsync();
            var formed = new Figure("Time to form (s)", (Wait.Now - start).TotalSeconds);
            return incident.RunAsync is { } run
                ? await MeasureAsync(testbed, run)
                : [formed, .. await IdleCost.MeasureAsync(deployment, Rest)];
        }
        finally
        {
            Directory.CreateDirectory(logs);
            await Log.SaveAsync($"{logs}/{world.Topology}-{Event}.log");
        }
    }

    private static async Task<Figure[]> MeasureAsync(Testbed testbed, Func<Scene, Task> run)
    {
        var (deployment, writers) = (testbed.Deployment, testbed.Writers);
        await testbed.FillAsync();
        await testbed.WaitUntilWritableAsync();

        // The random part keeps the event from always starting at the same point of the servers' one-second cycles.
        await Wait.ForAsync(Rest + TimeSpan.FromSeconds(Random.Shared.NextDouble()));
        if (Array.Exists(writers, writer => writer.Streak == 0))
        {
            throw new InvalidOperationException("A client couldn't write before the event.");
        }

        var primary = writers[0].LastWrite!.Node!;
        Array.ForEach(writers, writer => writer.LongestPause = TimeSpan.Zero);
        Log.Write($"--- the event begins; the primary is {primary}");
        await run(new(testbed, Random.Shared, primary, await deployment.FindReplicasAsync(primary), deployment.Nodes));
        var hasResumed = await Task.WhenAll(writers.Select(WaitForWritesAsync));
        await testbed.StopWritersAsync();
        var lost = hasResumed.Contains(true) ? await testbed.Ledger.FindUndoneAsync(Deployment.RecoveryTimeout) : null;
        return
        [
            .. writers.Select((writer, index) =>
                new Figure($"Longest pause, {Clients[index]} (s)", hasResumed[index] ? writer.LongestPause.TotalSeconds : null)),
            .. writers.Select((writer, index) =>
                new Figure($"Lost writes, {Clients[index]}", lost?.Count(write => GetWriter(write) == writer))),
        ];

        // The initial keys count for the minimal client.
        Writer GetWriter(Write write) => write.Key.StartsWith(writers[1].Prefix, StringComparison.Ordinal) ? writers[1] : writers[0];
    }

    private static Task<bool> WaitForWritesAsync(Writer writer)
    {
        var target = writer.Acknowledged + RecoveredWrites;
        return Wait.UntilAsync(() => writer.Acknowledged >= target && writer.Streak >= RecoveredWrites, ResumeTimeout);
    }
}
