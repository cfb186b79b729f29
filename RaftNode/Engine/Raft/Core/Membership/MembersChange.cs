using System.Collections.Immutable;

namespace RaftNode.Raft.Core.Membership;

/// <summary>
/// A change of the members. It adds or removes one voter at most, so that old and new majorities overlap (Raft thesis 4.1).
/// </summary>
internal abstract record MembersChange
{
    /// <summary>The members after the change.</summary>
    /// <param name="members">The members before the change.</param>
    /// <param name="changed">The members after it; the same when it is refused.</param>
    /// <returns>Why it cannot be, or <see cref="ChangeRefusal.None"/>.</returns>
    public abstract ChangeRefusal Apply(MemberSet members, out MemberSet changed);
}

/// <summary>Adds a learner. The leader promotes it once it has caught up.</summary>
/// <param name="Member">The member; whatever role it has, it begins as a learner.</param>
internal sealed record AddMember(Member Member) : MembersChange
{
    public override ChangeRefusal Apply(MemberSet members, out MemberSet changed)
    {
        changed = members;
        if (Member.Id == 0 || members.IsTaken(Member.Id))
        {
            return ChangeRefusal.IdTaken;
        }

        if (members.Members.Length == MemberSet.MaxMembers)
        {
            return ChangeRefusal.TooMany;
        }

        changed = MemberSet.Of([.. members.Members, Member with { Role = MemberRole.Learner }], members.Retired);
        return ChangeRefusal.None;
    }
}

/// <summary>A member goes for ever.</summary>
/// <param name="Id">The member's id.</param>
internal sealed record RemoveMember(ulong Id) : MembersChange
{
    public override ChangeRefusal Apply(MemberSet members, out MemberSet changed)
    {
        changed = members;
        if (!members.Contains(Id))
        {
            return ChangeRefusal.UnknownMember;
        }

        if (members.IsVoter(Id) && members.VoterCount == 1)
        {
            return ChangeRefusal.LastVoter;
        }

        if (members.Retired.Length == MemberSet.MaxRetired)
        {
            return ChangeRefusal.TooMany;
        }

        changed = MemberSet.Of(members.Members.Where(member => member.Id != Id), [.. members.Retired, Id]);
        return ChangeRefusal.None;
    }
}

/// <summary>A learner becomes a voter; the leader asks for it itself.</summary>
/// <param name="Id">The member's id.</param>
internal sealed record PromoteMember(ulong Id) : MembersChange
{
    public override ChangeRefusal Apply(MemberSet members, out MemberSet changed)
    {
        changed = members;
        if (members.Find(Id) is not { Role: MemberRole.Learner } learner)
        {
            return ChangeRefusal.UnknownMember;
        }

        ImmutableArray<Member> replaced = members.Members.Replace(learner, learner with { Role = MemberRole.Voter });
        changed = MemberSet.Of(replaced, members.Retired);
        return ChangeRefusal.None;
    }
}

/// <summary>A member is reached elsewhere from now on.</summary>
/// <param name="Id">The member's id.</param>
/// <param name="Peer">The address at which it listens for other members.</param>
/// <param name="Client">The address at which it listens for clients.</param>
internal sealed record MoveMember(ulong Id, HostAndPort Peer, HostAndPort Client) : MembersChange
{
    public override ChangeRefusal Apply(MemberSet members, out MemberSet changed)
    {
        changed = members;
        if (members.Find(Id) is not { } member)
        {
            return ChangeRefusal.UnknownMember;
        }

        changed = MemberSet.Of(members.Members.Replace(member, member with { Peer = Peer, Client = Client }), members.Retired);
        return ChangeRefusal.None;
    }
}
