using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Core.Messages;
using RaftNode.Tests.Raft.Core.Simulation;

namespace RaftNode.Tests.Raft.Core.Roles;

public sealed class MemberChangeTests
{
    /// <summary>Scenario B1: the bug in the originally published algorithm for single-server membership changes.</summary>
    [Fact]
    public void B1_no_change_before_an_entry_of_the_term_is_committed()
    {
        var member = TestMember.Leading();
        Assert.Equal(ChangeRefusal.NotReady, member.Raft.ChangeMembers(new RemoveMember(3), out _));
        member.Acknowledge(2, 2);
        Assert.Equal(ChangeRefusal.None, member.Raft.ChangeMembers(new RemoveMember(3), out var position));
        Assert.Equal(new LogPosition(2, 3), position);
    }

    [Fact]
    public void B1_one_change_after_the_other()
    {
        var member = Established();
        Assert.Equal(ChangeRefusal.None, member.Raft.ChangeMembers(new AddMember(RaftGroup.Member(4)), out var position));
        member.Take();
        Assert.Equal(ChangeRefusal.InProgress, member.Raft.ChangeMembers(new RemoveMember(3), out _));
        member.Acknowledge(2, position.Index);
        Assert.Equal(ChangeRefusal.None, member.Raft.ChangeMembers(new RemoveMember(3), out _));
    }

    [Fact]
    public void An_id_is_given_once()
    {
        var member = Established();

        Assert.Equal(ChangeRefusal.IdTaken, member.Raft.ChangeMembers(new AddMember(RaftGroup.Member(1)), out _));
        Assert.Equal(ChangeRefusal.IdTaken, member.Raft.ChangeMembers(new AddMember(RaftGroup.Member(0)), out _));
        Assert.Equal(ChangeRefusal.None, member.Raft.ChangeMembers(new AddMember(RaftGroup.Member(5)), out _));
    }

    [Fact]
    public void The_id_of_a_removed_member_is_never_given_again()
    {
        var members = TestMember.Voters(3);
        Assert.Equal(ChangeRefusal.None, new RemoveMember(3).Apply(members, out members));
        Assert.Equal(ChangeRefusal.IdTaken, new AddMember(RaftGroup.Member(3)).Apply(MemberSetCodec.Decode(MemberSetCodec.Encode(members)), out _));
    }

    [Fact]
    public void What_cannot_be_is_refused()
    {
        Assert.Equal(ChangeRefusal.UnknownMember, new RemoveMember(9).Apply(TestMember.Voters(3), out _));
        Assert.Equal(ChangeRefusal.UnknownMember, new PromoteMember(3).Apply(TestMember.Voters(3), out _));
        Assert.Equal(ChangeRefusal.UnknownMember, new MoveMember(9, default, default).Apply(TestMember.Voters(3), out _));
        Assert.Equal(ChangeRefusal.LastVoter, new RemoveMember(1).Apply(TestMember.Voters(1), out _));
        Assert.Equal(ChangeRefusal.TooMany, new AddMember(RaftGroup.Member(99)).Apply(TestMember.Voters(MemberSet.MaxMembers), out _));
    }

    [Fact]
    public void A_member_is_reached_elsewhere_after_it_moved()
    {
        new MoveMember(2, new HostAndPort("new", 1), new HostAndPort("new", 2)).Apply(TestMember.Voters(3), out var members);

        Assert.Equal(new Member(2, new HostAndPort("new", 1), new HostAndPort("new", 2), MemberRole.Voter), members.Find(2));
    }

    [Fact]
    public void New_members_learn_first_and_count_for_nothing()
    {
        var member = Established();
        member.Raft.ChangeMembers(new AddMember(RaftGroup.Member(4, MemberRole.Voter)), out var position);
        member.Take();
        Assert.Equal(MemberRole.Learner, member.Raft.Members.Find(4)!.Role);
        member.Acknowledge(4, position.Index);
        Assert.True(member.Raft.Commit < position.Index);
    }

    [Fact]
    public void A_change_counts_as_soon_as_it_stands_in_the_log_and_no_more_when_it_is_cut_off()
    {
        var member = new TestMember();
        var two = MemberSetCodec.Encode(TestMember.Voters(2));
        member.Receive(new AppendRequest(2, 1, 2, new LogPosition(1, 1), 1, [new LogEntry(new LogPosition(2, 2), EntryKind.Members, two)]));
        Assert.Equal(2, member.Raft.Members.VoterCount);
        Assert.False(member.Raft.AreMembersCommitted);
        member.Receive(new AppendRequest(3, 1, 3, new LogPosition(1, 1), 1, [TestMember.Entry(3, 2)]));

        Assert.Equal(3, member.Raft.Members.VoterCount);
    }

    [Fact]
    public void A_leader_that_was_removed_leads_until_that_is_committed_without_counting_itself()
    {
        var member = Established();
        member.Raft.ChangeMembers(new RemoveMember(1), out var position);
        member.Take();
        member.Acknowledge(2, position.Index);
        Assert.Equal(RaftRole.Leader, member.Raft.Role);
        member.TakeSent<HeartbeatRequest>();
        member.Acknowledge(3, position.Index);

        Assert.Equal(RaftRole.Follower, member.Raft.Role);
        Assert.Contains(member.TakeSent<HeartbeatRequest>(), request => request.Commit == position.Index);
        Assert.Equal(2UL, Assert.Single(member.TakeSent<TransferRequest>()).To);
        member.Sent.Clear();
        member.Wait(5000);
        Assert.Empty(member.Sent);
    }

    [Fact]
    public void A_learner_that_has_caught_up_becomes_a_voter()
    {
        var group = new RaftGroup(voters: 2);
        for (var i = 0; i < 50; i++)
        {
            group.Write();
        }

        var leader = group.Elect();
        Assert.Equal(ChangeRefusal.None, leader.Change(new AddMember(RaftGroup.Member(3))));
        group.Run(1000);
        Assert.Equal(MemberRole.Learner, leader.Raft!.Members.Find(3)!.Role);
        group.Add(3);
        group.RunUntil(() => leader.Raft.Members.IsVoter(3) && leader.Raft.AreMembersCommitted, 1000);
        group.Settle();
    }

    [Fact]
    public void A_learner_that_is_slower_than_an_election_timeout_is_not_promoted()
    {
        var group = new RaftGroup(voters: 2);
        group.Write();
        var leader = group.Elect();
        leader.Change(new AddMember(RaftGroup.Member(3)));
        group.Add(3).SlowestWrite = TimeSpan.FromSeconds(30);
        for (var i = 0; i < 50; i++)
        {
            group.Write();
            group.Run(50);
        }

        Assert.Equal(MemberRole.Learner, leader.Raft!.Members.Find(3)!.Role);
    }

    [Fact]
    public void A_learner_that_has_all_of_the_log_becomes_a_voter_though_it_got_there_slowly_and_nothing_more_is_written()
    {
        var member = Established();
        member.Raft.ChangeMembers(new AddMember(RaftGroup.Member(4)), out var position);
        member.Take();
        member.Acknowledge(2, position.Index);
        member.Acknowledge(3, position.Index);
        member.Acknowledge(4, position.Index - 1);
        Wait(500);
        member.Acknowledge(4, position.Index);
        Wait(100);
        Wait(100);
        Assert.True(member.Raft.Members.IsVoter(4));

        void Wait(int milliseconds)
        {
            for (var waited = 0; waited < milliseconds; waited += 50)
            {
                member.Wait(50);
                member.AnswerHeartbeats(2);
                member.AnswerHeartbeats(3);
                member.AnswerHeartbeats(4);
            }
        }
    }

    private static TestMember Established()
    {
        var member = TestMember.Leading();
        member.Acknowledge(2, 2);
        member.Acknowledge(3, 2);
        Assert.True(member.Raft.IsEstablishedLeader);
        return member;
    }
}
