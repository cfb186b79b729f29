using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Host.Entries;
using RaftNode.Raft.Host.Leases;
using RaftNode.Raft.Host.Snapshots;
using RaftNode.Raft.Transport;
using RaftNode.Raft.Wal;
using RaftNode.Raft.Wal.Snapshots;
using RaftNode.Telemetry.Logging;

namespace RaftNode.Raft.Host;

/// <summary>
/// A running member, which owns the Raft core. Each round it feeds the core messages, finished writes and the time, and carries out the
/// effects.
/// </summary>
internal sealed class GroupNode : IDisposable
{
    public const string DivergedProblem = "this node was restored from a copy made before the other nodes joined, and its data has "
        + "diverged. Remove it with RAFT.NODE REMOVE, delete its raft.folder and join it again";

    private const string RepairProblem =
        "its disk was damaged or restored from an older copy. It won't vote until a leader has resent them";

    private readonly GroupContext _context;
    private readonly BackgroundWork _snapshotFiles;
    private long _persisted;
    private int _removedCount;
    private bool _wasRepairing;

    public GroupNode(RaftMember core, IGroupLog log, IPeers peers, PeerInbox inbox, SnapshotStore store, GroupContext context)
    {
        (Core, Log, Peers, Inbox, _context) = (core, log, peers, inbox, context);
        Execution = new Execution(core, context.Data, store, context.Time);
        _snapshotFiles = new BackgroundWork(context.Environment);
        Snapshots = new MemberSnapshots(core, Execution, log, store, _snapshotFiles, context);
        UpdatePeers();
    }

    public RaftMember Core { get; }

    public IGroupLog Log { get; }

    public IPeers Peers { get; }

    public PeerInbox Inbox { get; }

    public Execution Execution { get; }

    public MemberSnapshots Snapshots { get; }

    /// <summary>The term in which this member serves; null unless it leads and has executed its whole log.</summary>
    public LeaderTerm? Lead { get; private set; }

    /// <summary>The outcomes of <see cref="BeginRead"/> while this member does not serve.</summary>
    public Queue<ReadOutcome> ReadOutcomes { get; } = new();

    public LeaseStatistics LeaseStatistics { get; } = new();

    public long ReadRounds { get; private set; }

    public long ElectionsWon { get; private set; }

    /// <summary>Whether the next round should begin at once.</summary>
    public bool HasMore { get; private set; }

    public TimeSpan Now => _context.Now;

    public TimeSpan NextDeadline => Earlier(Earlier(Core.NextDeadline, Peers.NextDeadline), Lead?.Leases.Deadline);

    /// <summary>The greatest age that a follower's data can have; null if it is unknown.</summary>
    public TimeSpan? DataAge => Execution.IsAgreed && Execution.Position.Index == Core.Commit ? Now - Core.CaughtUpAt : null;

    /// <summary>Whether this member's removal is committed. Absence proves nothing: a newcomer reads older member sets first.</summary>
    public bool IsRemoved => Core is { Role: not RaftRole.Leader, AreMembersCommitted: true, Members.VoterCount: > 0, Commit: > 0 }
        && Core.Members.Retired.Contains(Core.Id);

    /// <summary>Whether followers write at the same time, so that this member's disk can come last.</summary>
    private bool WritesLast => Core.Role == RaftRole.Leader && Core.Members.VoterCount > 1;

    /// <summary>Begins a check that this member still leads. On a follower it asks the leader for the commit index.</summary>
    /// <returns>The number of the check.</returns>
    public long BeginRead(bool mayUseLease)
    {
        // The clock is read after the data: the lease may have ended since the round began.
        Core.Read(++ReadRounds, mayUseLease || !_context.Settings.HasQuorumReads, Now);
        return ReadRounds;
    }

    /// <summary>Does the work of a round.</summary>
    /// <exception cref="IOException">The data cannot be loaded or executed: the server has to end.</exception>
    /// <exception cref="EntryException">An entry cannot be executed: the server has to end.</exception>
    public void Step()
    {
        var now = Now;
        Lead?.HasMemberChange = false;
        Lead?.Leases.Settle(now);
        Core.LimitCache(_context.Settings.LogCacheBytes);
        Inbox.Deliver(Core, now);
        ReportRepair();
        TryTakeDurable();
        Core.Tick(now);
        CarryOut();
        if (Core.Role == RaftRole.Follower)
        {
            // The leader waits for this disk and not for this data, so writing goes before executing.
            Flush(now);
        }

        if (Lead is { IsCurrent: false } ended)
        {
            EndLead(ended);
        }
        else
        {
            Execute();
            StepSnapshots(now);
            HasMore |= Execution.IsLoading;
            CarryOut();
            BeginLead();
        }

        Peers.Advance(now);
        Flush(now);
    }

    /// <summary>Sends and writes all that was proposed or asked since <see cref="Step"/>.</summary>
    public void Flush(TimeSpan now)
    {
        do
        {
            CarryOut();

            // Messages go first: the other members write while this one waits for its disk.
            Peers.Flush(now);
            if (WritesLast)
            {
                break;
            }

            Log.Flush(DiskNeed.Caller);
        }
        while (TryTakeDurable());

        Execution.NoteApplied();
    }

    /// <summary>Writes a leader's log, after followers have their entries and clients their replies.</summary>
    /// <returns>Whether that has committed more entries.</returns>
    public bool WriteLast()
    {
        if (!WritesLast)
        {
            return false;
        }

        var committed = Core.Commit;
        Log.Flush(DiskNeed.Clients);
        if (TryTakeDurable())
        {
            CarryOut();
            Peers.Flush(Now);
        }

        return Core.Commit > committed;
    }

    public void Dispose()
    {
        Snapshots.Dispose();
        Execution.Dispose();
        Log.Dispose();
        Peers.Dispose();
    }

    private static TimeSpan Earlier(TimeSpan one, TimeSpan? other) => other < one ? other.Value : one;

    /// <summary>
    /// Gives the transport the members. Only committed removals count, since others can be undone. The list may lack members unless it
    /// has the leader. A sole voter's list may come from an outdated disk, which no other voter would notice.
    /// </summary>
    private void UpdatePeers()
    {
        _removedCount = Core.Removed.Length;
        var areLatest = Core.Members.Contains(Core.Leader) && Core.Members.VoterCount > 1;
        Peers.SetMembers(MemberSet.Of(Core.Members.Members, Core.Removed), areLatest);
    }

    private void ReportRepair()
    {
        if (Core.IsRepairing && !_wasRepairing)
        {
            _context.Logger.EntriesMissing(Core.HasDiverged ? DivergedProblem : RepairProblem);
        }

        _wasRepairing = Core.IsRepairing;
    }

    private bool TryTakeDurable()
    {
        if (Log.Durable is var durable && durable <= _persisted)
        {
            return false;
        }

        _persisted = durable;
        Core.Persisted(durable);
        return true;
    }

    private void CarryOut()
    {
        for (var effects = Core.TakeEffects(); !effects.IsEmpty; effects = Core.TakeEffects())
        {
            CarryOut(effects);
        }
    }

    private void CarryOut(RaftEffects effects)
    {
        if (effects.Write != 0)
        {
            Log.Post(LogWrite.Of(effects));
        }

        // The transport has to know a new member before the first message to it.
        if (effects.HasNewRole || effects.HasNewMembers || Core.Removed.Length != _removedCount)
        {
            UpdatePeers();
        }

        foreach (var message in effects.Messages)
        {
            if (!Inbox.CutOff.Contains(message.To))
            {
                Peers.Send(message);
            }
        }

        if (Lead is { } lead)
        {
            lead.Note(effects);
        }
        else if (effects.Reads.Count > 0)
        {
            effects.Reads.ForEach(ReadOutcomes.Enqueue);
        }

        Snapshots.CarryOut(effects);
        if (effects.HasNewRole)
        {
            _context.Logger.RoleChanged(Core.Term, Core.Role.ToString(), Core.Leader);
        }

        if (effects.HasNewMembers)
        {
            _context.Logger.MembersChanged(Core.Members.ToString());
        }
    }

    private void Execute()
    {
        if (Execution is { IsLoading: false, LoadProblem: null } && !Core.Has(Execution.Position))
        {
            Rebuild();
        }

        HasMore = Execution.Step();
        Execution.NoteApplied();
        if (Execution.LoadProblem is { } problem)
        {
            Snapshots.LoadFailed(problem);
        }
    }

    private void Rebuild()
    {
        _context.Logger.DataRebuilt(Execution.Position.ToString());
        Snapshots.GiveUp();
        Execution.Rebuild();
    }

    private void StepSnapshots(TimeSpan now)
    {
        _snapshotFiles.Complete();
        if (Lead is { } lead && Snapshots.IsDue(now))
        {
            // A snapshot must hold no change that the log lacks.
            lead.TryProposeChanges();
            if (lead.HasUnproposed)
            {
                return;
            }

            if (Snapshots.NeedsNewEntry && lead.MayWrite)
            {
                lead.Propose(EntryWriter.Empty(_context.Data.Now));
            }
        }

        Snapshots.Step(now);
    }

    private void BeginLead()
    {
        if (Lead is null && Core.Role == RaftRole.Leader && Execution.IsComplete)
        {
            Lead = new LeaderTerm(Core, Execution, Log, LeaseStatistics, _context);
            ElectionsWon++;
        }
    }

    private void EndLead(LeaderTerm ended)
    {
        Lead = null;
        ended.End();
        if (ended.HasUnproposed)
        {
            Rebuild();
        }

        // Entries wait for the next round: the server would still take their changes for those of its clients.
        HasMore = true;
    }
}
