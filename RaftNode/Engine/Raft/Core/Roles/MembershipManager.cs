using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Membership;

namespace RaftNode.Raft.Core.Roles;

/// <summary>Proposes membership changes on the leader, one at a time (Raft thesis 4.1).</summary>
internal sealed class MembershipManager(RaftState state, LeaderLog log, Replicator replication)
{
    /// <summary>Validates a membership change and appends it to the log. The new membership takes effect immediately.</summary>
    public MembershipError Change(MembershipChange change, out LogPosition position)
    {
        position = default;
        var error = state.Settings.Rules.CheckChange(log.IsEstablished, state.AreMembersCommitted);
        if (error != MembershipError.None)
        {
            return error;
        }

        error = change.Apply(state.Members, out var changed);
        if (error != MembershipError.None)
        {
            return error;
        }

        var payload = MemberSetCodec.Encode(changed);
        if (!log.HasRoom(payload.Length))
        {
            return MembershipError.TooMuchInFlight;
        }

        position = log.Append(EntryKind.Members, payload);
        replication.UpdateMembers(state.Members);
        return MembershipError.None;
    }

    /// <summary>
    /// Promotes one learner that has caught up and is responsive. If the change is rejected, it is retried on a later heartbeat.
    /// </summary>
    public void Promote()
    {
        foreach (var progress in replication.Followers)
        {
            if (progress is { IsVoter: false, CatchUp.IsDone: true, Mode: ProgressMode.Replicate }
                && state.Now - progress.Contact < state.Settings.ElectionTimeoutMinimum)
            {
                Change(new PromoteMember(progress.Id), out _);
                return;
            }
        }
    }
}
