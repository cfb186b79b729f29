namespace RaftNode.Raft.Core.Roles;

/// <summary>
/// Chooses the voters that get entries at once: the fastest ones that make a majority with the leader. No commit waits for the others. They
/// get a batch a moment later, since a large message costs their disks and processors no more than a small one.
/// </summary>
internal sealed class FirstVoters(MemberState state, List<Progress> others)
{
    /// <summary>The factor by which a voter has to be faster to come first, so that equal voters do not keep swapping.</summary>
    private const int Advantage = 2;

    private readonly AnswerTime _ownDisk = new();

    /// <summary>The time that the leader's own disk takes, or has not answered for.</summary>
    public TimeSpan OwnDiskTime => _ownDisk.At(state.Now);

    /// <summary>Chooses the first voters by their current answer times.</summary>
    /// <param name="isEachNeeded">Whether a client waits for every member.</param>
    public void Choose(bool isEachNeeded)
    {
        var needed = state.Members.VoterCount / 2;
        var candidates = 0;
        foreach (var other in others)
        {
            var isCandidate = other is { IsVoter: true, Mode: ProgressMode.Replicate };
            candidates += isCandidate ? 1 : 0;
            other.Rank = isCandidate ? other.AnswerTimeAt(state.Now) / (other.IsFirst ? Advantage : 1) : TimeSpan.MaxValue;
        }

        isEachNeeded |= IsOwnDiskSlow() || candidates < needed || !state.Members.IsVoter(state.Id);
        foreach (var other in others)
        {
            other.IsFirst = isEachNeeded || (other.Rank < TimeSpan.MaxValue && CountBefore(other) < needed);
        }
    }

    private int CountBefore(Progress progress)
    {
        var count = 0;
        foreach (var other in others)
        {
            count += other.Rank < progress.Rank || (other.Rank == progress.Rank && other.Id < progress.Id) ? 1 : 0;
        }

        return count;
    }

    /// <summary>Whether the leader's disk takes longer than the spare voters' delay. A majority must then do without it.</summary>
    private bool IsOwnDiskSlow()
    {
        var persisted = state.Outbox.PersistedIndex;
        _ownDisk.Answered(persisted, state.Now);
        if (state.Log.Last.Index > persisted)
        {
            _ownDisk.Asked(state.Log.Last.Index, state.Now);
        }

        return OwnDiskTime >= state.Settings.SpareVoterDelay;
    }
}
