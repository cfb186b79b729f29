using RaftNode.Raft.Core.Messages;

namespace RaftNode.Raft.Core.Roles;

/// <summary>Sends heartbeat rounds and processes the replies, which confirm reads and extend the leader lease.</summary>
internal sealed class Heartbeats(RaftState state, List<Progress> others, Majority majority)
{
    private readonly HeartbeatRounds _rounds = new();

    private TimeSpan _nextPeriodic;
    private long _lastToAll;

    /// <summary>
    /// Gets the time when the next heartbeat to all nodes is due. The heartbeat is due early if a round sent only to the fastest voters
    /// hasn't been acknowledged in time.
    /// </summary>
    public TimeSpan Deadline => FallbackDeadline < _nextPeriodic ? FallbackDeadline.Value : _nextPeriodic;

    public LeaderReads Reads { get; } = new(state);

    /// <summary>Gets the number of the next heartbeat round.</summary>
    public long NextRound => _rounds.Last + 1;

    /// <summary>
    /// Gets a value indicating whether a quorum acknowledged a heartbeat within the lease duration. If so, no other leader can have been
    /// elected except through a leadership transfer.
    /// </summary>
    public bool IsLeaseValid => LeaseRemaining > TimeSpan.Zero;

    /// <summary>Gets the remaining time of the leader lease. The value is zero or negative if there is no valid lease.</summary>
    public TimeSpan LeaseRemaining => (_rounds.ConfirmedSentAt + state.Settings.LeaseDuration - state.Now) ?? TimeSpan.Zero;

    /// <summary>Sends a periodic heartbeat to all nodes and schedules the next one.</summary>
    public void SendPeriodic()
    {
        _nextPeriodic = state.Now + state.Settings.HeartbeatInterval;
        Broadcast();
    }

    /// <summary>
    /// Sends a heartbeat with the commit index to all nodes. The periodic heartbeat isn't postponed, because it also detects lost entries.
    /// </summary>
    public void Broadcast()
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
    /// Gets the time at which to fall back to a heartbeat to all nodes, because a round sent only to the fastest voters is still
    /// unconfirmed. The value is null if there is no such round, or if a round sent to all nodes is also unconfirmed.
    /// </summary>
    private TimeSpan? FallbackDeadline =>
        _rounds.Confirmed >= _lastToAll && _rounds.Confirmed < _rounds.Last
            ? _rounds.SentAt(_rounds.Confirmed + 1) + state.Settings.SpareVoterDelay
            : null;

    public void RecordReply(Progress progress, long round)
    {
        progress.RecordHeartbeatReply(round, state.Now - _rounds.SentAt(round), state.Now);
        Confirm();
    }

    private void Begin(bool isForAll)
    {
        var round = _rounds.Begin(state.Now);
        foreach (var progress in others)
        {
            if (isForAll || (progress.IsVoter && (progress.IsPreferred || progress.IsAwaited)))
            {
                progress.RecordHeartbeatSent(round, state.Now);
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
