using System.Collections.Concurrent;
using System.Globalization;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace RedisTopologies.Testing;

/// <summary>
/// Retains the most recent log lines of each resource, even across restarts. The lines are captured from the application log, where
/// Aspire's testing builder forwards each resource's console output.
/// </summary>
internal sealed partial class RecentLogs : ILoggerProvider
{
    /// <summary>The maximum number of lines retained per resource. A node logs about ten lines during a failover.</summary>
    private const int MaxLinesPerResource = 30;

    /// <summary>The separator between the application name and the resource name in a log category.</summary>
    private const string ResourceSeparator = ".Resources.";

    /// <summary>The log category of the orchestrator.</summary>
    private const string OrchestratorCategory = "Aspire.Hosting.Dcp";

    private readonly ConcurrentDictionary<string, ConcurrentQueue<Line>> _lines = new(StringComparer.Ordinal);

    /// <summary>Gets the retained lines of all resources in chronological order.</summary>
    public IReadOnlyList<Line> All => [.. _lines.Values.SelectMany(lines => lines).OrderBy(line => line.Time)];

    public ILogger CreateLogger(string categoryName)
    {
        if (categoryName.IndexOf(ResourceSeparator, StringComparison.Ordinal) is >= 0 and var mark)
        {
            return new ResourceLogger(this, categoryName[(mark + ResourceSeparator.Length)..], LogLevel.Information);
        }

        return categoryName.StartsWith(OrchestratorCategory, StringComparison.Ordinal)
            ? new ResourceLogger(this, "orchestrator", LogLevel.Warning)
            : NullLogger.Instance;
    }

    public void Dispose()
    {
        // Keep the lines so that a test can read them after the application has stopped.
    }

    private void Add(string resource, string text)
    {
        var lines = _lines.GetOrAdd(resource, _ => new ConcurrentQueue<Line>());
        lines.Enqueue(Line.Read(resource, text));
        while (lines.Count > MaxLinesPerResource && lines.TryDequeue(out _))
        {
            // Discard the oldest lines.
        }
    }

    /// <summary>Represents a log line.</summary>
    /// <param name="Time">The time at which the line was logged.</param>
    /// <param name="Resource">The name of the resource that logged the line.</param>
    /// <param name="Text">The text of the line.</param>
    internal sealed partial record Line(DateTimeOffset Time, string Resource, string Text)
    {
        /// <summary>
        /// Parses a console log line, such as <c>12: 2026-12-21T09:30:00.1230000Z Ready to accept connections</c>. A line in any other
        /// format is given the current time.
        /// </summary>
        public static Line Read(string resource, string text) =>
            text.Split(' ', 3) is [_, var time, var message] && DateTimeOffset.TryParse(time, CultureInfo.InvariantCulture, out var when)
                ? new Line(when, resource, AnsiColor().Replace(message, string.Empty))
                : new Line(TimeProvider.System.GetUtcNow(), resource, text);

        /// <summary>Matches the ANSI color codes that the .NET console logger writes around log levels.</summary>
        [GeneratedRegex(@"\x1b\[[0-9;]*m", RegexOptions.CultureInvariant, matchTimeoutMilliseconds: 1000)]
        private static partial Regex AnsiColor();
    }

    private sealed class ResourceLogger(RecentLogs lines, string resource, LogLevel minLevel) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= minLevel;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (IsEnabled(logLevel))
            {
                lines.Add(
                    resource, exception is null ? formatter(state, exception) : $"{formatter(state, exception)} {exception.Message}");
            }
        }
    }
}
