using System.Collections.Immutable;

namespace RaftNode.Raft.Core.Membership;

/// <summary>
/// Represents a membership change. Each change adds or removes at most one voter, so that the old and new majorities overlap (Raft thesis
/// 4.1).
/// </summary>
internal abstract record MembersChange
{
    /// <summary>Computes the membership that results from this change.</summary>
    /// <param name="members">The current membership.</param>
    /// <param name="changed">The new membership, or the current membership if the change is rejected.</param>
    /// <returns>The reason the change was rejected, or <see cref="ChangeRefusal.None"/> if it is valid.</returns>
    public abstract ChangeRefusal Apply(MemberSet members, out MemberSet changed);
}

/// <summary>Adds a node to the group as a learner. The leader promotes the node after it has caught up.</summary>
/// <param name="Member">The node to add. Its role is ignored.</param>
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

/// <summary>Permanently removes a node from the group.</summary>
/// <param name="Id">The ID of the node to remove.</param>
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

/// <summary>Promotes a learner to a voter. The leader proposes this change automatically.</summary>
/// <param name="Id">The ID of the learner.</param>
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

/// <summary>Updates the network addresses of a node.</summary>
/// <param name="Id">The node ID.</param>
/// <param name="Peer">The new address for connections from other nodes.</param>
/// <param name="Client">The new address for client connections.</param>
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
