using System.Collections.Concurrent;
using Operations.Cases;

namespace Operations.Running;

/// <summary>Prints each result as it arrives, and the totals at the end.</summary>
internal sealed class Report(Options options)
{
    private readonly ConcurrentQueue<Result> _results = [];
    private readonly ConcurrentQueue<Figure> _figures = [];
    private int _crashes;

    public void Add(Result result)
    {
        _results.Enqueue(result);
        var missed = Case.Parse(result.Case).Moves.Count(move => move.Fault is not null) - result.Interrupted;
        var details = $"{result.Seconds:F0} s, {string.Join(" + ", result.Acknowledged)} writes"
            + (result.Excused > 0 ? $", {result.Excused} excused" : "") + (missed > 0 ? $", {missed} of its steps not reached" : "");
        var rerun = $"./test --suite=operations --product {options.Checkout}{(options.From is null ? "" : $" --from {options.From}")}";
        Console.WriteLine(
            (result.Error is null ? $"{result.Case} ok ({details})"
                : $"{result.Case} FAILED: {result.Error} ({details})\n  Rerun: {rerun} --rerun {result.Case}")
            + (result.Log is null ? "" : $"\n  Log: {result.Log}"));
    }

    public void Add(Figure figure)
    {
        _figures.Enqueue(figure);
        Console.WriteLine($"{figure.World}, {figure.Name}, {figure.Checkout}: {figure.Milliseconds:F0} ms");
    }

    public void AddCrash(string world)
    {
        Interlocked.Increment(ref _crashes);
        Console.WriteLine($"{world} FAILED: the worker stopped early. See its error above.");
    }

    /// <summary>Prints the totals, and returns whether something ran and everything passed.</summary>
    public bool PrintSummary()
    {
        if (options.Measures)
        {
            PrintFigures();
        }
        else
        {
            PrintCounts();
        }

        var failed = _results.Count(result => result.Error is not null);
        Console.WriteLine($"{_results.Count - failed + _figures.Count} passed, {failed + _crashes} failed");
        return failed + _crashes == 0 && _results.Count + _figures.Count > 0;
    }

    private void PrintCounts()
    {
        Console.WriteLine($"\n{"Topology and operation",-52}{"Cases",7}{"Interrupted",13}{"Writes",10}{"Excused",9}{"Failed",8}");
        var groups = _results.GroupBy(result => Case.Parse(result.Case) is var test && test.Moves is [var move]
            ? $"{test.World.Place} {test.World.Topology} {move.Operation}"
            : $"{test.World.Place} {test.World.Topology} (sequences)");
        foreach (var group in groups.OrderBy(group => group.Key, StringComparer.Ordinal))
        {
            PrintRow(group.Key, [.. group]);
        }

        PrintRow("Total", [.. _results]);

        static void PrintRow(string name, Result[] results) => Console.WriteLine(
            $"{name,-52}{results.Length,7}{results.Sum(result => result.Interrupted),13}"
            + $"{results.Sum(result => result.Acknowledged.Sum()),10}{results.Sum(result => result.Excused),9}"
            + $"{results.Count(result => result.Error is not null),8}");
    }

    private void PrintFigures()
    {
        Console.WriteLine($"\n{"Milliseconds",-90}{"Median",8}{"Min",8}{"Max",8}{"Runs",6}");
        foreach (var group in _figures.GroupBy(figure => $"{figure.World}, {figure.Name}, {figure.Checkout}").OrderBy(group => group.Key))
        {
            double[] times = [.. group.Select(figure => figure.Milliseconds).Order()];
            var median = (times[(times.Length - 1) / 2] + times[times.Length / 2]) / 2;
            Console.WriteLine($"{group.Key,-90}{median,8:F0}{times[0],8:F0}{times[^1],8:F0}{times.Length,6}");
        }
    }
}
