using Microsoft.Extensions.Logging;

namespace RaftNode.Telemetry.Logging;

/// <summary>Defines the log messages that a master writes about its replicas (event IDs 760 to 789).</summary>
internal static partial class MasterLog
{
    [LoggerMessage(760, LogLevel.Information, "Starting a full resynchronization with replica {Replica}: {Reason}")]
    public static partial void ReplicaNeedsSnapshot(this ILogger log, string replica, string reason);

    [LoggerMessage(
        761, LogLevel.Information, "Partial resynchronization with replica {Replica} accepted. Sending {Bytes} bytes of backlog")]
    public static partial void ReplicaContinues(this ILogger log, string replica, long bytes);

    [LoggerMessage(762, LogLevel.Information, "Sent the snapshot to replica {Replica} ({Bytes} bytes)")]
    public static partial void ReplicaSnapshotSent(this ILogger log, string replica, long bytes);

    [LoggerMessage(763, LogLevel.Warning, "Disconnecting replica {Replica}: {Reason}")]
    public static partial void ReplicaDisconnected(this ILogger log, string replica, string reason);

    [LoggerMessage(764, LogLevel.Information, "Connection with replica {Replica} closed")]
    public static partial void ReplicaLeft(this ILogger log, string replica);

    [LoggerMessage(765, LogLevel.Information, "FAILOVER is promoting {Host}:{Port} to master")]
    public static partial void FailingOver(this ILogger log, string host, int port);

    [LoggerMessage(766, LogLevel.Warning, "FAILOVER was aborted, and this server remains the master: {Reason}")]
    public static partial void FailoverAborted(this ILogger log, string reason);

    [LoggerMessage(
        767,
        LogLevel.Information,
        "Pausing writes and waiting up to {Seconds} s for replicas to catch up before shutting down (see shutdown-timeout)")]
    public static partial void AwaitingReplicas(this ILogger log, long seconds);

    [LoggerMessage(768, LogLevel.Warning, "Shutting down even though replica {Replica} has not acknowledged all writes")]
    public static partial void ReplicaLeftBehind(this ILogger log, string replica);

    [LoggerMessage(769, LogLevel.Warning, "Shutdown was aborted. The server is accepting writes again")]
    public static partial void ShutdownAborted(this ILogger log);

    [LoggerMessage(770, LogLevel.Warning, "Replica {Replica} can't synchronize: {Reason}")]
    public static partial void ReplicaCannotSync(this ILogger log, string replica, string reason);
}
