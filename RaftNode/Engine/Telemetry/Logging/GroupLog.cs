using Microsoft.Extensions.Logging;

namespace RaftNode.Telemetry.Logging;

/// <summary>Defines the log messages for the server's Raft group (event IDs 400 to 449).</summary>
internal static partial class GroupLog
{
    [LoggerMessage(400, LogLevel.Information, "Member {Id} of cluster {Cluster}: the log ends at {Last}, the snapshot at {Snapshot}")]
    public static partial void MemberOpened(this ILogger log, ulong id, string cluster, string last, string snapshot);

    [LoggerMessage(401, LogLevel.Warning, "The log was damaged: {Damage}")]
    public static partial void LogDamaged(this ILogger log, string damage);

    [LoggerMessage(402, LogLevel.Information, "Term {Term}: this member is {Role}, the leader is {Leader}")]
    public static partial void RoleChanged(this ILogger log, long term, string role, ulong leader);

    [LoggerMessage(403, LogLevel.Information, "The members are {Members}")]
    public static partial void MembersChanged(this ILogger log, string members);

    [LoggerMessage(
        404, LogLevel.Warning, "This member's changes as a leader up to {Position} were not committed: its data is loaded again")]
    public static partial void DataRebuilt(this ILogger log, string position);

    [LoggerMessage(405, LogLevel.Information, "A snapshot up to entry {Index} was taken, {Bytes} bytes")]
    public static partial void SnapshotTaken(this ILogger log, long index, long bytes);

    [LoggerMessage(406, LogLevel.Warning, "The snapshot up to entry {Index} was not taken: {Problem}")]
    public static partial void SnapshotNotTaken(this ILogger log, long index, string problem);

    [LoggerMessage(407, LogLevel.Information, "The leader's snapshot up to entry {Index} was loaded")]
    public static partial void SnapshotInstalled(this ILogger log, long index);

    [LoggerMessage(408, LogLevel.Error, "The snapshot up to entry {Index} cannot be used: {Problem}")]
    public static partial void SnapshotUnusable(this ILogger log, long index, string problem);

    [LoggerMessage(409, LogLevel.Warning, "An old snapshot could not be removed: {Problem}")]
    public static partial void OldSnapshotStays(this ILogger log, string problem);

    [LoggerMessage(410, LogLevel.Error, "The log can not be written: {Problem}")]
    public static partial void LogFailed(this ILogger log, string problem);

    [LoggerMessage(411, LogLevel.Warning, "This member was removed from its group; its files were moved to {Folder}")]
    public static partial void MemberRemoved(this ILogger log, string folder);

    [LoggerMessage(412, LogLevel.Warning, "Joining through {Address} failed: {Problem}")]
    public static partial void JoinFailed(this ILogger log, string address, string problem);

    [LoggerMessage(413, LogLevel.Information, "The log can be written again")]
    public static partial void LogRecovered(this ILogger log);

    [LoggerMessage(414, LogLevel.Warning, "No raft.secret is set: any program that reaches port {Port} can pose as a member")]
    public static partial void NoSecret(this ILogger log, int port);

    [LoggerMessage(
        415,
        LogLevel.Information,
        "Ready to accept connections on port {Port}; data is there once this server is a member of a group and hears of its leader")]
    public static partial void ReadyInGroup(this ILogger log, int port);

    [LoggerMessage(416, LogLevel.Warning, "The server at {Address} did not get this member's new address: {Problem}")]
    public static partial void AddressNotTold(this ILogger log, string address, string problem);

    [LoggerMessage(
        418, LogLevel.Warning, "This member's address could not be saved, so it is announced again after the next start: {Problem}")]
    public static partial void AddressNotNoted(this ILogger log, string problem);

    [LoggerMessage(419, LogLevel.Error, "This server cannot be a member: {Problem}")]
    public static partial void MemberNotOpened(this ILogger log, string problem);

    [LoggerMessage(
        420,
        LogLevel.Error,
        "This member was removed from its group, and its files stay in {Folder}: {Problem}. Move them away before it joins again")]
    public static partial void RemovedFilesStay(this ILogger log, string folder, string problem);

    [LoggerMessage(421, LogLevel.Warning, "This node is missing entries of its group: {Problem}")]
    public static partial void EntriesMissing(this ILogger log, string problem);

    [LoggerMessage(417, LogLevel.Warning, "Another process may have {Folder}, which is waited for up to {Seconds} s: {Problem}")]
    public static partial void FolderAwaited(this ILogger log, string folder, double seconds, string problem);
}
