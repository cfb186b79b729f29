using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace RedisTopologies.Hosting.Experiments;

/// <summary>Embeds the live page's timeline script in a saved report. The script draws an SVG when the report is opened.</summary>
internal static class TimelineChart
{
    /// <summary>The JSON conventions. The default encoder escapes angle brackets, so no text can end the enclosing element.</summary>
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        DictionaryKeyPolicy = JsonNamingPolicy.CamelCase,
    };

    /// <summary>The modules as one script. An inline script can't import files.</summary>
    private static readonly string Script = string.Join(
        '\n', ReadLines("dom.js", "timeline.js", "report.js").Where(line => !line.StartsWith("import ", StringComparison.Ordinal)));

    /// <summary>Gets the style sheet that the document must include.</summary>
    public static string Css { get; } = string.Join('\n', ReadLines("base.css", "timeline.css"));

    /// <summary>Gets the source expression with which a content security policy allows the renderer and no other script.</summary>
    public static string ScriptSource { get; } = $"'sha256-{Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(Script)))}'";

    /// <summary>Returns the HTML elements that draw the timeline of a report.</summary>
    public static string Render(WriteReport report) => $"""
        <div id="axis"></div>
        <div id="writes"></div>
        <ul id="legend" aria-label="Legend"></ul>
        <noscript>To see the chart, open this file in a browser that allows scripts.</noscript>
        <script id="run" type="application/json">{JsonSerializer.Serialize(TimelineView.Fill(new TimelineView(), report), Json)}</script>
        <script type="module">{Script}</script>
        """;

    public static string GetName(WriteOutcome outcome) => outcome.ToString().ToLowerInvariant();

    private static IEnumerable<string> ReadLines(params string[] assets)
    {
        foreach (var asset in assets)
        {
            using var reader = new StreamReader(typeof(TimelineChart).Assembly.GetManifestResourceStream($"LivePage/{asset}")!);
            while (reader.ReadLine() is { } line)
            {
                yield return line;
            }
        }
    }
}
