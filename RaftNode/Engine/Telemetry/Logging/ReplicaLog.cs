using Microsoft.Extensions.Logging;

namespace RaftNode.Telemetry.Logging;

/// <summary>
/// Defines the log messages that a replica writes about the link to its master. Messages that Redis also logs start with the same text,
/// because tools search for it.
/// </summary>
internal static partial class ReplicaLog
{
    [LoggerMessage(860, LogLevel.Information, "Connecting to MASTER {Host}:{Port}")]
    public static partial void FollowingMaster(this ILogger log, string host, int port);

    [LoggerMessage(861, LogLevel.Information, "Full resync from master: {Id}:{Offset}")]
    public static partial void FullResync(this ILogger log, string id, long offset);

    [LoggerMessage(862, LogLevel.Information, "Successful partial resynchronization with master: {Id}:{Offset}")]
    public static partial void PartialResync(this ILogger log, string id, long offset);

    [LoggerMessage(863, LogLevel.Information, "MASTER <-> REPLICA sync: Loading DB in memory, {Bytes} bytes")]
    public static partial void LoadingFromMaster(this ILogger log, long bytes);

    [LoggerMessage(864, LogLevel.Information, "MASTER <-> REPLICA sync: Finished with success, loaded in {Seconds:F3} seconds")]
    public static partial void LoadedFromMaster(this ILogger log, double seconds);

    [LoggerMessage(865, LogLevel.Warning, "The link to master {Master} is down and will be retried: {Problem}")]
    public static partial void MasterLinkDown(this ILogger log, string master, string problem);

    [LoggerMessage(
        866, LogLevel.Error, "Replication from master {Master} has stopped: {Problem}. Fix the cause, and then run REPLICAOF again")]
    public static partial void MasterLinkStopped(this ILogger log, string master, string problem);

    [LoggerMessage(868, LogLevel.Error, "Rejected the snapshot from master {Master} and stopped replication: {Problem}")]
    public static partial void MasterSnapshotRejected(this ILogger log, string master, string problem);

    [LoggerMessage(867, LogLevel.Information, "MASTER MODE enabled")]
    public static partial void MasterModeEnabled(this ILogger log);
}
