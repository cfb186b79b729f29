using RaftNode.Raft.Core.Messages;

namespace RaftNode.Raft.Core.Roles;

/// <summary>Rounds of heartbeats, whose replies confirm reads and extend the lease.</summary>
internal sealed class Heartbeats(MemberState state, List<Progress> others, Majority majority)
{
    private readonly Rounds _rounds = new();

    private TimeSpan _timed;
    private long _lastToAll;

    /// <summary>The time at which all are to be asked next: by the clock, or sooner where the first voters are silent.</summary>
    public TimeSpan Deadline => SilenceEnds < _timed ? SilenceEnds.Value : _timed;

    public LeaderReads Reads { get; } = new(state);

    /// <summary>The first round that begins after now.</summary>
    public long NextRound => _rounds.Last + 1;

    /// <summary>Whether a majority still refuses to vote, so that no other leader can have been elected except by a transfer.</summary>
    public bool IsFresh => FreshFor > TimeSpan.Zero;

    /// <summary>The time for which <see cref="IsFresh"/> still holds; not positive if it does not.</summary>
    public TimeSpan FreshFor => (_rounds.ConfirmedSentAt + state.Settings.LeaseDuration - state.Now) ?? TimeSpan.Zero;

    /// <summary>Begins the round that the clock asks for.</summary>
    public void BeginTimed()
    {
        _timed = state.Now + state.Settings.HeartbeatInterval;
        TellAll();
    }

    /// <summary>Sends the commit index to all members. The next timed round is not postponed, since it checks for lost entries.</summary>
    public void TellAll()
    {
        _lastToAll = NextRound;
        Begin(isForAll: true);
    }

    /// <summary>Begins a round for waiting reads. At the limit of open rounds, the reads wait for one of them to end.</summary>
    public void BeginForReads()
    {
        if (Reads.LatestRound > _rounds.Last && _rounds.Last - _rounds.Confirmed < state.Settings.MaxReadRounds)
        {
            Begin(isForAll: false);
        }
    }

    /// <summary>
    /// The time at which the first voters have been silent for too long, if the open rounds went only to them; null when no such round is
    /// open.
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
