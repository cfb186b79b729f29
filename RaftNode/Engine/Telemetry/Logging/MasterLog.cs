using Microsoft.Extensions.Logging;

namespace RaftNode.Telemetry.Logging;

/// <summary>Defines the log messages that a master writes about its replicas (event IDs 760 to 789).</summary>
internal static partial class MasterLog
{
    [LoggerMessage(760, LogLevel.Information, "Replica {Replica} gets all data: {Reason}")]
    public static partial void ReplicaNeedsSnapshot(this ILogger log, string replica, string reason);

    [LoggerMessage(761, LogLevel.Information, "Replica {Replica} continues, and gets {Bytes} bytes from the backlog")]
    public static partial void ReplicaContinues(this ILogger log, string replica, long bytes);

    [LoggerMessage(762, LogLevel.Information, "Replica {Replica} was sent its snapshot of {Bytes} bytes")]
    public static partial void ReplicaSnapshotSent(this ILogger log, string replica, long bytes);

    [LoggerMessage(763, LogLevel.Warning, "Disconnecting replica {Replica}: {Reason}")]
    public static partial void ReplicaDisconnected(this ILogger log, string replica, string reason);

    [LoggerMessage(764, LogLevel.Information, "The connection with replica {Replica} has ended")]
    public static partial void ReplicaLeft(this ILogger log, string replica);

    [LoggerMessage(765, LogLevel.Information, "FAILOVER hands over to {Host}:{Port}")]
    public static partial void FailingOver(this ILogger log, string host, int port);

    [LoggerMessage(766, LogLevel.Warning, "FAILOVER is aborted, and this server stays the master: {Reason}")]
    public static partial void FailoverAborted(this ILogger log, string reason);

    [LoggerMessage(767, LogLevel.Information, "The shutdown holds writes, and waits up to {Seconds} s for replicas (shutdown-timeout)")]
    public static partial void AwaitingReplicas(this ILogger log, long seconds);

    [LoggerMessage(768, LogLevel.Warning, "The server ends, and replica {Replica} has not acknowledged all writes")]
    public static partial void ReplicaLeftBehind(this ILogger log, string replica);

    [LoggerMessage(769, LogLevel.Warning, "The shutdown is aborted, and the server takes writes again")]
    public static partial void ShutdownAborted(this ILogger log);

    [LoggerMessage(770, LogLevel.Warning, "Replica {Replica} can't synchronize: {Reason}")]
    public static partial void ReplicaCannotSync(this ILogger log, string replica, string reason);
}
