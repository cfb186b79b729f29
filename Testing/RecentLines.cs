using System.Collections.Concurrent;
using System.Globalization;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace RedisTopologies.Testing;

/// <summary>
/// The last lines of each resource, also those from before its last start. Aspire's builder for tests hands the console logs of all
/// resources to the application's own log, from which this keeps them.
/// </summary>
internal sealed partial class RecentLines : ILoggerProvider
{
    /// <summary>The loss of a master and what follows takes a node some ten lines.</summary>
    private const int MaxLinesEach = 30;

    /// <summary>Between the name of the application and that of the resource.</summary>
    private const string ResourceMark = ".Resources.";

    /// <summary>The log category of the orchestrator.</summary>
    private const string OrchestratorCategory = "Aspire.Hosting.Dcp";

    private readonly ConcurrentDictionary<string, ConcurrentQueue<Line>> _lines = new(StringComparer.Ordinal);

    /// <summary>The lines of all resources in the order of time.</summary>
    public IReadOnlyList<Line> All => [.. _lines.Values.SelectMany(lines => lines).OrderBy(line => line.Time)];

    public ILogger CreateLogger(string categoryName)
    {
        if (categoryName.IndexOf(ResourceMark, StringComparison.Ordinal) is >= 0 and var mark)
        {
            return new Keeper(this, categoryName[(mark + ResourceMark.Length)..], LogLevel.Information);
        }

        return categoryName.StartsWith(OrchestratorCategory, StringComparison.Ordinal)
            ? new Keeper(this, "orchestrator", LogLevel.Warning)
            : NullLogger.Instance;
    }

    public void Dispose()
    {
        // A test may read the lines after its application has ended.
    }

    private void Keep(string resource, string text)
    {
        var lines = _lines.GetOrAdd(resource, _ => new ConcurrentQueue<Line>());
        lines.Enqueue(Line.Read(resource, text));
        while (lines.Count > MaxLinesEach && lines.TryDequeue(out _))
        {
            // The oldest go.
        }
    }

    /// <summary>A line of a log.</summary>
    /// <param name="Time">The time at which it was logged.</param>
    /// <param name="Resource">The resource that logged it.</param>
    /// <param name="Text">The line.</param>
    internal sealed partial record Line(DateTimeOffset Time, string Resource, string Text)
    {
        /// <summary>
        /// Reads a line of a console log, such as <c>12: 2026-12-21T09:30:00.1230000Z Ready to accept connections</c>; any other has come
        /// now.
        /// </summary>
        public static Line Read(string resource, string text) =>
            text.Split(' ', 3) is [_, var time, var said] && DateTimeOffset.TryParse(time, CultureInfo.InvariantCulture, out var when)
                ? new Line(when, resource, Colour().Replace(said, string.Empty))
                : new Line(TimeProvider.System.GetUtcNow(), resource, text);

        /// <summary>Programs of .NET colour the levels of their lines.</summary>
        [GeneratedRegex(@"\x1b\[[0-9;]*m", RegexOptions.CultureInvariant, matchTimeoutMilliseconds: 1000)]
        private static partial Regex Colour();
    }

    private sealed class Keeper(RecentLines lines, string resource, LogLevel lowest) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= lowest;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (IsEnabled(logLevel))
            {
                lines.Keep(
                    resource, exception is null ? formatter(state, exception) : $"{formatter(state, exception)} {exception.Message}");
            }
        }
    }
}
