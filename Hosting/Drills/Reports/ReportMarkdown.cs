namespace RedisTopologies.Hosting.Drills.Reports;

/// <summary>Writes a report as GitHub Flavored Markdown, for a job summary or a comment on a pull request.</summary>
internal static class ReportMarkdown
{
    /// <summary>The characters that can start markup, a table cell, or a formula within a line.</summary>
    private const string Special = "\\`*_[]<>|&~$#";

    public static string Write(DrillReport report)
    {
        List<string> blocks = [$"## Drill of {Escape(report.Name)}", $"**{Escape(report.Summary)}**"];
        if (ReportGrid.HasResults(report))
        {
            var rows = ReportGrid.GetRows(report).Select(row => row.Select(Escape)).ToList();
            rows.Insert(1, rows[0].Select(_ => "---"));
            blocks.Add(string.Join('\n', rows.Select(row => $"| {string.Join(" | ", row)} |")));
        }

        foreach (var section in ReportText.GetSections(report))
        {
            blocks.Add($"### {Escape(section.Heading.TrimEnd(':'))}");
            blocks.Add(string.Join('\n', section.Items.SelectMany(item =>
                item.Details.Select(line => $"  - {Escape(line)}").Prepend($"- {Escape(item.Text)}"))));
            blocks.AddRange(section.Code is { } code ? [$"````\n{code.TrimEnd()}\n````"] : []);
        }

        blocks.AddRange(ReportText.GetHint(report) is { } hint ? [Escape(hint)] : []);
        return $"{string.Join("\n\n", blocks)}\n\n";
    }

    /// <summary>Returns one line that renders as the text. Leading punctuation could start a list, and a URL would become a link.</summary>
    private static string Escape(string text)
    {
        var line = ReportText.RemoveControls(text).ReplaceLineEndings(" ").Trim();
        var first = line.TakeWhile(char.IsAsciiDigit).Count();
        return string.Concat(line.Select((one, index) =>
            Special.Contains(one) || (index == first && one is '-' or '+' or '.' or ')') ? $"\\{one}" : $"{one}")).Replace("://", "\\://");
    }
}
