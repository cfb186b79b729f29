using System.Globalization;
using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization;
using RedisTopologies.Hosting.Drills.Timeline;
using RedisTopologies.Hosting.Experiments;

namespace RedisTopologies.Hosting.Drills.Reports;

/// <summary>Saves a report as JSON, JUnit XML, Markdown, and a self-contained HTML file, which the live page's own script draws.</summary>
internal static class ReportFiles
{
    /// <summary>The JSON conventions. The default encoder escapes angle brackets, so no text can end the enclosing element.</summary>
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.CamelCase) },
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        WriteIndented = true,
    };

    private static readonly ReportPage Page =
        new(["base.css", "drill.css"], ["dom.js", "drill-chart.js", "drill-comparison.js", "drill-view.js", "drill-report.js"]);

    /// <summary>Saves the files and the timeline, and returns the report with their path or with a warning.</summary>
    public static DrillReport Save(DrillReport report, DrillTimeline timeline, string? directory, DateTimeOffset now)
    {
        try
        {
            var name = string.Create(CultureInfo.InvariantCulture, $"drill-{report.Name}-{now:yyyyMMdd-HHmmss-fff}");
            var path = Path.Combine(Directory.CreateDirectory(directory ?? ReportPage.DefaultDirectory).FullName, name);
            var json = JsonSerializer.Serialize(report, Json);
            File.WriteAllText($"{path}.json", json);
            File.WriteAllText($"{path}.html", Page.Render($"Drill of {report.Name}", $"""
                <div id="drill-view"></div>
                <noscript><pre>{WebUtility.HtmlEncode(report.ToString())}</pre></noscript>
                <script id="report" type="application/json">{json}</script>
                """));
            File.WriteAllText($"{path}.md", ReportMarkdown.Write(report));
            File.WriteAllText($"{path}.junit.xml", ReportJUnit.Write(report));
            using var file = File.Create($"{path}.timeline.json.gz");
            timeline.Save(file);
            return report with { Path = $"{path}.html" };
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            var warning = $"The report couldn't be saved ({failure.Message}). Set {nameof(DrillOptions.ReportDirectory)}.";
            return report with { Warnings = [.. report.Warnings, warning] };
        }
    }
}
