using Microsoft.Extensions.Logging;

namespace RaftNode.Telemetry.Logging;

/// <summary>Defines the log messages for a Raft group that replicates from a Redis master (event IDs 890 to 899).</summary>
internal static partial class ImportLog
{
    [LoggerMessage(890, LogLevel.Information, "The Raft group stopped replicating from its master at offset {Offset}: {Reason}")]
    public static partial void ImportEnded(this ILogger log, string reason, long offset);

    [LoggerMessage(891, LogLevel.Warning, "Deleted all data in the Raft group because the master's snapshot was only partially loaded")]
    public static partial void PartialImportRemoved(this ILogger log);
}
