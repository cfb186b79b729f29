using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace RaftNode.Tests.Raft.Transport;

/// <summary>A logger that records log messages for assertions.</summary>
internal sealed class RecordedLog : ILogger
{
    private readonly ConcurrentQueue<(string Event, string Text)> _lines = new();

    public IReadOnlyCollection<(string Event, string Text)> Lines => _lines;

    /// <summary>Returns whether a message with the given event name and containing the given text was logged.</summary>
    public bool Has(string name, string words = "") =>
        _lines.Any(line => line.Event == name && line.Text.Contains(words, StringComparison.Ordinal));

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        _lines.Enqueue((eventId.Name ?? "", formatter(state, exception)));
}
