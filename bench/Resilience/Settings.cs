using Resilience.Bench.App;

namespace Resilience.Bench;

/// <summary>The command-line options.</summary>
internal sealed record Settings(Func<Settings, Task> Benchmark, Setup[] Setups, string[] Cases)
{
    private static readonly Dictionary<string, Settings> Modes = new()
    {
        ["faults"] = new(FaultBenchmark.RunAsync, Enum.GetValues<Setup>(), [.. Scenario.Faults.Keys]),
        ["harm"] = new(HarmBenchmark.RunAsync, [Setup.Defaults, Setup.Package], [.. Scenario.Disturbances.Keys]),
        ["soak"] = new(HarmBenchmark.SoakAsync, [Setup.Defaults, Setup.Package], []) { Minutes = 30 },
        ["throughput"] = new(ThroughputBenchmark.RunAsync, [Setup.Package], ThroughputBenchmark.Workloads),
        ["memory"] = new(MemoryBenchmark.RunAsync, [Setup.Package], []) { Minutes = 10 },
    };

    public static string Usage => $"""
        Usage: Resilience.Bench MODE [--setups NAME,...] [--only CASE,...] [--minutes NUMBER] [--rounds NUMBER] [--busy] [--verbose]
        Setups: defaults, configured, fusioncache, package
        Modes and their cases:
        {string.Join('\n', Modes.Select(mode => $"  {mode.Key,-12}{string.Join(", ", mode.Value.Cases)}"))}
        """;

    public int Minutes { get; init; }

    public int Rounds { get; init; } = 20;

    public bool IsBusy { get; init; }

    public bool IsVerbose { get; init; }

    /// <summary>Parses the arguments, or returns null if they're invalid.</summary>
    public static Settings? Parse(string[] arguments) =>
        arguments is [var mode, .. var options] ? Modes.GetValueOrDefault(mode)?.Apply(options) : null;

    private Settings? Apply(string[] options) => options switch
    {
        [] => this,
        ["--busy", .. var rest] => (this with { IsBusy = true }).Apply(rest),
        ["--verbose", .. var rest] => (this with { IsVerbose = true }).Apply(rest),
        ["--minutes", var text, .. var rest] when int.TryParse(text, out var n) && n > 0 => (this with { Minutes = n }).Apply(rest),
        ["--rounds", var text, .. var rest] when int.TryParse(text, out var n) && n > 0 => (this with { Rounds = n }).Apply(rest),
        ["--only", var list, .. var rest] when list.Split(',').All(Cases.Contains) => (this with { Cases = list.Split(',') }).Apply(rest),
        ["--setups", var list, .. var rest] when !list.Split(',').Except(Enum.GetNames<Setup>(), StringComparer.OrdinalIgnoreCase).Any() =>
            (this with { Setups = [.. list.Split(',').Select(name => Enum.Parse<Setup>(name, ignoreCase: true))] }).Apply(rest),
        _ => null,
    };
}
