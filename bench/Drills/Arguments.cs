using RedisTopologies;

namespace Drills;

/// <summary>The command-line arguments of the benchmarks that drill the corpus.</summary>
internal sealed record Arguments
{
    public string[] Names { get; private init; } = [];

    public int Parallel { get; private init; } = 12;

    public string[]? Scenarios { get; private init; }

    public TimeSpan? Timeout { get; private init; }

    public bool IsBusy { get; private init; }

    public string? Reports { get; private init; }

    public int Seed { get; private init; } = 1;

    public static string[] AllScenarios { get; } = [.. DrillScenario.All.Select(scenario => scenario.Name)];

    public static Arguments Parse(string[] words) => words switch
    {
        [] => new(),
        [.. var rest, "--parallel", var value] => Parse(rest) with { Parallel = ParsePositive(value) },
        [.. var rest, "--scenarios", "all"] => Parse(rest) with { Scenarios = AllScenarios },
        [.. var rest, "--scenarios", var value] =>
            Parse(rest) with { Scenarios = [.. value.Split(',').Select(name => GetScenario(name).Name)] },
        [.. var rest, "--timeout", var value] => Parse(rest) with { Timeout = TimeSpan.FromSeconds(ParsePositive(value)) },
        [.. var rest, "--reports", var value] => Parse(rest) with { Reports = Path.GetFullPath(value) },
        [.. var rest, "--seed", var value] => Parse(rest) with { Seed = ParsePositive(value) },
        [.. var rest, "--busy"] => Parse(rest) with { IsBusy = true },
        [.., ['-', ..] option] => throw new ArgumentException($"The option {option} is unknown or has no value."),
        [.. var rest, var name] => Parse(rest).AddName(name),
    };

    public static DrillScenario GetScenario(string name) =>
        DrillScenario.All.Append(DrillScenario.NoFault).FirstOrDefault(scenario => scenario.Name == name)
        ?? throw new ArgumentException($"There is no scenario '{name}'.");

    private static int ParsePositive(string text) =>
        int.TryParse(text, out var number) && number > 0 ? number : throw new ArgumentException($"'{text}' isn't a positive integer.");

    private Arguments AddName(string name) => this with { Names = [.. Names, name] };
}
