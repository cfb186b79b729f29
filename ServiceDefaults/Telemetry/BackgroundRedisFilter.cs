using System.Diagnostics;
using OpenTelemetry;

namespace ServiceDefaults.Telemetry;

/// <summary>
/// Drops the spans of StackExchange.Redis commands that were sent outside a trace, such as the output cache's periodic cleanup.
/// </summary>
internal sealed class BackgroundRedisFilter : BaseProcessor<Activity>
{
    private const string SourceName = "OpenTelemetry.Instrumentation.StackExchangeRedis";

    public override void OnStart(Activity data)
    {
        // The instrumentation passes a command's parent explicitly, which leaves Parent null. A span without an explicit parent either
        // starts a trace or inherits the request that opened the connection, which may have ended long ago.
        if (data.Source.Name == SourceName && (data.ParentSpanId == default || data.Parent is not null))
        {
            (data.IsAllDataRequested, data.ActivityTraceFlags) = (false, ActivityTraceFlags.None);
        }
    }
}
