using RaftNode.Telemetry.Tracing;

namespace RaftNode.Server.Telemetry;

/// <summary>The stable OpenTelemetry names of the server, for listeners in its process.</summary>
public static class RaftNodeTelemetry
{
    /// <summary>The name of the meter; its instruments are named <c>raftnode.</c> and so on.</summary>
    public const string MeterName = "RaftNode";

    /// <summary>The name of the source of spans: of some commands, and of all that belong to a trace of their client.</summary>
    public const string ActivitySourceName = Spans.SourceName;

    /// <summary>The category of the lines of the log.</summary>
    public const string LogCategory = "RaftNode";
}
