using System.Collections.Concurrent;
using Operations.Cases;

namespace Operations.Running;

/// <summary>Prints each result as it arrives, and the totals at the end.</summary>
internal sealed class Report(Options options)
{
    private readonly ConcurrentQueue<Result> _results = [];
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

    public void AddCrash(string world)
    {
        Interlocked.Increment(ref _crashes);
        Console.WriteLine($"{world} FAILED: the worker stopped early. See its error above.");
    }

    /// <summary>Prints the totals, and returns whether something ran and everything passed.</summary>
    public bool PrintSummary()
    {
        PrintCounts();
        var failed = _results.Count(result => result.Error is not null);
        Console.WriteLine($"{_results.Count - failed} passed, {failed + _crashes} failed");
        return failed + _crashes == 0 && !_results.IsEmpty;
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
}
