using Operations.Cases;
using Operations.Deployments;

namespace Operations.Running;

/// <summary>One measured duration.</summary>
internal sealed record Figure(string World, string Name, string Checkout, double Milliseconds);

/// <summary>Measures startup and failover times, alternating between the products so that both see the same machine load.</summary>
internal static class Measurement
{
    private const int DefaultRounds = 5;

    /// <summary>The delay before a measurement, in which the sentinels refresh their view of the replicas.</summary>
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(12);

    public static async Task RunAsync(World world, Assignment assignment, Action<Figure> report)
    {
        Product[] products = assignment.From is { } from ? [from, assignment.Product] : [assignment.Product];
        var random = new Random(assignment.Options.Seed);
        foreach (var product in world.IsLocal ? [] : products)
        {
            await product.PublishAsync(world.GetArguments(world.DefaultSize));
        }

        for (var round = 0; round < (assignment.Options.Count ?? DefaultRounds) && Wait.Now < assignment.TimeLimit; round++)
        {
            foreach (var product in round % 2 == 0 ? products : products.Reverse())
            {
                await MeasureAsync(
                    world, product, random, (name, time) => report(new($"{world}", name, product.Checkout, time.TotalMilliseconds)));
            }
        }
    }

    private static async Task MeasureAsync(World world, Product product, Random random, Action<string, TimeSpan> report)
    {
        await using var testbed = new Testbed(world, product, world.DefaultSize, isMeasured: true);
        var (deployment, start) = (testbed.Deployment, Wait.Now);
        await testbed.FormAsync();
        report("time to ready", Wait.Now - start);
        if (world.HasSentinels)
        {
            var planned = Operation.Find(world.IsLocal ? "fail-over" : "restart-primary");
            report("planned failover", await MeasurePauseAsync(testbed, random, scene => planned.RunAsync(scene, product)));
        }

        if (world is { HasSentinels: true, Server: "valkey9" })
        {
            string[] command = ["SENTINEL", "FAILOVER", Inspection.SentinelService, "COORDINATED"];
            report("coordinated failover", await MeasurePauseAsync(
                testbed, random, _ => deployment.QueryAsync(deployment.Sentinels[0], command)));
        }

        if (world.HasAutomaticFailover)
        {
            report("automatic failover", await MeasurePauseAsync(
                testbed, random, scene => Faults.KillAsync(scene, scene.Primary, testbed.WaitUntilWritableAsync)));
        }
    }

    /// <summary>Fails over the writer's primary, and returns the longest interval between two acknowledged writes.</summary>
    private static async Task<TimeSpan> MeasurePauseAsync(Testbed testbed, Random random, Func<Scene, Task> failOver)
    {
        var writer = testbed.Writers[0];
        await testbed.SettleAsync();

        // The random part keeps the failover from always starting at the same point of the servers' one-second cycles.
        await Wait.ForAsync(Rest + TimeSpan.FromSeconds(random.NextDouble()));
        var scene = await Scene.CreateAsync(testbed, random) with { Primary = writer.LastWrite!.Node! };
        writer.LongestPause = TimeSpan.Zero;
        await failOver(scene);
        await Wait.UntilNoErrorAsync(
            () => Task.FromResult(writer.LastWrite.Node == scene.Primary ? "the primary hasn't changed" : null),
            Deployment.RecoveryTimeout);
        await testbed.WaitUntilWritableAsync();
        return writer.LongestPause;
    }
}
