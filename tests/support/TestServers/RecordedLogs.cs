using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace TestServers;

/// <summary>A logger provider that records log messages and their structured fields in memory.</summary>
public sealed class RecordedLogs : ILoggerProvider, ILoggerFactory
{
    private readonly ConcurrentQueue<RecordedLine> _entries = [];

    /// <summary>Gets the log entries recorded so far.</summary>
    public IReadOnlyCollection<RecordedLine> Entries => _entries;

    /// <summary>Gets a callback that runs before the code that logs an entry continues.</summary>
    public Action<RecordedLine>? OnLine { get; init; }

    /// <inheritdoc/>
    public ILogger CreateLogger(string categoryName) => new Recorder(categoryName, line =>
    {
        _entries.Enqueue(line);
        OnLine?.Invoke(line);
    });

    /// <summary>Does nothing, because this factory doesn't forward messages to other providers.</summary>
    public void AddProvider(ILoggerProvider provider)
    {
    }

    /// <inheritdoc/>
    public void Dispose() => _entries.Clear();

    private sealed class Recorder(string category, Action<RecordedLine> record) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            record(new RecordedLine(
                category,
                logLevel,
                formatter(state, exception),
                state is IEnumerable<KeyValuePair<string, object?>> fields ? fields.ToDictionary() : []));
    }
}

/// <summary>Represents a recorded log entry.</summary>
/// <param name="Category">The logger category.</param>
/// <param name="Level">The log level.</param>
/// <param name="Text">The formatted message.</param>
/// <param name="Fields">The structured fields, keyed by name.</param>
public sealed record RecordedLine(string Category, LogLevel Level, string Text, IReadOnlyDictionary<string, object?> Fields);
