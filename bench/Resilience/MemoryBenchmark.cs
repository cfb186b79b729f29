using Resilience.Bench.App;
using Resilience.Bench.Harness;

namespace Resilience.Bench;

/// <summary>Measures one instance's managed heap during a long outage in which every read has a new key.</summary>
internal static class MemoryBenchmark
{
    /// <summary>A rate at which the distributed cache skips 50,000 writes, which overflows its queue, within three minutes.</summary>
    private const int ReadsPerMinute = 27_000;

    public static async Task RunAsync(Settings settings)
    {
        foreach (var setup in settings.Setups)
        {
            await Deployment.CompareAsync(
                settings with { Setups = [setup] }, Layout.Standalone, one => MeasureAsync(one, settings.Minutes));
            Console.WriteLine();
        }
    }

    private static async Task<object[]> MeasureAsync(Deployment deployment, int minutes)
    {
        Table.Header("Minute", "Heap (MB)", "Pending invalidations", "Dropped invalidations", "Reads OK in 1 s", "Errors", "Lag (s)");
        await PrintAsync("Before", "", "", "");
        deployment.Servers.Proxy.Refuse();
        for (var minute = 1; minute <= minutes; minute++)
        {
            var trial = new Trial(deployment);
            var reads = await trial.SendAsync(
                0, 60, ReadsPerMinute, i => (0, $"{Trial.Caches[i % Trial.Caches.Length]}/{deployment.NextId()}"));
            await PrintAsync($"{minute}", Table.Share(reads, one => one.IsFast), reads.Count(one => !one.IsOk), $"{trial.Lag:F2}");
        }

        // The outage continues into an ordinary trial, so its updates find the queue full.
        var recovery = await FaultBenchmark.MeasureAsync("outage", deployment);
        await PrintAsync("After", "", "", "");
        Console.WriteLine();
        FaultBenchmark.PrintHeader();
        return recovery;

        async Task PrintAsync(string time, params object[] cells) => Table.Row(
        [
            time,
            $"{await deployment.ReadCounterAsync(Counters.HeapBytes, 0) / 1e6:F1}",
            await deployment.ReadCounterAsync(Counters.Pending, 0),
            await deployment.ReadCounterAsync(Counters.Dropped, 0),
            .. cells,
        ]);
    }
}
