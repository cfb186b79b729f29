using Microsoft.Extensions.Logging;

namespace RedisTopologies.Testing.InProcess;

/// <summary>A logger that passes a server's log messages to a test's callback as lines of text.</summary>
internal sealed class LineLogger(string server, Action<string>? write) : ILogger
{
    public bool IsEnabled(LogLevel logLevel) => write is not null && logLevel >= LogLevel.Information;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        try
        {
            if (IsEnabled(logLevel))
            {
                write!($"{server} {formatter(state, exception)} {exception}".TrimEnd());
            }
        }
        catch (InvalidOperationException)
        {
            // xUnit throws if output is written after a test has finished, which can happen when a server is shared between tests.
        }
    }
}
