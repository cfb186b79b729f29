using RaftNode.Commands;
using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Host.Entries;
using RaftNode.Raft.Host.Leases;

namespace RaftNode.Raft.Host;

/// <summary>One term in which this member serves as the leader. It turns the changes of commands into entries and proposes them.</summary>
internal sealed class LeaderTerm(RaftMember core, Execution execution, IGroupLog log, LeaseStatistics statistics, GroupContext context)
{
    private readonly long _term = core.Term;
    private readonly EntryWriter _entries = new();
    private bool _isAwaitedEverywhere;
    private long _inFlightBytes;
    private long _confirmedRead;
    private long _committedAtEnd;

    public ClientLeases Leases { get; } = new(core, context.Environment.CoreLimits.Leases, statistics);

    /// <summary>Whether the core still leads in this term.</summary>
    public bool IsCurrent => core.Role == RaftRole.Leader && core.Term == _term;

    /// <summary>Whether the core is handing over. Its log takes no entries meanwhile.</summary>
    public bool IsTransferring => core.TransferTarget != 0;

    /// <summary>Whether a write may run now. Writes wait while a slow disk or a lost quorum keeps too many bytes in memory.</summary>
    public bool MayWrite => !IsTransferring && Math.Max(log.PendingBytes, _inFlightBytes + _entries.Bytes) < context.Settings.InFlightBytes;

    /// <summary>Whether the next chunk of a long request fits. This member's disk may be slower than those of a majority.</summary>
    public bool MayProposeChunk => !IsTransferring && Math.Max(_inFlightBytes, log.PendingBytes / 4) < context.Settings.ChunksInFlightBytes;

    public bool HasUnproposed => !_entries.IsEmpty;

    /// <summary>Whether this round has put a change of members into the log, which has not been sent yet.</summary>
    public bool HasMemberChange { get; set; }

    /// <summary>The last entry that may have changed data. Replies need not wait for later ones, such as chunks.</summary>
    public long ChangedIndex { get; private set; } = execution.Position.Index;

    /// <summary>The progress of the group's agreement in this term. Entries that another leader has replaced do not count.</summary>
    public Agreement Reached => new(IsCurrent ? core.Commit : _committedAtEnd, _confirmedRead, Leases.Settled);

    /// <summary>Takes the changes of a command, which are proposed at the end of the round.</summary>
    public void Add(Effects effects, long now)
    {
        _entries.Add(effects, now);
        _isAwaitedEverywhere |= effects.AreAwaited;
    }

    /// <summary>Proposes the changes that have gathered.</summary>
    /// <returns>Whether the log has a new entry, whose commit proves that this member still leads.</returns>
    public bool TryProposeChanges()
    {
        var isMemberChange = HasMemberChange;
        HasMemberChange = false;
        if (_entries.IsEmpty || IsTransferring)
        {
            return isMemberChange;
        }

        foreach (var payload in _entries.Seal(context.Data.Now))
        {
            Propose(payload);
        }

        _entries.Clear();
        ChangedIndex = execution.Position.Index;
        if (_isAwaitedEverywhere)
        {
            _isAwaitedEverywhere = false;
            core.HastenAll();
        }

        return true;
    }

    public void Propose(ReadOnlyMemory<byte> payload)
    {
        var proposal = core.Propose(payload);
        Invariant.Holds(proposal.IsAccepted, "a leader can propose what it has executed");
        execution.NoteProposed(proposal.Position, payload);
        _inFlightBytes += payload.Length;
    }

    public ChangeRefusal ChangeMembers(MembersChange change)
    {
        TryProposeChanges();
        var refusal = core.ChangeMembers(change, out _);
        HasMemberChange = refusal == ChangeRefusal.None;
        execution.Step();
        ChangedIndex = execution.Position.Index;
        return refusal;
    }

    /// <summary>Counts the entries that the core has committed and the reads that it has confirmed.</summary>
    public void Note(RaftEffects effects)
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

    /// <summary>Fixes <see cref="Reached"/> once the term is over.</summary>
    public void End()
    {
        var index = Math.Min(core.Commit, execution.Position.Index);
        _committedAtEnd = core.Has(new LogPosition(_term, index)) ? index : 0;

        // Subscribers get the messages of these entries now, and must not get them again when the data is rebuilt.
        core.NoteApplied(Math.Max(core.Applied, _committedAtEnd));
    }
}
