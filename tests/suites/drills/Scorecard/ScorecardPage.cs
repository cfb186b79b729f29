namespace Scorecard;

/// <summary>Reads and updates the two generated tables in the scorecard. Results of apps that didn't run are kept.</summary>
internal sealed class ScorecardPage(string path)
{
    private const string ResultsSection = "## Results";
    private const string FixesSection = "## Fixes";
    private const string NotRun = "Not run";
    private const string AppSeparator = "; ";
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

    /// <summary>Replaces the results of the specified apps, and saves the page.</summary>
    public void Record(IReadOnlyDictionary<App, Results> results)
    {
        string Format(App app, DrillScenario scenario) =>
            results.TryGetValue(app, out var own) ? Describe(app, own.Defaults[scenario.Name]) : GetCell(app, scenario);

        // Replace the header after the rows, because GetCell finds a column by its old position.
        Replace(
            ResultsSection,
            [.. Catalog.Apps.Select(app => FormatRow([app.Title, .. Catalog.Scenarios.Select(scenario => Format(app, scenario))]))]);
        string[] titles = ["Library", .. Catalog.Scenarios.Select(scenario => FormatTitle(scenario.Name))];
        var header = FindHeader(ResultsSection);
        _lines[header] = FormatRow(titles);
        _lines[header + 1] = FormatRow([.. titles.Select(_ => "---")]);
        var fixes =
            from scenario in Catalog.Scenarios
            from app in Catalog.Apps
            let entry = results.TryGetValue(app, out var own) ? FormatFix(app, scenario, own) : GetFix(app, scenario)
            where entry is not null
            group entry.Result by (scenario, entry.Fix) into row
            select FormatRow($"`{row.Key.scenario}`", row.Key.Fix, string.Join(AppSeparator, row));
        Replace(FixesSection, [.. fixes]);
        File.WriteAllText(path, $"{string.Join('\n', _lines)}\n");
    }

    private static string FormatTitle(string name) =>
        (char.ToUpperInvariant(name[0]) + name[1..]).Replace('-', ' ').Replace("readonly", "READONLY").Replace("redis", "Redis");

    private static string FormatRow(params string[] cells) => $"| {string.Join(" | ", cells)} |";

    private static string[] Split(string row) => row.Split('|', StringSplitOptions.TrimEntries)[1..^1];

    private static FixEntry? FormatFix(App app, DrillScenario scenario, Results results)
    {
        if (Array.Find(app.Fixes, one => one.Scenario == scenario) is { } fix)
        {
            return new(FormatLink(fix), $"{app.Title} ({Describe(results.Fixed[fix.Key])})");
        }

        return app.Setup is null && results.Defaults[scenario.Name].Cause is not null ? new("None is known.", app.Title) : null;
    }

    /// <summary>Returns a link to the section that describes a fix. The section's anchor is the name of the fix.</summary>
    private static string FormatLink(Fix fix)
    {
        var upgrade = fix.Upgrade is null ? null : $" {(fix.Name == "upgrade" ? "to" : "with")} StackExchange.Redis {fix.Upgrade}";
        return $"[{FormatTitle(fix.Name)}](#{fix.Name}){upgrade}";
    }

    private string GetCell(App app, DrillScenario scenario)
    {
        var column = Array.IndexOf(Split(_lines[FindHeader(ResultsSection)]), FormatTitle(scenario.Name));
        return column >= 0 && GetRows(ResultsSection).Find(cells => cells[0] == app.Title) is { } row ? row[column] : NotRun;
    }

    private FixEntry? GetFix(App app, DrillScenario scenario) => (
        from row in GetRows(FixesSection)
        where row[0] == $"`{scenario}`"
        from result in row[2].Split(AppSeparator)
        where result == app.Title || result.StartsWith($"{app.Title} (", StringComparison.Ordinal)
        select new FixEntry(row[1], result)).SingleOrDefault();

    private int FindHeader(string section) =>
        _lines.IndexOf(section) is >= 0 and var start && _lines.FindIndex(start, line => line.StartsWith('|')) is >= 0 and var header
            ? header
            : throw new InvalidDataException($"{path} has no table under '{section}'.");

    private (int Start, int Count) FindRows(string section)
    {
        var start = FindHeader(section) + 2;
        return (start, _lines.Skip(start).TakeWhile(line => line.StartsWith('|')).Count());
    }

    private List<string[]> GetRows(string section)
    {
        var (start, count) = FindRows(section);
        return _lines.GetRange(start, count).ConvertAll(Split);
    }

    private void Replace(string section, string[] rows)
    {
        var (start, count) = FindRows(section);
        _lines.RemoveRange(start, count);
        _lines.InsertRange(start, rows);
    }

    /// <summary>Holds one app's entry in the table of fixes, where apps with the same scenario and fix share a row.</summary>
    private sealed record FixEntry(string Fix, string Result);
}
