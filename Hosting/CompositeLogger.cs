using Microsoft.Extensions.Logging;

namespace RedisTopologies.Hosting;

/// <summary>A logger that writes to both the AppHost log and the console log of a resource in the dashboard.</summary>
internal sealed class CompositeLogger(ILogger appHost, ILogger resource) : ILogger
{
    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => appHost.IsEnabled(logLevel) || resource.IsEnabled(logLevel);

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        appHost.Log(logLevel, eventId, state, exception, formatter);
        resource.Log(logLevel, eventId, state, exception, formatter);
    }
}
