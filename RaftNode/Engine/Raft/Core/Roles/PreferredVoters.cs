namespace RaftNode.Raft.Core.Roles;

/// <summary>
/// Selects the preferred voters, which are the fastest followers that form a quorum with the leader. They receive new entries immediately.
/// </summary>
/// <remarks>
/// The remaining (spare) voters aren't needed for commits, so they receive entries in batches after a short delay. Batching reduces their
/// disk and CPU load.
/// </remarks>
internal sealed class PreferredVoters(RaftState state, List<Progress> others)
{
    /// <summary>
    /// The factor by which a voter must be faster than a preferred voter to replace it. This prevents the selection from flapping between
    /// voters with similar latency.
    /// </summary>
    private const int HysteresisFactor = 2;

    private readonly LatencyTracker _localDisk = new();

    /// <summary>Gets the average write latency of the leader's disk or the age of its outstanding write, whichever is greater.</summary>
    public TimeSpan LocalDiskLatency => _localDisk.GetLatency(state.Now);

    /// <summary>Selects the voters that receive entries immediately, based on their current latency.</summary>
    /// <param name="selectAll">True to select all nodes regardless of latency.</param>
    public void Choose(bool selectAll)
    {
        var needed = state.Members.VoterCount / 2;
        var candidates = 0;
        foreach (var other in others)
        {
            var isCandidate = other is { IsVoter: true, Mode: ProgressMode.Replicate };
            candidates += isCandidate ? 1 : 0;
            other.Rank = isCandidate ? other.GetLatency(state.Now) / (other.IsPreferred ? HysteresisFactor : 1) : TimeSpan.MaxValue;
        }

        selectAll |= IsLocalDiskSlow() || candidates < needed || !state.Members.IsVoter(state.Id);
        foreach (var other in others)
        {
            other.IsPreferred = selectAll || (other.Rank < TimeSpan.MaxValue && CountBefore(other) < needed);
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

    /// <summary>
    /// Determines whether the leader's disk latency has reached the batching delay for spare voters. If so, the followers need to form a
    /// quorum without the leader.
    /// </summary>
    private bool IsLocalDiskSlow()
    {
        var persisted = state.Outbox.PersistedIndex;
        _localDisk.RecordReply(persisted, state.Now);
        if (state.Log.Last.Index > persisted)
        {
            _localDisk.RecordSent(state.Log.Last.Index, state.Now);
        }

        return LocalDiskLatency >= state.Settings.SpareVoterDelay;
    }
}
