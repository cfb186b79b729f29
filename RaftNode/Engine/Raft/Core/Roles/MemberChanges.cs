using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Membership;

namespace RaftNode.Raft.Core.Roles;

/// <summary>Changes the members, one change at a time (Raft thesis 4.1).</summary>
internal sealed class MemberChanges(MemberState state, LeaderLog log, Replication replication)
{
    /// <summary>Adds a change to the log if the rules let it; it counts from now on.</summary>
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

    /// <summary>Makes a learner a voter that has caught up and is there; if that cannot be now, it is tried again.</summary>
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
