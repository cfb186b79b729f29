namespace Scorecard;

/// <summary>Reads and updates the two generated tables in the scorecard. Rows of apps that didn't run are kept.</summary>
internal sealed class ScorecardPage(string path)
{
    private const string ResultsSection = "## Results";
    private const string FixesSection = "## Fixes";
    private const string NotRun = "Not run";
    private const int SlowMilliseconds = 1000;

    private readonly List<string> _lines = [.. File.ReadAllLines(path)];

    /// <summary>Returns the text of a result's cell, with the numbers of failed and slow requests if the app is compared.</summary>
    public static string Describe(App app, DrillResult result)
    {
        if (!app.IsCompared || result is not { Outcome: DrillOutcome.Passed, Impact: { } impact })
        {
            return Describe(result);
        }

        var failed = impact.Requests.Sum(request => request.Failed);
        var slow = impact.Requests.SelectMany(request => request.Points)
            .Count(point => point is { Seconds: >= 0, IsFailed: false, Milliseconds: > SlowMilliseconds });
        return failed + slow == 0 ? Describe(result) : $"{Describe(result)} ({failed}/{slow})";
    }

    private static string Describe(DrillResult result) => result.Outcome switch
    {
        DrillOutcome.Passed => result.Seconds is { } seconds ? $"{seconds} s" : "Passes",
        DrillOutcome.Failed => "**Fails**",
        DrillOutcome.Exited => "Exits",
        _ => "No verdict",
    };

    /// <summary>Returns the recorded outcome, or null if there is none.</summary>
    public DrillOutcome? GetOutcome(App app, DrillScenario scenario) =>
        GetCell(app, scenario) switch
        {
            NotRun => null,
            "**Fails**" => DrillOutcome.Failed,
            "Exits" => DrillOutcome.Exited,
            "No verdict" => DrillOutcome.Inconclusive,
            _ => DrillOutcome.Passed,
        };

    /// <summary>Replaces the rows of the specified apps, and saves the page.</summary>
    public void Record(IReadOnlyDictionary<App, Results> results)
    {
        string Format(App app, DrillScenario scenario) =>
            results.TryGetValue(app, out var own) ? Describe(app, own.Defaults[scenario.Name]) : GetCell(app, scenario);

        // Replace the header after the rows, because GetCell finds a column by its old position.
        Replace(ResultsSection, app => [FormatRow([app.Title, .. Catalog.Scenarios.Select(scenario => Format(app, scenario))])]);
        string[] titles = ["Library", .. Catalog.Scenarios.Select(scenario => FormatTitle(scenario.Name))];
        var header = FindHeader(ResultsSection);
        _lines[header] = FormatRow(titles);
        _lines[header + 1] = FormatRow([.. titles.Select(_ => "---")]);
        Replace(FixesSection, app => results.TryGetValue(app, out var own) ? FormatFixes(app, own) : GetRows(FixesSection, app));
        File.WriteAllText(path, $"{string.Join('\n', _lines)}\n");
    }

    private static string FormatTitle(string name) =>
        (char.ToUpperInvariant(name[0]) + name[1..]).Replace('-', ' ').Replace("readonly", "READONLY").Replace("redis", "Redis");

    private static string FormatRow(params string[] cells) => $"| {string.Join(" | ", cells)} |";

    private static IEnumerable<string> FormatFixes(App app, Results results) =>
        from scenario in Catalog.Scenarios
        let fix = Array.Find(app.Fixes, one => one.Scenario == scenario)
        where fix is not null || (app.Setup is null && results.Defaults[scenario.Name].Cause is not null)
        select fix is null
            ? FormatRow(app.Title, $"`{scenario}`", "None is known.", string.Empty)
            : FormatRow(app.Title, $"`{scenario}`", FormatLink(fix), Describe(results.Fixed[fix.Key]));

    /// <summary>Returns a link to the section that describes a fix. The section's anchor is the name of the fix.</summary>
    private static string FormatLink(Fix fix)
    {
        var upgrade = fix.Upgrade is null ? null : $" {(fix.Name == "upgrade" ? "to" : "with")} StackExchange.Redis {fix.Upgrade}";
        return $"[{FormatTitle(fix.Name)}](#{fix.Name}){upgrade}";
    }

    private string GetCell(App app, DrillScenario scenario)
    {
        static string[] Split(string row) => row.Split('|', StringSplitOptions.TrimEntries);
        var column = Array.IndexOf(Split(_lines[FindHeader(ResultsSection)]), FormatTitle(scenario.Name));
        return column >= 0 && GetRows(ResultsSection, app) is [var row] ? Split(row)[column] : NotRun;
    }

    private int FindHeader(string section) =>
        _lines.IndexOf(section) is >= 0 and var start && _lines.FindIndex(start, line => line.StartsWith('|')) is >= 0 and var header
            ? header
            : throw new InvalidDataException($"{path} has no table under '{section}'.");

    private (int Start, int Count) FindRows(string section)
    {
        var start = FindHeader(section) + 2;
        return (start, _lines.Skip(start).TakeWhile(line => line.StartsWith('|')).Count());
    }

    private List<string> GetRows(string section, App app)
    {
        var (start, count) = FindRows(section);
        return _lines.GetRange(start, count).FindAll(line => line.StartsWith(FormatRow(app.Title), StringComparison.Ordinal));
    }

    private void Replace(string section, Func<App, IEnumerable<string>> getRows)
    {
        string[] rows = [.. Catalog.Apps.SelectMany(getRows)];
        var (start, count) = FindRows(section);
        _lines.RemoveRange(start, count);
        _lines.InsertRange(start, rows);
    }
}
