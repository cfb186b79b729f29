using RedisLib;

namespace Failover;

/// <summary>Aggregates all rounds into the table used in <c>bench/README.md</c>, with one row per topology, fault and client.</summary>
internal sealed class Summary
{
    private readonly Lock _lock = new();
    private readonly OrderedDictionary<(RedisMode Mode, Fault Fault, Client Client), List<RoundResult>> _rows = [];

    /// <summary>Adds the result of a round.</summary>
    public void Add(RedisMode mode, Fault fault, Client client, RoundResult result)
    {
        lock (_lock)
        {
            _rows.TryAdd((mode, fault, client), []);
            _rows[(mode, fault, client)].Add(result);
        }
    }

    /// <summary>Prints the summary as a Markdown table.</summary>
    public void Print()
    {
        Console.WriteLine("| | client | write gap (median, max) | promotion (median, max) | max read gap "
            + "| slowest call | failed requests | acknowledged writes lost |");
        Console.WriteLine("| --- | --- | --- | --- | --- | --- | --- | --- |");
        foreach (var ((mode, fault, client), rounds) in _rows)
        {
            Console.WriteLine(
                $"| {mode}, {(fault == Fault.Kill ? "kill -9" : "SIGSTOP")} | {client} "
                + $"| {FormatMedianAndMax(rounds.Select(round => round.WriteGap))} "
                + $"| {FormatMedianAndMax(rounds.Select(round => round.Promotion).OfType<TimeSpan>())} "
                + $"| {rounds.Max(round => round.ReadGap).TotalSeconds:F2} s | {rounds.Max(round => round.Slowest).TotalSeconds:F2} s "
                + $"| {rounds.Sum(round => round.Errors.Values.Sum())} "
                + $"| {rounds.Sum(round => round.Lost)} of {rounds.Sum(round => round.Acknowledged)} |");
        }
    }

    private static string FormatMedianAndMax(IEnumerable<TimeSpan> values)
    {
        var sorted = values.Order().ToList();
        return sorted.Count == 0 ? "" : $"{sorted[sorted.Count / 2].TotalSeconds:F2} s, {sorted[^1].TotalSeconds:F2} s";
    }
}
