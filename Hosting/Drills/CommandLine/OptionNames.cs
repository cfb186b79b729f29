namespace RedisTopologies.Hosting.Drills.CommandLine;

/// <summary>Lists the options of <c>--drill</c>, and distinguishes a misspelled option from a setting of the AppHost.</summary>
internal static class OptionNames
{
    public const string Drill = "drill";
    public const string FullReport = "full-report";
    public const string ReportDirectory = "report-directory";
    public const string StartTimeout = "start-timeout";

    /// <summary>The number of letters in an option's name for each typing error that is recognized.</summary>
    private const int LettersPerError = 4;

    /// <summary>The lowercase arguments that .NET and Aspire read, apart from those that start with <c>dcp-</c>.</summary>
    private static readonly string[] HostNames = ["environment", "contentRoot", "applicationName", "urls", "operation", "log-level"];

    public static IReadOnlyList<DrillInput> All { get; } =
    [
        .. DrillArguments.Inputs,
        new(FullReport, "Full report", "Prints the whole report instead of a summary that fits on one screen."),
        new(ReportDirectory, "Report directory", "The directory for the HTML, JSON, JUnit, and Markdown reports.", "TestResults"),
        new(StartTimeout, "Start timeout", "How long the application may take to start.", "5m"),
    ];

    public static string Help => $"""
        Usage: dotnet run --project <AppHost> -- [AppHost arguments] --drill [resource] [options]

        Starts the application, takes it through Redis failures, prints the results, and exits.
        You can omit the resource if only one has fault injection.

        Options, with example values:
        {string.Join('\n', All.Select(one => $"  --{one.Name} {one.Example?.Replace(", ", ",")}".TrimEnd() + $"\n      {one.Description}"))}

        Scenarios and sets:
          {string.Join(", ", DrillScenario.Selections.Select(one => one.Key))}

        Exit codes:
          0  The drill passed.
          1  The drill has findings.
          2  The drill is inconclusive, needs your confirmation, or was canceled.
          3  An argument is invalid, or the application didn't start.
        """;

    public static bool IsList(string name) => name is "requests" or "scenarios" or "accept" or "delete-keys" or "jobs";

    /// <summary>Throws if an unknown argument resembles an option, or follows <c>--drill</c> and doesn't look like a setting.</summary>
    /// <param name="key">The argument, up to any equals sign.</param>
    /// <param name="hasValue">Whether the argument has an equals sign.</param>
    /// <param name="followsDrill">Whether the argument comes after <c>--drill</c>.</param>
    public static void ThrowIfMistaken(string key, bool hasValue, bool followsDrill)
    {
        var name = key.TrimStart('-');
        if (All.FirstOrDefault(one => Resembles(name, one.Name)) is { } intended)
        {
            throw new DistributedApplicationException($"'{key}' isn't an option of a drill. Did you mean '--{intended.Name}'?");
        }

        var isOption = key.StartsWith("--", StringComparison.Ordinal);
        if (followsDrill && !((isOption || hasValue) && IsSetting(name)))
        {
            throw new DistributedApplicationException(key.StartsWith('-')
                ? $"'{key}' isn't an option of a drill. See '--drill --help'. If it's an argument of your AppHost, put it before --drill."
                : $"'{key}' wasn't expected. Separate the items of a list with commas, and quote a value that contains spaces.");
        }
    }

    private static bool IsSetting(string name) => !name.Contains('/') && (name.Contains(':') || name is [>= 'A' and <= 'Z', ..]
        || name.StartsWith("dcp-", StringComparison.Ordinal) || HostNames.Contains(name, StringComparer.OrdinalIgnoreCase));

    private static bool Resembles(string name, string option)
    {
        static string GetLetters(string text) => string.Concat(text.Where(char.IsLetter)).ToLowerInvariant();
        var (typed, expected) = (GetLetters(name), GetLetters(option));
        var limit = option.StartsWith("max-", StringComparison.Ordinal) ? expected["max".Length..].TrimEnd('s') : null;
        string[] synonyms = [$"max{limit}", $"maximum{limit}", $"{limit}budget"];
        return EditDistance.Get(typed, expected) <= expected.Length / LettersPerError
            || (limit is not null && (typed.TrimEnd('s') == limit || synonyms.Any(one => typed.StartsWith(one, StringComparison.Ordinal))));
    }
}
