using Microsoft.Extensions.Logging;

namespace RaftNode.Telemetry.Logging;

/// <summary>Defines the log messages for Raft group backups (event IDs 900 to 949).</summary>
internal static partial class BackupLog
{
    [LoggerMessage(900, LogLevel.Warning, "The backup has a problem, and the group goes on: {Problem}")]
    public static partial void BackupFails(this ILogger log, string problem);

    [LoggerMessage(901, LogLevel.Information, "The backup works again")]
    public static partial void BackupRecovered(this ILogger log);

    [LoggerMessage(
        902,
        LogLevel.Warning,
        "The backup has a gap: entries {First} to {Last} left the log before they were copied (see raft.backup-backlog). "
        + "No moment from {Since} to its next snapshot can be restored")]
    public static partial void BackupHasGap(this ILogger log, long first, long last, string since);

    [LoggerMessage(903, LogLevel.Information, "The backup has the snapshot up to entry {Index}, of {Bytes} bytes")]
    public static partial void SnapshotBackedUp(this ILogger log, long index, long bytes);

    [LoggerMessage(904, LogLevel.Warning, "The server ends, and the backup may lack its last writes until a leader copies them: {Problem}")]
    public static partial void BackupLeftBehind(this ILogger log, string problem);

    [LoggerMessage(905, LogLevel.Error, "The backup is damaged, and the leader is repairing it: {Problem}")]
    public static partial void BackupDamaged(this ILogger log, string problem);

    [LoggerMessage(906, LogLevel.Warning, "This node found no usable credentials, which it needs to back up as the leader: {Problem}")]
    public static partial void BackupLacksCredentials(this ILogger log, string problem);
}
