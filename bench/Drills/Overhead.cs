using System.Diagnostics;
using Bench;
using RedisTopologies.Testing;

namespace Drills;

/// <summary>Measures the memory and the latency that a drill adds while it records an app's traffic.</summary>
internal static class Overhead
{
    private const int LoadSeconds = 100;
    private const int Rounds = 15;
    private const double Megabyte = 1_000_000;

    public static async Task RunAsync()
    {
        await using var application = await TestApplication.StartAsync(builder => App.Add(builder, "cache"));
        var cache = application.Topology("cache");
        var (direct, relayed) = (cache.Nodes[0].Resource.GetDirectEndpoint().Port, cache.Options.Endpoints[0].Port);
        using var app = application.CreateHttpClient("cache-app");
        app.Timeout = Timeout.InfiniteTimeSpan;

        async Task PrintLatencyAsync(string phase)
        {
            List<(double Direct, double Relayed)> rounds = [];
            while (rounds.Count < 2 * Rounds)
            {
                rounds.Add((await app.GetFromJsonAsync<double>($"/latency?port={direct}"),
                    await app.GetFromJsonAsync<double>($"/latency?port={relayed}")));
            }

            // The first half warms the code up.
            var without = Stats.Median(rounds[Rounds..].Select(round => round.Direct));
            var with = Stats.Median(rounds[Rounds..].Select(round => round.Relayed));
            Console.WriteLine(
                $"{phase}: GET takes {without:0.000} ms directly and {with:0.000} ms through the relay ({with / without:0.0} times).");
        }

        await PrintLatencyAsync("Without a drill");
        var before = Environment.WorkingSet;
        using var canceled = new CancellationTokenSource();
        var drill = cache.DrillAsync(options => options.AddRequest("cache-app", "/").Baseline = TimeSpan.FromMinutes(10), canceled.Token);
        await application.Application.ResourceNotifications.WaitForResourceAsync("cache", change => change.Snapshot.Properties
            .Any(property => property is { Name: "drill.progress", Value: "Recording the baseline." }));
        await PrintLatencyAsync("During a drill");

        var (peak, clock) = (before, Stopwatch.StartNew());
        var load = app.GetFromJsonAsync<int>($"/load?seconds={LoadSeconds}");
        while (!load.IsCompleted)
        {
            await ((Task)load).WaitAsync(TimeSpan.FromMilliseconds(200)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            peak = Math.Max(peak, Environment.WorkingSet);
        }

        Console.WriteLine($"{await load:N0} distinct keys at {await load / clock.Elapsed.TotalSeconds:N0} commands per second: "
            + $"the working set grew from {before / Megabyte:0} MB to at most {peak / Megabyte:0} MB.");
        await canceled.CancelAsync();
        await ((Task)drill).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
