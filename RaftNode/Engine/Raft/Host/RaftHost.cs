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
/// Drives the Raft core for a running node. On each event loop iteration, it passes messages, completed writes and the current time to the
/// core, and then performs the resulting effects.
/// </summary>
internal sealed class RaftHost : IDisposable
{
    public const string DivergedMessage = "this node was restored from a copy made before the other nodes joined, and its data has "
        + "diverged. Remove it with RAFT.NODE REMOVE, delete its raft.folder and join it again";

    private const string RepairMessage =
        "its disk was damaged or restored from an older copy. It won't vote until a leader resends them";

    private readonly RaftContext _context;
    private readonly BackgroundWork _snapshotFiles;
    private long _persisted;
    private int _removedCount;
    private bool _wasRepairing;

    public RaftHost(RaftCore core, IRaftLogWriter log, IPeers peers, PeerInbox inbox, SnapshotStore store, RaftContext context)
    {
        (Core, Log, Peers, Inbox, _context) = (core, log, peers, inbox, context);
        Execution = new LogApplier(core, context.Data, store, context.Time);
        _snapshotFiles = new BackgroundWork(context.Environment);
        Snapshots = new SnapshotManager(core, Execution, log, store, _snapshotFiles, context);
        UpdatePeers();
    }

    public RaftCore Core { get; }

    public IRaftLogWriter Log { get; }

    public IPeers Peers { get; }

    public PeerInbox Inbox { get; }

    public LogApplier Execution { get; }

    public SnapshotManager Snapshots { get; }

    /// <summary>
    /// Gets the leader state for the current term, or null unless this node is the leader and has applied its entire log.
    /// </summary>
    public LeaderTerm? Leadership { get; private set; }

    /// <summary>
    /// Gets the results of the <see cref="BeginRead"/> calls that completed while this node wasn't serving as the leader.
    /// </summary>
    public Queue<ReadOutcome> ReadOutcomes { get; } = new();

    public LeaseStatistics LeaseStatistics { get; } = new();

    public long ReadRounds { get; private set; }

    public long ElectionsWon { get; private set; }

    /// <summary>Gets a value indicating whether work is pending, so the next event loop iteration should start immediately.</summary>
    public bool HasMore { get; private set; }

    public TimeSpan Now => _context.Now;

    public TimeSpan NextDeadline => Min(Min(Core.NextDeadline, Peers.NextDeadline), Leadership?.Leases.Deadline);

    /// <summary>Gets an upper bound on how stale a follower's data is, or null if the bound is unknown.</summary>
    public TimeSpan? DataAge => Execution.IsCommitted && Execution.Position.Index == Core.Commit ? Now - Core.CaughtUpAt : null;

    /// <summary>
    /// Gets a value indicating whether the removal of this node has been committed. Being absent from the membership isn't enough, because
    /// a new node replays older memberships first.
    /// </summary>
    public bool IsRemoved => Core is { Role: not RaftRole.Leader, AreMembersCommitted: true, Members.VoterCount: > 0, Commit: > 0 }
        && Core.Members.Retired.Contains(Core.Id);

    /// <summary>
    /// Gets a value indicating whether the local log write can be deferred to the end of the iteration, because followers write the same
    /// entries in parallel.
    /// </summary>
    private bool DefersWrites => Core.Role == RaftRole.Leader && Core.Members.VoterCount > 1;

    /// <summary>
    /// Starts a linearizable read. A leader confirms that it is still the leader, and a follower asks the leader for the commit index.
    /// </summary>
    /// <returns>The number that identifies the read.</returns>
    public long BeginRead(bool mayUseLease)
    {
        // Read the clock after reading the data, because the lease may have expired since the iteration started.
        Core.Read(++ReadRounds, mayUseLease || !_context.Settings.HasQuorumReads, Now);
        return ReadRounds;
    }

    /// <summary>Performs the Raft work of one event loop iteration.</summary>
    /// <exception cref="IOException">The data can't be loaded or the log can't be read. The server must shut down.</exception>
    /// <exception cref="EntryException">An entry can't be applied. The server must shut down.</exception>
    public void Step()
    {
        var now = Now;
        Leadership?.HasMembershipChange = false;
        Leadership?.Leases.Settle(now);
        Core.LimitCache(_context.Settings.LogCacheBytes);
        Inbox.Deliver(Core, now);
        ReportRepair();
        TryReportPersisted();
        Core.Tick(now);
        ProcessEffects();
        if (Core.Role == RaftRole.Follower)
        {
            // Write the log before applying entries. The leader waits for followers to persist entries, not to apply them.
            Flush(now);
        }

        if (Leadership is { IsCurrent: false } ended)
        {
            EndLeadership(ended);
        }
        else
        {
            Execute();
            StepSnapshots(now);
            HasMore |= Execution.IsLoading;
            ProcessEffects();
            BeginLeadership();
        }

        Peers.Advance(now);
        Flush(now);
    }

    /// <summary>Sends the messages and writes the log entries produced since the last call to <see cref="Step"/>.</summary>
    public void Flush(TimeSpan now)
    {
        do
        {
            ProcessEffects();

            // Send messages first, so that the other nodes write to their disks in parallel with this node.
            Peers.Flush(now);
            if (DefersWrites)
            {
                break;
            }

            Log.Flush(FlushMode.Caller);
        }
        while (TryReportPersisted());

        Execution.ReportApplied();
    }

    /// <summary>Performs the leader's deferred log write, after entries have been sent to followers and replies to clients.</summary>
    /// <returns>True if the commit index advanced.</returns>
    public bool FlushDeferred()
    {
        if (!DefersWrites)
        {
            return false;
        }

        var committed = Core.Commit;
        Log.Flush(FlushMode.Clients);
        if (TryReportPersisted())
        {
            ProcessEffects();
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

    private static TimeSpan Min(TimeSpan one, TimeSpan? other) => other < one ? other.Value : one;

    /// <summary>
    /// Passes the current membership to the transport. Only committed removals are included, because uncommitted ones can be rolled back.
    /// </summary>
    /// <remarks>
    /// The membership is considered up to date only if it includes the leader and has more than one voter. A single voter may have been
    /// restored from an outdated disk, and no other voter would detect that.
    /// </remarks>
    private void UpdatePeers()
    {
        _removedCount = Core.Removed.Length;
        var areLatest = Core.Members.Contains(Core.Leader) && Core.Members.VoterCount > 1;
        Peers.SetMembers(MemberSet.Create(Core.Members.Members, Core.Removed), areLatest);
    }

    private void ReportRepair()
    {
        if (Core.IsRepairing && !_wasRepairing)
        {
            _context.Logger.EntriesMissing(Core.HasDiverged ? DivergedMessage : RepairMessage);
        }

        _wasRepairing = Core.IsRepairing;
    }

    private bool TryReportPersisted()
    {
        if (Log.Durable is var durable && durable <= _persisted)
        {
            return false;
        }

        _persisted = durable;
        Core.ReportPersisted(durable);
        return true;
    }

    private void ProcessEffects()
    {
        for (var effects = Core.TakeEffects(); !effects.IsEmpty; effects = Core.TakeEffects())
        {
            ProcessEffects(effects);
        }
    }

    private void ProcessEffects(RaftEffects effects)
    {
        if (effects.Write != 0)
        {
            Log.Post(LogWrite.FromEffects(effects));
        }

        // The transport must know about a new node before the first message is sent to that node.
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

        if (Leadership is { } leadership)
        {
            leadership.Observe(effects);
        }
        else if (effects.Reads.Count > 0)
        {
            effects.Reads.ForEach(ReadOutcomes.Enqueue);
        }

        Snapshots.ProcessEffects(effects);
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
        if (Execution is { IsLoading: false, LoadError: null } && !Core.Has(Execution.Position))
        {
            Rebuild();
        }

        HasMore = Execution.Step();
        Execution.ReportApplied();
        if (Execution.LoadError is { } error)
        {
            Snapshots.LoadFailed(error);
        }
    }

    private void Rebuild()
    {
        _context.Logger.DataRebuilt(Execution.Position.ToString());
        Snapshots.Cancel();
        Execution.Rebuild();
    }

    private void StepSnapshots(TimeSpan now)
    {
        _snapshotFiles.Complete();
        if (Leadership is { } leadership && Snapshots.IsDue(now))
        {
            // Propose pending changes first, because a snapshot must not contain changes that aren't in the log.
            leadership.TryProposeChanges();
            if (leadership.HasUnproposed)
            {
                return;
            }

            if (Snapshots.NeedsNewEntry && leadership.CanWrite)
            {
                leadership.Propose(EntryWriter.CreateNoOp(_context.Data.Now));
            }
        }

        Snapshots.Step(now);
    }

    private void BeginLeadership()
    {
        if (Leadership is null && Core.Role == RaftRole.Leader && Execution.IsComplete)
        {
            Leadership = new LeaderTerm(Core, Execution, Log, LeaseStatistics, _context);
            ElectionsWon++;
        }
    }

    private void EndLeadership(LeaderTerm ended)
    {
        Leadership = null;
        ended.End();
        if (ended.HasUnproposed)
        {
            Rebuild();
        }

        // Defer applying entries to the next iteration. In this iteration, the server would still treat their changes as client writes.
        HasMore = true;
    }
}
