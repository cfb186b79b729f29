using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Messages;

namespace RaftNode.Raft.Core;

/// <summary>The work that a member's owner has to carry out. Only <see cref="Write"/> prescribes an order.</summary>
/// <remarks>It is valid until the next <see cref="RaftMember.TakeEffects"/>: the lists are used again.</remarks>
internal sealed class RaftEffects
{
    /// <summary>
    /// The number of the write; 0 for none. The owner writes <see cref="Reset"/>, <see cref="TruncateFrom"/>, <see cref="Entries"/> and
    /// <see cref="HardState"/>, in this order and after all earlier writes. Once they are on disk, it passes the number to
    /// <see cref="RaftMember.Persisted"/>, which releases the messages that depend on them.
    /// </summary>
    public long Write { get; internal set; }

    /// <summary>The log on disk is to be dropped as a whole; it begins anew after this position, which a snapshot on disk has.</summary>
    public LogPosition? Reset { get; internal set; }

    /// <summary>The entry at this index and all that follow are to be dropped.</summary>
    public long? TruncateFrom { get; internal set; }

    /// <summary>To be appended to the log, after truncation.</summary>
    public List<LogEntry> Entries { get; } = [];

    /// <summary>To be written when it is there.</summary>
    public HardState? HardState { get; internal set; }

    /// <summary>To be sent at once.</summary>
    public List<RaftMessage> Messages { get; } = [];

    /// <summary>Committed entries, each once and in order. They are applied now, unless the leader has executed them already.</summary>
    public List<LogEntry> Committed { get; } = [];

    /// <summary>Reads that are decided.</summary>
    public List<ReadOutcome> Reads { get; } = [];

    /// <summary>Parts of this member's snapshots that are to be handed to <see cref="RaftMember.SendSnapshotPart"/>.</summary>
    public List<SnapshotPartWanted> SnapshotPartsWanted { get; } = [];

    /// <summary>Parts of a snapshot that came, in order and without gaps.</summary>
    public List<SnapshotPartReceived> SnapshotPartsReceived { get; } = [];

    /// <summary>A member lacks entries that cannot be read any more, and no snapshot has them: a new one should be taken.</summary>
    public bool IsSnapshotWanted { get; internal set; }

    /// <summary>Whether role, term or known leader are others than before.</summary>
    public bool HasNewRole { get; internal set; }

    /// <summary>Whether <see cref="RaftMember.Members"/> are others than before.</summary>
    public bool HasNewMembers { get; internal set; }

    /// <summary>The outcome of a transfer that was asked for.</summary>
    public TransferEnd? Transfer { get; internal set; }

    /// <summary>Whether there is nothing to do.</summary>
    public bool IsEmpty =>
        Write == 0 && Messages.Count == 0 && Committed.Count == 0 && Reads.Count == 0 && SnapshotPartsWanted.Count == 0
        && SnapshotPartsReceived.Count == 0 && !IsSnapshotWanted && !HasNewRole && !HasNewMembers && Transfer is null;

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
        SnapshotPartsWanted.Clear();
        SnapshotPartsReceived.Clear();
        IsSnapshotWanted = false;
        HasNewRole = false;
        HasNewMembers = false;
        Transfer = null;
    }
}
