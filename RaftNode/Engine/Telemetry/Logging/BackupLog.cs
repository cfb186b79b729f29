using Microsoft.Extensions.Logging;

namespace RaftNode.Telemetry.Logging;

/// <summary>Defines the log messages for Raft group backups (event IDs 900 to 949).</summary>
internal static partial class BackupLog
{
    [LoggerMessage(900, LogLevel.Warning, "The backup is failing, but the Raft group continues to run: {Problem}")]
    public static partial void BackupFails(this ILogger log, string problem);

    [LoggerMessage(901, LogLevel.Information, "The backup has recovered")]
    public static partial void BackupRecovered(this ILogger log);

    [LoggerMessage(
        902,
        LogLevel.Warning,
        "The backup has a gap because entries {First} to {Last} were compacted before they were uploaded (see raft.backup-backlog). "
            + "Points in time from {Since} until the next snapshot can't be restored")]
    public static partial void BackupHasGap(this ILogger log, long first, long last, string since);

    [LoggerMessage(903, LogLevel.Information, "Backed up the snapshot at index {Index} ({Bytes} bytes)")]
    public static partial void SnapshotBackedUp(this ILogger log, long index, long bytes);

    [LoggerMessage(
        904,
        LogLevel.Warning,
        "The server is shutting down, and its latest writes may be missing from the backup until a new leader uploads them: {Problem}")]
    public static partial void BackupLeftBehind(this ILogger log, string problem);

    [LoggerMessage(905, LogLevel.Error, "The backup is corrupt, and the leader is repairing it: {Problem}")]
    public static partial void BackupDamaged(this ILogger log, string problem);

    [LoggerMessage(
        906,
        LogLevel.Warning,
        "No usable credentials were found for the backup store. This node can't upload backups if it becomes the leader: {Problem}")]
    public static partial void BackupLacksCredentials(this ILogger log, string problem);
}
