using System.Text.RegularExpressions;
using Operations.Cases;
using Operations.Deployments;

namespace Operations.Running;

/// <summary>The command-line options, which the <c>run</c> script describes.</summary>
internal sealed record Options
{
    public int? Count { get; init; }

    public int? Sequences { get; init; }

    public string Only { get; init; } = "";

    public string Faults { get; init; } = "";

    public int Seed { get; init; } = Random.Shared.Next(1_000_000);

    public int Parallel { get; init; } = 3;

    public double? Minutes { get; init; }

    public string? Rerun { get; init; }

    public string Checkout { get; init; } = Product.Repository;

    public string? From { get; init; }

    public bool Measures { get; init; }

    /// <summary>Returns the options, or null and an error.</summary>
    public static Options? Parse(string[] arguments, out string? error)
    {
        try
        {
            error = null;
            return Parse(new(), arguments);
        }
        catch (Exception exception) when (exception is FormatException or OverflowException or RegexParseException)
        {
            error = exception.Message;
            return null;
        }
    }

    public bool Selects(string name) => Matches(name, Only);

    public bool SelectsFault(Move move) => Matches($"{move.Fault}@{move.Step}", Faults);

    private static bool Matches(string text, string pattern) => Regex.IsMatch(text, pattern, RegexOptions.None, TimeSpan.FromSeconds(5));

    private static Options Parse(Options options, string[] arguments) => arguments switch
    {
        [] => options.Validate(),
        ["--count", var value, .. var rest] => Parse(options with { Count = ushort.Parse(value) }, rest),
        ["--sequences", var value, .. var rest] => Parse(options with { Sequences = ushort.Parse(value) }, rest),
        ["--only", var value, .. var rest] => Parse(options with { Only = value }, rest),
        ["--faults", var value, .. var rest] => Parse(options with { Faults = value }, rest),
        ["--seed", var value, .. var rest] => Parse(options with { Seed = int.Parse(value) }, rest),
        ["--parallel", var value, .. var rest] => Parse(options with { Parallel = Math.Max(1, int.Parse(value)) }, rest),
        ["--minutes", var value, .. var rest] => Parse(options with { Minutes = double.Parse(value) }, rest),
        ["--rerun", var value, .. var rest] => Parse(options with { Rerun = value }, rest),
        ["--product", var value, .. var rest] => Parse(options with { Checkout = FindBuild(value) }, rest),
        ["--from", var value, .. var rest] => Parse(options with { From = FindBuild(value) }, rest),
        ["--benchmark", .. var rest] => Parse(options with { Measures = true }, rest),
        ["--quick", .. var rest] => Parse(
            options with
            {
                Only = "(published/(master-replica/redis7|sentinel/redis8|cluster/valkey9)/default/restart-primary"
                    + @"|local/sentinel/redis7/default/fail-over)\+normal",
                Count = 8,
            },
            rest),
        _ => throw new FormatException($"'{arguments[0]}' isn't an option, or its value is missing."),
    };

    private static string FindBuild(string checkout) => Directory.Exists($"{checkout}/Hosting/bin/Release/net11.0")
        ? Path.TrimEndingDirectorySeparator(Path.GetFullPath(checkout))
        : throw new FormatException($"{checkout} has no Release build of Hosting.");

    /// <summary>Validates the option values before any worker starts.</summary>
    private Options Validate()
    {
        _ = (Matches("", Only), Matches("", Faults));
        Array.ForEach(Rerun is null ? [] : Case.Parse(Rerun).Moves, move => Operation.Find(move.Operation));
        return this;
    }
}
