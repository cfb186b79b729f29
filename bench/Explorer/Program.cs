// Measures the explorer's runs per second. The optional argument is the assembly of a peer. See "Explorer" in bench/README.md.
using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using Explorer.Tests;
using RedisTopologies.Testing;
using StackExchange.Redis;

await MeasureAsync("Six fixed bugs", "planted/.*/fix", async () =>
{
    var runs = 0;
    foreach (var name in Planted.Scenarios.Keys)
    {
        runs += (await Planted.ExploreAsync(name, isFixed: true)).Runs;
    }

    return runs;
});
await MeasureAsync("Five commands, one shared key", "probe/five-reads-and-writes", () => ExploreFiveCommandsAsync(sharesAll: false));
await MeasureAsync("Five writes to the same key", "probe/five-writes", () => ExploreFiveCommandsAsync(sharesAll: true));

static async Task<int> ExploreFiveCommandsAsync(bool sharesAll) => (await RedisExplorer.ExploreAsync(async run =>
{
    async Task WorkAsync(IDatabase db, string own)
    {
        for (var i = 0; i < 5; i++)
        {
            await (!sharesAll && i == 1 ? db.StringGetAsync("n") : (Task)db.StringIncrementAsync(sharesAll || i == 3 ? "n" : own));
        }
    }

    var (a, b) = (await run.OpenAsync(), await run.OpenAsync());
    await run.RaceAsync(() => WorkAsync(a, "a"), () => WorkAsync(b, "b"));
})).Runs;

async Task MeasureAsync(string title, string peerScenarios, Func<Task<int>> explore)
{
    var watch = Stopwatch.StartNew();
    var (runs, seconds) = (await explore(), watch.Elapsed.TotalSeconds);
    Console.Write($"{title}: {runs} runs in {seconds:F1} s, {runs / seconds:F0} per second.");
    var peer = args is [var path] ? await RunPeerAsync(path, peerScenarios) : double.NaN;
    Console.WriteLine(double.IsNaN(peer) ? null : $" Peer: {peer:F0} per second. Ratio: {runs / seconds / peer:F1}.");
}

// Returns the peer's runs per second, or NaN if it has no such scenario.
static async Task<double> RunPeerAsync(string path, string scenarios)
{
    var start = new ProcessStartInfo("dotnet", [path, scenarios, "--seconds=15"])
    {
        RedirectStandardOutput = true,
        UseShellExecute = false,
    };
    using var peer = Process.Start(start)!;
    var results = Regex.Matches(
        await peer.StandardOutput.ReadToEndAsync(),
        @"(?<runs>\d+) runs in all.*, (?<seconds>[\d.]+) s,",
        RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking);
    double Sum(string group) => results.Sum(result => double.Parse(result.Groups[group].Value, CultureInfo.InvariantCulture));
    return Sum("runs") / Sum("seconds");
}
