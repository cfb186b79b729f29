using RaftNode.Telemetry.Tracing;

namespace RaftNode.Server.Telemetry;

/// <summary>Defines the stable OpenTelemetry names that in-process listeners use to subscribe to the server's telemetry.</summary>
public static class RaftNodeTelemetry
{
    /// <summary>The name of the meter. Its instrument names start with <c>raftnode.</c>.</summary>
    public const string MeterName = "RaftNode";

    /// <summary>
    /// The name of the activity source. It creates spans for sampled commands and for commands that are part of a client's trace.
    /// </summary>
    public const string ActivitySourceName = Spans.SourceName;

    /// <summary>The category name of the server's log messages.</summary>
    public const string LogCategory = "RaftNode";
}
