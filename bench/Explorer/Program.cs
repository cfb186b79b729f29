// Measures the explorer's runs per second. The optional argument is another build of this program. See "Explorer" in bench/README.md.
using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using Explorer.Tests;
using RedisTopologies.Testing;
using StackExchange.Redis;

const int Rounds = 7;

if (args is [var baseline])
{
    await CompareAsync(baseline);
    return;
}

await MeasureAsync("Six fixed bugs", async () =>
{
    var runs = 0;
    foreach (var name in Planted.Scenarios.Keys)
    {
        runs += (await Planted.ExploreAsync(name, isFixed: true)).Runs;
    }

    return runs;
});
await MeasureAsync("Five commands, one shared key", () => ExploreFiveCommandsAsync(sharesAll: false));
await MeasureAsync("Five writes to the same key", () => ExploreFiveCommandsAsync(sharesAll: true));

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

static async Task MeasureAsync(string title, Func<Task<int>> explore)
{
    var watch = Stopwatch.StartNew();
    var (runs, seconds) = (await explore(), watch.Elapsed.TotalSeconds);
    Console.WriteLine($"{title}: {runs} runs in {seconds:F1} s, {runs / seconds:F0} per second.");
}

// Runs both builds in turn, each in a new process, and prints the median rates.
static async Task CompareAsync(string baseline)
{
    List<(string Path, string Title, int Rate)> results = [];
    string[] paths = [typeof(Planted).Assembly.Location, baseline];
    foreach (var path in Enumerable.Range(0, Rounds).SelectMany(round => round % 2 == 0 ? paths : paths.Reverse()))
    {
        var start = new ProcessStartInfo("dotnet", [path]) { RedirectStandardOutput = true, UseShellExecute = false };
        using var process = Process.Start(start)!;
        var lines = Regex.Matches(
            await process.StandardOutput.ReadToEndAsync(),
            @"(?<title>.+ runs) in .*, (?<rate>\d+) per second",
            RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking);
        results.AddRange(lines.Select(
            line => (path, line.Groups["title"].Value, int.Parse(line.Groups["rate"].Value, CultureInfo.InvariantCulture))));
    }

    foreach (var workload in results.GroupBy(result => result.Title))
    {
        double GetMedian(string path) => workload.Where(one => one.Path == path).Select(one => one.Rate).Order().ElementAt(Rounds / 2);
        var (rate, earlier) = (GetMedian(paths[0]), GetMedian(baseline));
        Console.WriteLine($"{workload.Key}, {rate} per second. Baseline: {earlier}. Ratio: {rate / earlier:F2}.");
    }
}
