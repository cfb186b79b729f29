using Resilience.Bench.App;
using Resilience.Bench.Harness;

namespace Resilience.Bench;

/// <summary>Measures the setups during and after each fault.</summary>
internal static class FaultBenchmark
{
    private const int TotalSeconds = 2 * Scenario.FaultSeconds;
    private const int CheckSeconds = 3;

    /// <summary>The start of the early check, when HybridCache's local copy of the last updated key has expired.</summary>
    private const int EarlyCheckStart = Scenario.FaultSeconds + 1;

    /// <summary>How long requests must have succeeded at the end of a trial to count as recovered.</summary>
    private const int StableSeconds = 2;

    public static async Task RunAsync(Settings settings)
    {
        PrintHeader();
        foreach (var name in settings.Cases)
        {
            await Deployment.CompareAsync(settings, Scenario.Faults[name].Layout, deployment => MeasureAsync(name, deployment));
        }
    }

    public static void PrintHeader() => Table.Header(
        "Fault", "Setup", "Reads OK in 1 s", "Slowest read (s)", "Hot hits", "Stale of 30: early / reread / late",
        "Recovery (s): commands / messages / hits", "Failed INCRs", "Failed updates", "Database loads", "Duplicates", "Lag (s)");

    public static async Task<object[]> MeasureAsync(string name, Deployment deployment)
    {
        var fault = Scenario.Faults[name];
        var loads = await deployment.SumCounterAsync(Counters.Loads);
        var trial = new Trial(deployment);
        var injection = fault.Inject(deployment);
        var updates = trial.UpdateAsync(Scenario.FaultSeconds);

        // An early read can both hide and cause staleness, so the late check has its own keys, and the early ones are read again.
        var checks = Task.WhenAll(
            trial.CheckAsync(0, EarlyCheckStart, CheckSeconds),
            trial.CheckAsync(0, TotalSeconds - CheckSeconds, CheckSeconds),
            trial.CheckAsync(1, TotalSeconds - CheckSeconds, CheckSeconds));
        var all = await trial.SendMixAsync(TotalSeconds);
        await injection;
        foreach (var stale in (await checks).SelectMany(check => check).Where(one => one.IsOld))
        {
            deployment.Log(stale.Instance, $"{stale.Path}, sent at {stale.Sent:F2}, was stale");
        }

        var during = all.Where(one => one.Sent < Scenario.FaultSeconds).ToList();
        string[] recovery =
        [
            Recovery(all.Where(one => one.Endpoint == "incr"), one => one.IsFast, fault.RecoveryStart),
            Recovery(all.Where(one => one.Endpoint == "message"), one => one.IsFast, fault.RecoveryStart),
            Recovery(all.Where(one => one.IsHotRead), one => one.IsFast && one.IsHit, fault.RecoveryStart),
        ];
        return
        [
            name,
            deployment.Setup,
            Table.Share(during.Where(one => one.IsRead), one => one.IsFast),
            $"{all.Where(one => one.IsRead).Max(one => one.Seconds):F1}",
            Table.Share(during.Where(one => one.IsHotRead), one => one.IsHit),
            string.Join(" / ", (await checks).Select(CountStale)),
            string.Join(" / ", recovery),
            all.Count(one => one.Endpoint == "incr" && !one.IsOk),
            (await updates).Count(one => !one.IsOk),
            await deployment.SumCounterAsync(Counters.Loads) - loads,
            await deployment.Servers.CountDuplicatesAsync(),
            $"{trial.Lag:F2}",
        ];
    }

    private static string CountStale(Response[] check) =>
        $"{check.Count(one => one.IsOld)}{(check.Count(one => !one.IsOk) is > 0 and var failed ? $" ({failed} failed)" : "")}";

    /// <summary>Formats the time until each instance completed the request that followed its last bad one.</summary>
    private static string Recovery(IEnumerable<Response> responses, Func<Response, bool> isGood, int start)
    {
        var end = responses.GroupBy(one => one.Instance).Max(instance => instance.LastOrDefault(one => !isGood(one)) is { } bad
            ? instance.FirstOrDefault(one => one.Id > bad.Id)?.Completed ?? TotalSeconds
            : 0);
        return end > TotalSeconds - StableSeconds ? $">{TotalSeconds - StableSeconds - start}" : $"{Math.Max(0, end - start):F1}";
    }
}
