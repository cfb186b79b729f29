using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Messages;

namespace RaftNode.Raft.Core;

/// <summary>
/// Contains the work that the host must perform for the Raft core, like the <c>Ready</c> struct in etcd. Only the disk operations described
/// by <see cref="Write"/> have a required order.
/// </summary>
/// <remarks>The instance is reused, so it is valid only until the next call to <see cref="RaftCore.TakeEffects"/>.</remarks>
internal sealed class RaftEffects
{
    /// <summary>Gets the sequence number of the disk write, or 0 if there is nothing to write.</summary>
    /// <remarks>
    /// The host persists <see cref="Reset"/>, <see cref="TruncateFrom"/>, <see cref="Entries"/> and <see cref="HardState"/> in that order,
    /// after all earlier writes. It then passes the sequence number to <see cref="RaftCore.ReportPersisted"/>, which releases the messages
    /// that were waiting for the write.
    /// </remarks>
    public long Write { get; internal set; }

    /// <summary>
    /// Gets the position of a persisted snapshot that replaces the entire log, or null. If it is set, the host discards the log on disk and
    /// starts a new log after this position.
    /// </summary>
    public LogPosition? Reset { get; internal set; }

    /// <summary>Gets the index of the first entry to remove from the end of the log, or null if no truncation is needed.</summary>
    public long? TruncateFrom { get; internal set; }

    /// <summary>Gets the entries to append to the log after any truncation.</summary>
    public List<LogEntry> Entries { get; } = [];

    /// <summary>Gets the hard state to persist, or null if it hasn't changed.</summary>
    public HardState? HardState { get; internal set; }

    /// <summary>Gets the messages to send immediately.</summary>
    public List<RaftMessage> Messages { get; } = [];

    /// <summary>
    /// Gets the newly committed entries in log order. The host applies each entry unless this node already executed it as the leader.
    /// </summary>
    public List<LogEntry> Committed { get; } = [];

    /// <summary>Gets the read requests that have been confirmed or rejected.</summary>
    public List<ReadOutcome> Reads { get; } = [];

    /// <summary>Gets the snapshot chunks that the host must read and pass to <see cref="RaftCore.SendSnapshotChunk"/>.</summary>
    public List<SnapshotChunkRequest> SnapshotChunkRequests { get; } = [];

    /// <summary>Gets the snapshot chunks received from the leader, in order and without gaps.</summary>
    public List<ReceivedSnapshotChunk> ReceivedSnapshotChunks { get; } = [];

    /// <summary>
    /// Gets a value indicating whether the host should take a new snapshot. This happens when a follower needs entries that can't be read
    /// from disk and aren't covered by the latest snapshot.
    /// </summary>
    public bool IsSnapshotNeeded { get; internal set; }

    /// <summary>Gets a value indicating whether the role, the term or the known leader has changed.</summary>
    public bool HasNewRole { get; internal set; }

    /// <summary>Gets a value indicating whether <see cref="RaftCore.Members"/> has changed.</summary>
    public bool HasNewMembers { get; internal set; }

    /// <summary>Gets the result of a leadership transfer that has just finished, or null if there is none.</summary>
    public TransferResult? Transfer { get; internal set; }

    /// <summary>Gets a value indicating whether there is no work to perform.</summary>
    public bool IsEmpty =>
        Write == 0 && Messages.Count == 0 && Committed.Count == 0 && Reads.Count == 0 && SnapshotChunkRequests.Count == 0
        && ReceivedSnapshotChunks.Count == 0 && !IsSnapshotNeeded && !HasNewRole && !HasNewMembers && Transfer is null;

    internal void Clear()
    {
        Write = 0;
        Reset = null;
        TruncateFrom = null;
        Entries.Clear();
        HardState = null;
        Messages.Clear();
        Committed.Clear();
        Reads.Clear();
        SnapshotChunkRequests.Clear();
        ReceivedSnapshotChunks.Clear();
        IsSnapshotNeeded = false;
        HasNewRole = false;
        HasNewMembers = false;
        Transfer = null;
    }
}
