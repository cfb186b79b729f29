using RaftNode.Raft.Core.Messages;

namespace RaftNode.Raft.Core.Roles;

/// <summary>Sends heartbeat rounds and processes the replies, which confirm reads and extend the leader lease.</summary>
internal sealed class Heartbeats(MemberState state, List<Progress> others, Majority majority)
{
    private readonly Rounds _rounds = new();

    private TimeSpan _timed;
    private long _lastToAll;

    /// <summary>
    /// Gets the time when the next heartbeat to all nodes is due. The heartbeat is due early if a round sent only to the fastest voters
    /// hasn't been acknowledged in time.
    /// </summary>
    public TimeSpan Deadline => SilenceEnds < _timed ? SilenceEnds.Value : _timed;

    public LeaderReads Reads { get; } = new(state);

    /// <summary>Gets the number of the next heartbeat round.</summary>
    public long NextRound => _rounds.Last + 1;

    /// <summary>
    /// Gets a value indicating whether a quorum acknowledged a heartbeat within the lease duration. If so, no other leader can have been
    /// elected except through a leadership transfer.
    /// </summary>
    public bool IsFresh => FreshFor > TimeSpan.Zero;

    /// <summary>Gets the remaining time of the leader lease. The value is zero or negative if there is no valid lease.</summary>
    public TimeSpan FreshFor => (_rounds.ConfirmedSentAt + state.Settings.LeaseDuration - state.Now) ?? TimeSpan.Zero;

    /// <summary>Sends a periodic heartbeat to all nodes and schedules the next one.</summary>
    public void BeginTimed()
    {
        _timed = state.Now + state.Settings.HeartbeatInterval;
        TellAll();
    }

    /// <summary>
    /// Sends a heartbeat with the commit index to all nodes. The periodic heartbeat isn't postponed, because it also detects lost entries.
    /// </summary>
    public void TellAll()
    {
        _lastToAll = NextRound;
        Begin(isForAll: true);
    }

    /// <summary>Starts a heartbeat round to confirm pending reads, unless the maximum number of rounds is already in flight.</summary>
    public void BeginForReads()
    {
        if (Reads.LatestRound > _rounds.Last && _rounds.Last - _rounds.Confirmed < state.Settings.MaxReadRounds)
        {
            Begin(isForAll: false);
        }
    }

    /// <summary>
    /// Gets the time at which a heartbeat round that was sent only to the fastest voters times out, or null if no such round is the oldest
    /// in flight.
    /// </summary>
    private TimeSpan? SilenceEnds =>
        _rounds.Confirmed >= _lastToAll && _rounds.Confirmed < _rounds.Last
            ? _rounds.SentAt(_rounds.Confirmed + 1) + state.Settings.SpareVoterDelay
            : null;

    public void Answered(Progress progress, long round)
    {
        progress.Answered(round, state.Now - _rounds.SentAt(round), state.Now);
        Confirm();
    }

    private void Begin(bool isForAll)
    {
        var round = _rounds.Begin(state.Now);
        foreach (var progress in others)
        {
            if (isForAll || (progress.IsVoter && (progress.IsFirst || progress.IsWaitedFor)))
            {
                progress.Asked(round, state.Now);
                state.Outbox.Send(new HeartbeatRequest(state.Id, progress.Id, state.Term, Math.Min(progress.Match, state.Commit), round)
                {
                    LeaderCommit = state.Commit,
                });
            }
        }

        Confirm();
    }

    private void Confirm()
    {
        if (_rounds.Confirm(majority.Round(_rounds.Last)))
        {
            Reads.Confirm(_rounds.Confirmed);
        }
    }
}
