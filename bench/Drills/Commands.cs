using RedisTopologies;

namespace Drills;

/// <summary>The benchmarks that drill the corpus. Each returns 1 if it misses its target or a drill can't run.</summary>
internal static class Commands
{
    /// <summary>The share of planted bugs that may pass. Some bugs have little or no effect on the traffic that a drill sees.</summary>
    private const int MaxMissedPercent = 10;

    private const int DefaultRuns = 100;

    private static readonly Corpus Corpus = Corpus.Load();

    /// <summary>The scenarios that a drill skips on a single server.</summary>
    private static readonly string[] TopologyScenarios = ["node-replacement", "primary-crash"];

    public static async Task<int> PlantedBugsAsync(Arguments arguments)
    {
        var bugs = arguments.Names is [] ? Corpus.Bugs : arguments.Names.SelectMany(Corpus.FindBugs).Distinct();
        var results = await CaseRunner.RunAsync(arguments, [.. bugs.Select(bug =>
            new DrillCase(bug.Name, Corpus.GetApp(bug.App), [bug.Name], arguments.Scenarios ?? [bug.Scenario], arguments.Seed))]);
        return Summarize(results, results.Length * MaxMissedPercent / 100);
    }

    public static async Task<int> FalseAlarmsAsync(Arguments arguments)
    {
        var (runs, names) = arguments.Names is [var first, .. var rest] && int.TryParse(first, out var count) && count > 0
            ? (count, rest)
            : (DefaultRuns, arguments.Names);
        var apps = names is [] ? Corpus.Apps : [.. names.Select(Corpus.GetApp)];
        string[] scenarios = [.. (arguments.Scenarios ?? Arguments.AllScenarios).Except(TopologyScenarios)];
        if (scenarios is [])
        {
            throw new ArgumentException("Select a scenario that applies to a single server.");
        }

        var results = await CaseRunner.RunAsync(arguments, [.. Enumerable.Range(0, runs).Select(run =>
        {
            // Each pass over the apps shifts the scenarios by one, so every pair occurs before any pair repeats.
            var (pass, index) = Math.DivRem(run, apps.Length);
            var scenario = scenarios[(pass + index) % scenarios.Length];
            return new DrillCase($"{apps[index].Name}-{scenario}-{run + 1}", apps[index], [], [scenario], arguments.Seed + run);
        })]);
        return Summarize(results, allowedMisses: 0);
    }

    public static async Task<int> RunAsync(Arguments arguments)
    {
        if (arguments.Names is [])
        {
            throw new ArgumentException("Specify an app.");
        }

        var results = await CaseRunner.RunAsync(arguments, [.. arguments.Names.Distinct().Select(name =>
        {
            var words = name.Split('+');
            var app = Corpus.GetApp(words[0]);
            string[] bugs = [.. words.Skip(1).Select(bug => Corpus.GetBug(app, bug).Name)];
            return new DrillCase(name, app, bugs, arguments.Scenarios ?? Arguments.AllScenarios, arguments.Seed);
        })]);
        return Summarize(results, allowedMisses: 0);
    }

    /// <summary>Prints the totals and the unexpected results, and returns the exit code.</summary>
    private static int Summarize(CaseResult[] results, int allowedMisses)
    {
        int Print(string title, Predicate<CaseResult> filter)
        {
            var matches = Array.FindAll(results, filter);
            Console.WriteLine($"{title}: {matches.Length}{string.Concat(matches.Select(result => $"\n  {result}"))}");
            return matches.Length;
        }

        var totals = results.CountBy(result => result.Outcome?.ToString() ?? "Error").Select(total => $"{total.Key}: {total.Value}");
        Console.WriteLine($"\nDrills: {results.Length} ({string.Join(", ", totals)})");
        var misses = Print("Misses", result => result is { Case.Bugs: not [], Outcome: DrillOutcome.Passed });
        var falseAlarms = Print("False alarms", result => result is { Case.Bugs: [], Outcome: DrillOutcome.Failed });
        Print("Inconclusive", result => result.Outcome == DrillOutcome.Inconclusive);
        var errors = Print("Errors", result => result.Report is null);
        return misses > allowedMisses || falseAlarms > 0 || errors > 0 ? 1 : 0;
    }
}
