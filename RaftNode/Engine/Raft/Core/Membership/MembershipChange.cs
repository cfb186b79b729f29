using System.Collections.Immutable;

namespace RaftNode.Raft.Core.Membership;

/// <summary>
/// Represents a membership change. Each change adds or removes at most one voter, so that the old and new majorities overlap (Raft thesis
/// 4.1).
/// </summary>
internal abstract record MembershipChange
{
    /// <summary>Computes the membership that results from this change.</summary>
    /// <param name="members">The current membership.</param>
    /// <param name="changed">The new membership, or the current membership if the change is rejected.</param>
    /// <returns>The reason the change was rejected, or <see cref="MembershipError.None"/> if it is valid.</returns>
    public abstract MembershipError Apply(MemberSet members, out MemberSet changed);
}

/// <summary>Adds a node to the group as a learner. The leader promotes the node after it has caught up.</summary>
/// <param name="Member">The node to add. Its role is ignored.</param>
internal sealed record AddMember(Member Member) : MembershipChange
{
    public override MembershipError Apply(MemberSet members, out MemberSet changed)
    {
        changed = members;
        if (Member.Id == 0 || members.IsTaken(Member.Id))
        {
            return MembershipError.IdTaken;
        }

        if (members.Members.Length == MemberSet.MaxMembers)
        {
            return MembershipError.TooMany;
        }

        changed = MemberSet.Create([.. members.Members, Member with { Role = MemberRole.Learner }], members.Retired);
        return MembershipError.None;
    }
}

/// <summary>Permanently removes a node from the group.</summary>
/// <param name="Id">The ID of the node to remove.</param>
internal sealed record RemoveMember(ulong Id) : MembershipChange
{
    public override MembershipError Apply(MemberSet members, out MemberSet changed)
    {
        changed = members;
        if (!members.Contains(Id))
        {
            return MembershipError.UnknownMember;
        }

        if (members.IsVoter(Id) && members.VoterCount == 1)
        {
            return MembershipError.LastVoter;
        }

        if (members.Retired.Length == MemberSet.MaxRetired)
        {
            return MembershipError.TooMany;
        }

        changed = MemberSet.Create(members.Members.Where(member => member.Id != Id), [.. members.Retired, Id]);
        return MembershipError.None;
    }
}

/// <summary>Promotes a learner to a voter. The leader proposes this change automatically.</summary>
/// <param name="Id">The ID of the learner.</param>
internal sealed record PromoteMember(ulong Id) : MembershipChange
{
    public override MembershipError Apply(MemberSet members, out MemberSet changed)
    {
        changed = members;
        if (members.Find(Id) is not { Role: MemberRole.Learner } learner)
        {
            return MembershipError.UnknownMember;
        }

        ImmutableArray<Member> replaced = members.Members.Replace(learner, learner with { Role = MemberRole.Voter });
        changed = MemberSet.Create(replaced, members.Retired);
        return MembershipError.None;
    }
}

/// <summary>Updates the network addresses of a node.</summary>
/// <param name="Id">The node ID.</param>
/// <param name="Peer">The new address for connections from other nodes.</param>
/// <param name="Client">The new address for client connections.</param>
internal sealed record MoveMember(ulong Id, HostAndPort Peer, HostAndPort Client) : MembershipChange
{
    public override MembershipError Apply(MemberSet members, out MemberSet changed)
    {
        changed = members;
        if (members.Find(Id) is not { } member)
        {
            return MembershipError.UnknownMember;
        }

        changed = MemberSet.Create(members.Members.Replace(member, member with { Peer = Peer, Client = Client }), members.Retired);
        return MembershipError.None;
    }
}
