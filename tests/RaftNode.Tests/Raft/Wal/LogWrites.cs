using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Wal;
using RaftNode.Raft.Wal.Disks;

namespace RaftNode.Tests.Raft.Wal;

/// <summary>Helper methods for the write-ahead log tests.</summary>
internal static class LogWrites
{
    public static LogIdentity Identity { get; } = new(new UInt128(0x0123456789abcdef, 0xfedcba9876543210), 7);

    /// <summary>Gets limits that disable preallocation, so that each segment file ends where its data ends.</summary>
    public static LogLimits NoPreallocation { get; } = new() { PreallocatedBytes = 0 };

    public static RecoveredLog Open(
        IDisk disk,
        LogPosition snapshot = default,
        LogLimits? limits = null,
        LogIdentity? identity = null,
        RecoveredState? bootstrap = null) => LogRecovery.Open(
        disk, identity ?? Identity, new SnapshotMetadata(snapshot, MemberSet.Empty),
        (limits ?? NoPreallocation) with { RecoveredBytes = long.MaxValue }, TimeProvider.System, bootstrap);

    public static LogEntry Entry(long term, long index, string payload = "") =>
        new(new LogPosition(term, index), EntryKind.Data, System.Text.Encoding.ASCII.GetBytes(payload));

    public static LogEntry[] Entries(long term, long first, int count, int payloadBytes = 10) =>
        [.. Enumerable.Range(0, count).Select(i => Entry(term, first + i, $"{term}.{first + i} ".PadRight(payloadBytes, 'x')))];

    public static LogWrite Append(params LogEntry[] entries) => new() { Number = 0, Entries = entries };

    public static LogWrite Vote(long term, ulong vote) => new() { Number = 0, HardState = new HardState(term, vote, LogPosition.Origin) };

    /// <summary>Writes a batch and then a sync marker, as the log does when it becomes idle.</summary>
    public static void Write(this RecoveredLog log, params LogWrite[] writes)
    {
        log.Log.Write(writes);
        log.Log.Mark();
    }

    /// <summary>Returns the recovered state as a <see cref="LogModel"/>.</summary>
    public static LogModel Model(this RecoveredLog log) => new(log.State.Start, log.State.Entries, log.State.HardState);
}
