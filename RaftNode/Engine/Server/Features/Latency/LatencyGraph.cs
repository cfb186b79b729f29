using System.Globalization;
using System.Text;
using RaftNode.Server.Instrumentation;

namespace RaftNode.Server.Features.Latency;

/// <summary>Renders the ASCII chart for LATENCY GRAPH. Each sample is drawn as a column, labeled with its age.</summary>
internal static class LatencyGraph
{
    private const int Columns = 80;
    private const int Rows = 4;

    /// <summary>
    /// The characters for the top cell of a column, from least to most filled. The cells below it use <see cref="Full"/>.
    /// </summary>
    private const string Tops = "_o#";
    private const char Full = '|';

    /// <summary>Renders the graph for one latency event type.</summary>
    /// <param name="name">The name of the event type.</param>
    /// <param name="events">The recorded events. There must be at least one sample.</param>
    /// <param name="now">The current time, in Unix seconds.</param>
    public static string Render(string name, LatencyEvents events, long now)
    {
        var samples = events.Samples;
        var (high, low) = (samples.Max(sample => sample.Milliseconds), samples.Min(sample => sample.Milliseconds));
        var text = new StringBuilder()
            .Append(CultureInfo.InvariantCulture, $"{name} - high {high} ms, low {low} ms (all time high {events.WorstMilliseconds} ms)\n")
            .Append('-', Columns).Append('\n');
        var charts = samples.Chunk(Columns).Select(chunk => RenderChart(chunk, low, Math.Max(1, high - low), now));
        return text.AppendJoin('\n', charts).ToString();
    }

    private static string RenderChart(LatencySample[] samples, long low, long range, long now)
    {
        const int Steps = Rows * 3;
        var heights = samples.Select(sample => Math.Min(Steps - 1, (sample.Milliseconds - low) * Steps / range)).ToArray();
        var ages = samples.Select(sample => FormatAge(now - sample.Seconds)).ToArray();
        var chart = new StringBuilder();
        for (var row = Rows - 1; row >= 0; row--)
        {
            AddLine(chart, heights.Select(height => GetCell(height - (row * Tops.Length))));
        }

        for (var row = -1; row < ages.Max(age => age.Length); row++)
        {
            AddLine(chart, ages.Select(age => row >= 0 && row < age.Length ? age[row] : ' '));
        }

        return chart.ToString();
    }

    private static char GetCell(long height) => height < 0 ? ' ' : height < Tops.Length ? Tops[(int)height] : Full;

    private static void AddLine(StringBuilder chart, IEnumerable<char> characters) => chart.Append([.. characters]).Append('\n');

    private static string FormatAge(long seconds) => seconds switch
    {
        < 60 => $"{seconds}s",
        < 3600 => $"{seconds / 60}m",
        < 86_400 => $"{seconds / 3600}h",
        _ => $"{seconds / 86_400}d",
    };
}
