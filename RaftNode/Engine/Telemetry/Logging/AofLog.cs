using Microsoft.Extensions.Logging;

namespace RaftNode.Telemetry.Logging;

/// <summary>Defines the log messages for the append-only file (event IDs 200 to 249).</summary>
internal static partial class AofLog
{
    [LoggerMessage(
        200, LogLevel.Warning, "Error writing to the AOF file: {Problem}. Write commands are rejected until the AOF can be written again")]
    public static partial void AofWriteFailed(this ILogger log, string problem);

    [LoggerMessage(201, LogLevel.Warning, "AOF write error looks solved, Redis can write again")]
    public static partial void AofWriteSolved(this ILogger log);

    [LoggerMessage(
        202, LogLevel.Warning, "Fail to fsync the AOF file: {Problem}. Write commands are rejected until an AOF rewrite succeeds")]
    public static partial void AofSyncFailed(this ILogger log, string problem);

    [LoggerMessage(
        203,
        LogLevel.Information,
        "Asynchronous AOF fsync is taking too long (disk is busy?). "
        + "Writing the AOF buffer without waiting for fsync to complete, this may slow down Redis")]
    public static partial void AofSyncIsSlow(this ILogger log);

    [LoggerMessage(204, LogLevel.Information, "DB loaded from {Kind} file {Name}: {Seconds:F3} seconds")]
    public static partial void AofLoaded(this ILogger log, string kind, string name, double seconds);

    [LoggerMessage(
        205,
        LogLevel.Warning,
        "Short read while loading the AOF file {Name}. "
            + "Truncated the file from {Length} to {Offset} bytes and loaded it anyway because aof-load-truncated is enabled")]
    public static partial void AofTruncated(this ILogger log, string name, long length, long offset);

    [LoggerMessage(206, LogLevel.Warning, "The command at offset {Offset} of the AOF file {Name} failed during loading: {Error}")]
    public static partial void AofError(this ILogger log, string name, long offset, string error);

    [LoggerMessage(210, LogLevel.Warning, "{Count} commands in the AOF file {Name} failed during loading")]
    public static partial void AofErrors(this ILogger log, long count, string name);

    [LoggerMessage(207, LogLevel.Information, "Successfully migrated an old-style AOF file ({Name}) into the AOF directory ({Folder})")]
    public static partial void AofMigrated(this ILogger log, string name, string folder);

    [LoggerMessage(208, LogLevel.Information, "Creating AOF {Kind} file {Name}")]
    public static partial void AofCreated(this ILogger log, string kind, string name);

    [LoggerMessage(211, LogLevel.Information, "Background append only file rewriting started, base file {Name}")]
    public static partial void AofRewriteBegun(this ILogger log, string name);

    [LoggerMessage(212, LogLevel.Information, "Background AOF rewrite finished successfully, base file {Name}: {Seconds:F3} seconds")]
    public static partial void AofRewritten(this ILogger log, string name, double seconds);

    [LoggerMessage(213, LogLevel.Warning, "Background AOF rewrite failed: {Problem}. The existing AOF is unchanged")]
    public static partial void AofRewriteFailed(this ILogger log, string problem);

    [LoggerMessage(214, LogLevel.Warning, "Failed to close the AOF cleanly: {Problem}")]
    public static partial void AofNotClosed(this ILogger log, string problem);

    [LoggerMessage(215, LogLevel.Warning, "Unable to turn on AOF: {Problem}")]
    public static partial void AofNotTurnedOn(this ILogger log, string problem);

    [LoggerMessage(216, LogLevel.Warning, "The AOF file {Name} is missing. The AOF can't be loaded until it has been rewritten")]
    public static partial void AofFileMissing(this ILogger log, string name);

    [LoggerMessage(
        217,
        LogLevel.Warning,
        "The AOF manifest was replaced but may not have been synced to disk: {Problem}. "
            + "Write commands are rejected until an AOF rewrite succeeds")]
    public static partial void AofManifestUnsafe(this ILogger log, string problem);

    [LoggerMessage(218, LogLevel.Information, "No AOF exists yet. Creating one from the data in {Name}")]
    public static partial void AofBeginsWithSnapshot(this ILogger log, string name);

    [LoggerMessage(
        219,
        LogLevel.Warning,
        "The AOF in {Folder} was not loaded because appendonly is set to no and {Reason}. "
            + "If the AOF contains your data, stop the server with SHUTDOWN NOSAVE and restart it with --appendonly yes")]
    public static partial void AofNotLoaded(this ILogger log, string folder, string reason);

    [LoggerMessage(
        220, LogLevel.Warning, "{Name} was not found. Loading the data from the AOF in {Folder} even though appendonly is set to no")]
    public static partial void AofLoadedWithoutSnapshot(this ILogger log, string folder, string name);

    [LoggerMessage(
        221,
        LogLevel.Warning,
        "Renamed the AOF {Name} to {NewName} because the server is using the data from the RDB snapshot. "
            + "Delete the renamed AOF after you have checked that no data is missing")]
    public static partial void AofSetAside(this ILogger log, string name, string newName);

    [LoggerMessage(
        222,
        LogLevel.Warning,
        "Failed to record that the AOF is older than the RDB snapshot: {Problem}. "
            + "Move the AOF elsewhere before you start the server with appendonly yes")]
    public static partial void AofOutdatedNotNoted(this ILogger log, string problem);

    [LoggerMessage(209, LogLevel.Warning, "Failed to delete an obsolete AOF file: {Problem}")]
    public static partial void AofNotRemoved(this ILogger log, string problem);
}
