using System.Collections.Frozen;
using System.Diagnostics;
using Microsoft.Extensions.Logging;

namespace RedisTopologies.Hosting.Control.Telemetry.Export;

/// <summary>A logger that sends the events of a topology to the dashboard's structured logs, and ignores all other messages.</summary>
/// <param name="getExport">Returns the export, or null if there is no dashboard.</param>
/// <param name="getSpan">Returns the span to which an event links.</param>
internal sealed class EventLogger(Func<DashboardExport?> getExport, Func<ActivityContext> getSpan) : ILogger
{
    /// <summary>The messages that are exported. Other messages can contain a key, such as the reason that a resize failed.</summary>
    private static readonly FrozenSet<string?> Events =
    [
        nameof(HostingLog.Formed), nameof(HostingLog.Healthy), nameof(HostingLog.Unhealthy),
        nameof(HostingLog.MastersChanged), nameof(HostingLog.RoleChanged), nameof(HostingLog.FullResynchronization),
        nameof(HostingLog.FaultInjected), nameof(HostingLog.FaultEnded), nameof(HostingLog.SlowCommand),
        nameof(HostingLog.WaitingForOperator), nameof(HostingLog.WaitingForPrimary), nameof(HostingLog.Resizing),
        nameof(HostingLog.Resized),
    ];

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => getExport() is not null;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (Events.Contains(eventId.Name))
        {
            getExport()?.Log(getSpan(), logger => logger.Log(logLevel, eventId, state, exception: null, formatter));
        }
    }
}
