using System.Globalization;
using System.Text.RegularExpressions;
using RedisTopologies.Hosting.Control.Telemetry.Tracing;

namespace RedisTopologies.Hosting.Control.Telemetry.Failovers;

/// <summary>Finds the times of events in the console logs of a topology's nodes. The text of a line is never exported.</summary>
internal sealed partial class ServerLog(IEnumerable<ServerLog.Entry> entries)
{
    /// <summary>The allowed clock difference between the servers and the AppHost.</summary>
    public static readonly TimeSpan Tolerance = TimeSpan.FromMilliseconds(100);

    private readonly Entry[] _entries = [.. entries.OrderBy(entry => entry.Time)];

    public static ServerLog Empty { get; } = new([]);

    /// <summary>Matches the UTC time at which Aspire received a line, followed by the seconds of the server's own time.</summary>
    [GeneratedRegex(
        @"^(?<received>\d{4}-\d\d-\d\dT[\d:.]+Z) .*?\d\d:\d\d:(?<seconds>\d\d\.\d{3})",
        RegexOptions.CultureInvariant,
        matchTimeoutMilliseconds: 1000)]
    private static partial Regex Times { get; }

    /// <summary>Parses a line of a node's console log. Returns null if the line has no server timestamp.</summary>
    /// <remarks>Server timestamps have no time zone, so only their seconds are used. The rest is from Aspire's timestamp.</remarks>
    public static Entry? Parse(string node, string line)
    {
        if (Times.Match(line) is not { Success: true } match
            || !DateTimeOffset.TryParse(match.Groups["received"].Value, CultureInfo.InvariantCulture, out var received))
        {
            return null;
        }

        var seconds = double.Parse(match.Groups["seconds"].Value, CultureInfo.InvariantCulture);
        return new(node, received.AddSeconds(Math.IEEERemainder(seconds - received.TimeOfDay.TotalSeconds, 60)), line);
    }

    /// <summary>Returns the first time in a range at which one of the messages was logged, or null if none was.</summary>
    /// <param name="node">The name of the node, or null for any node.</param>
    /// <param name="range">The range.</param>
    /// <param name="messages">The texts to find.</param>
    public DateTimeOffset? Find(string? node, TimeRange range, params string[] messages) => Array.Find(
        _entries,
        entry => (node ?? entry.Node) == entry.Node
            && entry.Time >= range.Earliest - Tolerance
            && entry.Time <= range.Latest + Tolerance
            && Array.Exists(messages, message => entry.Line.Contains(message, StringComparison.Ordinal)))?.Time;

    /// <summary>Represents a line that a server logged.</summary>
    internal sealed record Entry(string Node, DateTimeOffset Time, string Line);
}
