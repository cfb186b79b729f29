using Operations.Benchmark;
using Operations.Deployments;

namespace Operations.Running;

/// <summary>Measures each event on stock Redis and on the products in turn, so that all see the same load, and prints a table.</summary>
internal sealed class BenchmarkRunner(Options options)
{
    private const int DefaultRounds = 3;
    private const string Stock = "Stock";
    private const string Current = "Product";

    private readonly List<(string Trial, string Build, Figure Figure)> _figures = [];
    private int _passed;
    private int _failed;

    /// <summary>Runs the benchmark, and returns whether every trial could be measured.</summary>
    public async Task<bool> RunAsync()
    {
        var trials = (from incident in Incident.All
                      from topology in incident.Topologies
                      where options.Selects($"{topology}/{incident.Name}")
                      select (World: new World("published", topology, "redis8", World.Measured), Event: incident.Name)).ToArray();
        if (trials is [] or [{ World.ServerDirectory: null }, ..])
        {
            Console.WriteLine(trials is [] ? "No event matches the options." : "The benchmark requires Redis 8.");
            return false;
        }

        var product = await Product.BuildAsync(options.Checkout);
        List<(string Name, Product Product)> builds = [(Current, product), (Stock, product)];
        if (options.From is { } earlier)
        {
            builds.Add(("Earlier", await Product.BuildAsync(earlier)));
        }

        var logs = Log.CreateDirectoryName(Product.Repository);
        for (var round = 1; round <= (options.Count ?? DefaultRounds); round++)
        {
            foreach (var (world, name, build) in trials.SelectMany(_ => builds, (trial, build) => (trial.World, trial.Event, build)))
            {
                var assignment = new Assignment(options, $"{world}", build.Product, null, $"{logs}/{build.Name}-{round}");
                await RunAsync($"{world.Topology}/{name}", build.Name, assignment with { Trial = new(name, build.Name == Stock) });
            }
        }

        PrintTable([.. builds.Select(build => build.Name)]);
        Console.WriteLine($"\nThe logs are in {logs}.\n{_passed} passed, {_failed} failed");
        return _failed == 0;
    }

    /// <summary>Returns the median, in which a round without a value counts as the highest.</summary>
    private static double GetMedian(IEnumerable<Figure> figures) =>
        figures.Select(figure => figure.Value ?? double.PositiveInfinity).Order().ToArray() is { Length: > 0 } values
            ? (values[(values.Length - 1) / 2] + values[values.Length / 2]) / 2
            : double.NaN;

    private static string Format(double? value) => value is null or double.PositiveInfinity ? "down" : $"{value:0.##}";

    private static string Describe(Figure[] figures) => figures.Length == 0 ? "not measured"
        : figures.DistinctBy(figure => figure.Value).Count() == 1 ? Format(figures[0].Value)
        : $"{Format(GetMedian(figures))} ({Format(figures.Min(figure => figure.Value))} to "
            + $"{Format(figures.Max(figure => figure.Value ?? double.PositiveInfinity))})";

    private async Task RunAsync(string trial, string build, Assignment assignment)
    {
        Figure[] figures = [];
        if (await Worker.StartAsync<Figure[]>(assignment, result => figures = result))
        {
            _passed++;
            _figures.AddRange(figures.Select(figure => (trial, build, figure)));
            Console.WriteLine($"{trial}, {build}: {string.Join("; ", figures.Select(one => $"{one.Name}: {Format(one.Value)}"))}");
        }
        else
        {
            _failed++;
            Console.WriteLine($"{trial}, {build} FAILED: the trial stopped early. See its error above.");
        }
    }

    private void PrintTable(string[] builds)
    {
        string[] columns = ["Event", "Median (range)", .. builds, .. builds.Skip(1).Select(build => $"{Current} / {build}")];
        Console.WriteLine($"\n| {string.Join(" | ", columns)} |\n|{string.Concat(columns.Select(_ => " --- |"))}");
        foreach (var row in _figures.GroupBy(one => (one.Trial, one.Figure.Name)))
        {
            Figure[][] cells = [.. builds.Select(build => row.Where(one => one.Build == build).Select(one => one.Figure).ToArray())];
            var ratios = cells.Skip(1).Select(GetMedian).Select(baseline =>
                double.IsFinite(baseline) && GetMedian(cells[0]) / baseline is var ratio && double.IsFinite(ratio) ? $"{ratio:0.00}" : "");
            Console.WriteLine($"| {string.Join(" | ", [row.Key.Trial, row.Key.Name, .. cells.Select(Describe), .. ratios])} |");
        }
    }
}
