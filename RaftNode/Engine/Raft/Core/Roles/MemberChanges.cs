using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Membership;

namespace RaftNode.Raft.Core.Roles;

/// <summary>Proposes membership changes on the leader, one at a time (Raft thesis 4.1).</summary>
internal sealed class MemberChanges(MemberState state, LeaderLog log, Replication replication)
{
    /// <summary>Validates a membership change and appends it to the log. The new membership takes effect immediately.</summary>
    public ChangeRefusal Change(MembersChange change, out LogPosition position)
    {
        position = default;
        var refusal = state.Settings.Rules.JudgeChange(log.IsEstablished, state.AreMembersCommitted);
        if (refusal != ChangeRefusal.None)
        {
            return refusal;
        }

        refusal = change.Apply(state.Members, out var changed);
        if (refusal != ChangeRefusal.None)
        {
            return refusal;
        }

        var payload = MemberSetCodec.Encode(changed);
        if (!log.HasRoom(payload.Length))
        {
            return ChangeRefusal.TooMuchInFlight;
        }

        position = log.Append(EntryKind.Members, payload);
        replication.TakeMembers(state.Members);
        return ChangeRefusal.None;
    }

    /// <summary>
    /// Promotes one learner that has caught up and is responsive. If the change is rejected, it is retried on a later heartbeat.
    /// </summary>
    public void Promote()
    {
        foreach (var progress in replication.Others)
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
