using Microsoft.Extensions.Logging;

namespace RedisTopologies.Testing.InProcess;

/// <summary>Hands the log of a server to a test, as lines of text.</summary>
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
            // xunit refuses output once a test has ended, and a shared server outlives it.
        }
    }
}
