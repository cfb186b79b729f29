using Resilience.Bench.App;
using Resilience.Bench.Harness;

namespace Resilience.Bench;

/// <summary>Counts errors in conditions that don't need the package's help.</summary>
internal static class HarmBenchmark
{
    private const int UpdatesPerSecond = 4;

    public static Task RunAsync(Settings settings) =>
        CompareAsync(settings, settings.Cases.Select(name => (name, Scenario.Disturbances[name])));

    public static Task SoakAsync(Settings settings) =>
        CompareAsync(settings, [($"healthy for {settings.Minutes} min", Scenario.Healthy with { Seconds = settings.Minutes * 60 })]);

    private static async Task CompareAsync(Settings settings, IEnumerable<(string Name, Scenario Scenario)> cases)
    {
        Table.Header(
            "Case", "Setup", "Requests", "Errors", "Errors by endpoint", "Over 1 s", "Database loads", "Bypassed reads", "New connections",
            "Load average: mean / max", "Lag (s)");
        foreach (var (name, scenario) in cases)
        {
            await Deployment.CompareAsync(settings, scenario.Layout, deployment => MeasureAsync(name, scenario, deployment));
        }
    }

    private static async Task<object[]> MeasureAsync(string name, Scenario scenario, Deployment deployment)
    {
        var loads = await deployment.SumCounterAsync(Counters.Loads);
        var bypasses = await deployment.SumCounterAsync(Counters.Bypasses);
        var connections = deployment.Servers.Proxy.Accepted;
        var trial = new Trial(deployment);
        var injection = scenario.Inject(deployment);
        var requests = Task.WhenAll(
            trial.SendAsync(0, 1, scenario.Request is null ? 0 : 1, _ => (0, scenario.Request!)),
            trial.SendMixAsync(scenario.Seconds),
            trial.UpdateAsync(scenario.Seconds, scenario.Seconds * UpdatesPerSecond));
        List<double> loadAverages = [];
        while (!requests.IsCompleted)
        {
            loadAverages.Add(double.Parse((await File.ReadAllTextAsync("/proc/loadavg")).Split(' ')[0]));
            await Task.Delay(TimeSpan.FromSeconds(1));
        }

        await injection;
        var all = (await requests).SelectMany(responses => responses).ToList();
        return
        [
            name,
            deployment.Setup,
            all.Count,
            all.Count(one => !one.IsOk),
            string.Join(", ", all.Where(one => !one.IsOk).CountBy(one => one.Endpoint).Select(pair => $"{pair.Key} {pair.Value}").Order()),
            all.Count(one => one.IsOk && !one.IsFast),
            await deployment.SumCounterAsync(Counters.Loads) - loads,
            await deployment.SumCounterAsync(Counters.Bypasses) - bypasses,
            deployment.Servers.Proxy.Accepted - connections,
            $"{loadAverages.Average():F1} / {loadAverages.Max():F1}",
            $"{trial.Lag:F2}",
        ];
    }
}
