using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace RaftNode.Tests.Raft.Transport;

/// <summary>Keeps the lines of a log.</summary>
internal sealed class RecordedLog : ILogger
{
    private readonly ConcurrentQueue<(string Event, string Text)> _lines = new();

    public IReadOnlyCollection<(string Event, string Text)> Lines => _lines;

    /// <summary>Whether there is a line of this event with these words in it.</summary>
    public bool Has(string name, string words = "") =>
        _lines.Any(line => line.Event == name && line.Text.Contains(words, StringComparison.Ordinal));

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        _lines.Enqueue((eventId.Name ?? "", formatter(state, exception)));
}
