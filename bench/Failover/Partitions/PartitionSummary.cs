using RedisTopologies;

namespace Failover.Partitions;

/// <summary>Prints each round of the partition benchmark, and aggregates all rounds into Markdown tables.</summary>
internal sealed class PartitionSummary(IReadOnlyList<Scenario> scenarios)
{
    private readonly Lock _lock = new();
    private readonly List<WriterResult> _results = [];
    private TimeSpan _longestStall;

    public bool HasFailures => _results.Exists(result => result.Error is not null);

    public static void PrintRoundHeader() => Console.WriteLine(
        "topology       round    time   stall  client               remedy        acknowledged  lost  duplicated  unknown  rejected  "
        + "loss window  downtime");

    /// <summary>Adds the results of a round and prints one line for each writer. This method is thread-safe.</summary>
    public void AddAndPrintRound(IReadOnlyList<WriterResult> results, TimeSpan elapsed, TimeSpan stall)
    {
        lock (_lock)
        {
            _results.AddRange(results);
            _longestStall = stall > _longestStall ? stall : _longestStall;
            foreach (var result in results)
            {
                var (scenario, round, report, _) = result;
                var counts = report is null ? "" : $"{result.Acknowledged,12}  {report.Lost.Count,4}  {report.Duplicated.Count,10}  "
                    + $"{report.Unknown.Count,7}  {report.Rejected.Count,8}  {Format(report.LossWindow),11}  {Format(report.Downtime),8}  ";
                Console.WriteLine(
                    $"{scenario.Deployment.Mode,-13}  {round,5}  {elapsed.TotalSeconds,4:F0} s  {Format(stall),6}  "
                    + $"{scenario.ClientName,-19}  {scenario.Remedy,-12}  {counts}{result.Notes}".TrimEnd());
            }
        }
    }

    /// <summary>Prints the tables, followed by every round that has notes. The statistics cover all rounds that have a report.</summary>
    public void Print()
    {
        PrintTable(
            ("Rounds that lost writes", rounds => $"{Reports(rounds).Count(report => report.Lost.Count > 0)} of {Reports(rounds).Count()}"),
            ("Lost per round (median, max)", rounds => MedianAndMax(rounds, report => report.Lost.Count, count => $"{count:0.#}")),
            ("Acknowledged writes lost", rounds =>
                $"{Reports(rounds).Sum(report => report.Lost.Count):N0} of {rounds.Sum(round => round.Acknowledged):N0}"),
            ("Loss window (median, max)", rounds => MedianAndMax(rounds, report => report.LossWindow)),
            ("Downtime (median, max)", rounds => MedianAndMax(rounds, report => report.Downtime)));
        PrintTable(
            ("Duplicated", rounds => $"{Reports(rounds).Sum(report => report.Duplicated.Count):N0}"),
            ("Unknown", rounds => $"{Reports(rounds).Sum(report => report.Unknown.Count):N0}"),
            ("Rejected", rounds => $"{Reports(rounds).Sum(report => report.Rejected.Count):N0}"),
            ("Rejected but present", rounds => $"{Reports(rounds).Sum(report => report.Unexpected.Count):N0}"),
            ("Rounds without client recovery", rounds => $"{rounds.Count(round => round.NeverRecovered)} of {rounds.Count}"),
            ("Failed rounds", rounds => $"{rounds.Count(round => round.Error is not null)} of {rounds.Count}"));

        Console.WriteLine($"\nThe longest stall of this process was {Format(_longestStall)}.\n");
        foreach (var result in _results.Where(result => result.Notes.Length > 0))
        {
            var (scenario, round, _, _) = result;
            Console.WriteLine($"- {scenario.Deployment.Mode}, {scenario.Remedy}, {scenario.ClientName}, round {round}: {result.Notes}");
        }
    }

    private static IEnumerable<WriteReport> Reports(List<WriterResult> rounds) => rounds.Select(one => one.Report).OfType<WriteReport>();

    private static string Format(TimeSpan time) => $"{time.TotalSeconds:F1} s";

    private static string MedianAndMax(List<WriterResult> rounds, Func<WriteReport, TimeSpan> select) =>
        MedianAndMax(rounds, report => select(report).TotalSeconds, seconds => Format(TimeSpan.FromSeconds(seconds)));

    private static string MedianAndMax(List<WriterResult> rounds, Func<WriteReport, double> select, Func<double, string> format)
    {
        double[] sorted = [.. Reports(rounds).Select(select).Order()];
        return sorted.Length == 0 ? "No data"
            : $"{format((sorted[(sorted.Length - 1) / 2] + sorted[sorted.Length / 2]) / 2)}, {format(sorted[^1])}";
    }

    private void PrintTable(params (string Title, Func<List<WriterResult>, string> GetCell)[] columns)
    {
        Console.WriteLine($"\n| Topology | Remedy | Client | {string.Join(" | ", columns.Select(column => column.Title))} |");
        Console.WriteLine($"| --- | --- | --- |{string.Concat(columns.Select(_ => " --- |"))}");
        foreach (var scenario in scenarios)
        {
            var rounds = _results.FindAll(result => result.Scenario == scenario);
            Console.WriteLine(
                $"| {scenario.Deployment.Mode} | {scenario.Remedy} | {scenario.ClientName} "
                + $"| {string.Join(" | ", columns.Select(column => column.GetCell(rounds)))} |");
        }
    }
}
