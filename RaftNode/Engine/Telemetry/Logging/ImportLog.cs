using Microsoft.Extensions.Logging;

namespace RaftNode.Telemetry.Logging;

/// <summary>Defines the log messages for a Raft group that replicates from a Redis master (event IDs 890 to 899).</summary>
internal static partial class ImportLog
{
    [LoggerMessage(890, LogLevel.Information, "The group stops following its master at offset {Offset}: {Reason}")]
    public static partial void ImportEnded(this ILogger log, string reason, long offset);

    [LoggerMessage(891, LogLevel.Warning, "The group is empty now: it had only a part of its master's snapshot")]
    public static partial void PartialImportRemoved(this ILogger log);
}
