using Microsoft.Extensions.Logging;

namespace RaftNode.Telemetry.Logging;

/// <summary>Defines the log messages for the server's Raft group (event IDs 400 to 449).</summary>
internal static partial class RaftHostLog
{
    [LoggerMessage(400, LogLevel.Information, "Started node {Id} of Raft group {Cluster}: last log entry {Last}, snapshot {Snapshot}")]
    public static partial void MemberOpened(this ILogger log, ulong id, string cluster, string last, string snapshot);

    [LoggerMessage(401, LogLevel.Warning, "Detected corruption in the Raft log or a snapshot: {Damage}")]
    public static partial void LogDamaged(this ILogger log, string damage);

    [LoggerMessage(402, LogLevel.Information, "Term {Term}: this node's role is {Role}, and the leader is {Leader}")]
    public static partial void RoleChanged(this ILogger log, long term, string role, ulong leader);

    [LoggerMessage(403, LogLevel.Information, "Raft membership changed: {Members}")]
    public static partial void MembersChanged(this ILogger log, string members);

    [LoggerMessage(
        404,
        LogLevel.Warning,
        "Reloading the data to discard the uncommitted changes (up to {Position}) that this node made as the leader")]
    public static partial void DataRebuilt(this ILogger log, string position);

    [LoggerMessage(405, LogLevel.Information, "Saved a snapshot at index {Index} ({Bytes} bytes)")]
    public static partial void SnapshotTaken(this ILogger log, long index, long bytes);

    [LoggerMessage(406, LogLevel.Warning, "Failed to save a snapshot at index {Index}: {Problem}")]
    public static partial void SnapshotNotTaken(this ILogger log, long index, string problem);

    [LoggerMessage(407, LogLevel.Information, "Installed the leader's snapshot at index {Index}")]
    public static partial void SnapshotInstalled(this ILogger log, long index);

    [LoggerMessage(408, LogLevel.Error, "The snapshot at index {Index} is unusable: {Problem}")]
    public static partial void SnapshotUnusable(this ILogger log, long index, string problem);

    [LoggerMessage(410, LogLevel.Error, "Failed to write to the Raft log: {Problem}")]
    public static partial void LogFailed(this ILogger log, string problem);

    [LoggerMessage(411, LogLevel.Warning, "This node was removed from the Raft group. Its files were moved to {Folder}")]
    public static partial void MemberRemoved(this ILogger log, string folder);

    [LoggerMessage(412, LogLevel.Warning, "Failed to join the Raft group through {Address}: {Problem}")]
    public static partial void JoinFailed(this ILogger log, string address, string problem);

    [LoggerMessage(413, LogLevel.Information, "The Raft log is writable again")]
    public static partial void LogRecovered(this ILogger log);

    [LoggerMessage(
        414, LogLevel.Warning, "raft.secret is not set, so any process that can connect to port {Port} can impersonate a Raft node")]
    public static partial void NoSecret(this ILogger log, int port);

    [LoggerMessage(
        415,
        LogLevel.Information,
        "Ready to accept connections on port {Port}. Data will be available once this server is part of a Raft group that has a leader")]
    public static partial void ReadyInGroup(this ILogger log, int port);

    [LoggerMessage(416, LogLevel.Warning, "Failed to announce this node's new address to {Address}: {Problem}")]
    public static partial void AddressNotTold(this ILogger log, string address, string problem);

    [LoggerMessage(418, LogLevel.Warning, "Failed to save this node's address, so it will be announced again after a restart: {Problem}")]
    public static partial void AddressNotNoted(this ILogger log, string problem);

    [LoggerMessage(419, LogLevel.Error, "Failed to start this server as a Raft node: {Problem}")]
    public static partial void MemberNotOpened(this ILogger log, string problem);

    [LoggerMessage(
        420,
        LogLevel.Error,
        "This node was removed from the Raft group, but its files in {Folder} could not be moved: {Problem}. "
            + "Move or delete the directory before this server joins a group again")]
    public static partial void RemovedFilesStay(this ILogger log, string folder, string problem);

    [LoggerMessage(421, LogLevel.Warning, "This node is missing Raft log entries: {Problem}")]
    public static partial void EntriesMissing(this ILogger log, string problem);

    [LoggerMessage(
        417, LogLevel.Warning, "Waiting up to {Seconds} s for the directory {Folder}, which may be locked by another process: {Problem}")]
    public static partial void FolderAwaited(this ILogger log, string folder, double seconds, string problem);
}
