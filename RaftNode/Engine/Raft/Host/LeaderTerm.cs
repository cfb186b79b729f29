using RaftNode.Commands;
using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Host.Entries;
using RaftNode.Raft.Host.Leases;

namespace RaftNode.Raft.Host;

/// <summary>Holds the leader's state for one term. It packs the changes made by commands into log entries and proposes them.</summary>
internal sealed class LeaderTerm(RaftCore core, LogApplier execution, IRaftLogWriter log, LeaseStatistics statistics, RaftContext context)
{
    private readonly long _term = core.Term;
    private readonly EntryWriter _entries = new();
    private bool _needsAllFollowers;
    private long _inFlightBytes;
    private long _confirmedRead;
    private long _committedAtEnd;

    public ClientLeases Leases { get; } = new(core, context.Environment.CoreLimits.Leases, statistics);

    /// <summary>Gets a value indicating whether this node is still the leader in this term.</summary>
    public bool IsCurrent => core.Role == RaftRole.Leader && core.Term == _term;

    /// <summary>
    /// Gets a value indicating whether a leadership transfer is in progress. No entries can be proposed during a transfer.
    /// </summary>
    public bool IsTransferring => core.TransferTarget != 0;

    /// <summary>
    /// Gets a value indicating whether a write command can run now. Writes wait during a leadership transfer, and while too many bytes are
    /// pending because of a slow disk or a lost quorum.
    /// </summary>
    public bool CanWrite => !IsTransferring && Math.Max(log.PendingBytes, _inFlightBytes + _entries.Bytes) < context.Settings.InFlightBytes;

    /// <summary>
    /// Gets a value indicating whether the next chunk of a large request can be proposed. The check includes unpersisted bytes, because the
    /// leader's disk can be slower than those of its followers.
    /// </summary>
    public bool CanProposeChunk => !IsTransferring && Math.Max(_inFlightBytes, log.PendingBytes / 4) < context.Settings.ChunksInFlightBytes;

    public bool HasUnproposed => !_entries.IsEmpty;

    /// <summary>
    /// Gets or sets a value indicating whether a membership change was appended during this event loop iteration and hasn't been sent yet.
    /// </summary>
    public bool HasMembershipChange { get; set; }

    /// <summary>
    /// Gets the index of the last entry that may have changed the data. Replies don't need to wait for later entries, such as chunks.
    /// </summary>
    public long ChangedIndex { get; private set; } = execution.Position.Index;

    /// <summary>
    /// Gets the commit index, confirmed read and completed invalidation reached in this term. Entries that another leader has overwritten
    /// aren't counted.
    /// </summary>
    public CommitBarrier Reached => new(IsCurrent ? core.Commit : _committedAtEnd, _confirmedRead, Leases.Settled);

    /// <summary>Buffers the changes made by a command. The changes are proposed at the end of the event loop iteration.</summary>
    public void Add(Effects effects, long now)
    {
        _entries.Add(effects, now);
        _needsAllFollowers |= effects.IsUrgent;
    }

    /// <summary>Proposes the buffered changes.</summary>
    /// <returns>True if the log has a new entry. Committing that entry also proves that this node is still the leader.</returns>
    public bool TryProposeChanges()
    {
        var isMembershipChange = HasMembershipChange;
        HasMembershipChange = false;
        if (_entries.IsEmpty || IsTransferring)
        {
            return isMembershipChange;
        }

        foreach (var payload in _entries.Seal(context.Data.Now))
        {
            Propose(payload);
        }

        _entries.Clear();
        ChangedIndex = execution.Position.Index;
        if (_needsAllFollowers)
        {
            _needsAllFollowers = false;
            core.ExpediteReplication();
        }

        return true;
    }

    public void Propose(ReadOnlyMemory<byte> payload)
    {
        var proposal = core.Propose(payload);
        Invariant.Assert(proposal.IsAccepted, "the core accepts the changes that the leader has already executed");
        execution.RecordProposed(proposal.Position, payload);
        _inFlightBytes += payload.Length;
    }

    public MembershipError ChangeMembers(MembershipChange change)
    {
        TryProposeChanges();
        var error = core.ChangeMembers(change, out _);
        HasMembershipChange = error == MembershipError.None;
        execution.Step();
        ChangedIndex = execution.Position.Index;
        return error;
    }

    /// <summary>Updates the number of in-flight bytes and the last confirmed read from the output of the Raft core.</summary>
    public void Observe(RaftEffects effects)
    {
        foreach (var entry in effects.Committed)
        {
            _inFlightBytes = Math.Max(0, _inFlightBytes - entry.Payload.Length);
        }

        foreach (var read in effects.Reads)
        {
            if (read.IsConfirmed && IsCurrent)
            {
                _confirmedRead = Math.Max(_confirmedRead, read.Token);
            }
        }
    }

    /// <summary>Freezes <see cref="Reached"/> at its final value after this node has lost leadership.</summary>
    public void End()
    {
        var index = Math.Min(core.Commit, execution.Position.Index);
        _committedAtEnd = core.Has(new LogPosition(_term, index)) ? index : 0;

        // The pub/sub messages of the committed entries are about to be sent. Mark those entries as applied so that reloading the data
        // doesn't publish the messages again.
        core.ReportApplied(Math.Max(core.Applied, _committedAtEnd));
    }
}
