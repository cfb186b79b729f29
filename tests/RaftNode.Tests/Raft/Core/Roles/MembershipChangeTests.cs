using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Core.Messages;
using RaftNode.Tests.Raft.Core.Simulation;

namespace RaftNode.Tests.Raft.Core.Roles;

public sealed class MembershipChangeTests
{
    /// <summary>Scenario B1: the bug in the originally published algorithm for single-server membership changes.</summary>
    [Fact]
    public void B1_no_change_before_an_entry_of_the_term_is_committed()
    {
        var node = TestNode.CreateLeader();
        Assert.Equal(MembershipError.NotReady, node.Raft.ChangeMembers(new RemoveMember(3), out _));
        node.Acknowledge(2, 2);
        Assert.Equal(MembershipError.None, node.Raft.ChangeMembers(new RemoveMember(3), out var position));
        Assert.Equal(new LogPosition(2, 3), position);
    }

    [Fact]
    public void B1_only_one_membership_change_can_be_in_progress()
    {
        var node = CreateEstablishedLeader();
        Assert.Equal(MembershipError.None, node.Raft.ChangeMembers(new AddMember(RaftGroup.Member(4)), out var position));
        node.DrainEffects();
        Assert.Equal(MembershipError.InProgress, node.Raft.ChangeMembers(new RemoveMember(3), out _));
        node.Acknowledge(2, position.Index);
        Assert.Equal(MembershipError.None, node.Raft.ChangeMembers(new RemoveMember(3), out _));
    }

    [Fact]
    public void A_new_node_needs_an_unused_nonzero_ID()
    {
        var node = CreateEstablishedLeader();

        Assert.Equal(MembershipError.IdTaken, node.Raft.ChangeMembers(new AddMember(RaftGroup.Member(1)), out _));
        Assert.Equal(MembershipError.IdTaken, node.Raft.ChangeMembers(new AddMember(RaftGroup.Member(0)), out _));
        Assert.Equal(MembershipError.None, node.Raft.ChangeMembers(new AddMember(RaftGroup.Member(5)), out _));
    }

    [Fact]
    public void The_ID_of_a_removed_node_cannot_be_reused()
    {
        var members = TestNode.Voters(3);
        Assert.Equal(MembershipError.None, new RemoveMember(3).Apply(members, out members));
        Assert.Equal(
            MembershipError.IdTaken,
            new AddMember(RaftGroup.Member(3)).Apply(MemberSetCodec.Decode(MemberSetCodec.Encode(members)), out _));
    }

    [Fact]
    public void Invalid_membership_changes_are_rejected()
    {
        Assert.Equal(MembershipError.UnknownMember, new RemoveMember(9).Apply(TestNode.Voters(3), out _));
        Assert.Equal(MembershipError.UnknownMember, new PromoteMember(3).Apply(TestNode.Voters(3), out _));
        Assert.Equal(MembershipError.UnknownMember, new MoveMember(9, default, default).Apply(TestNode.Voters(3), out _));
        Assert.Equal(MembershipError.LastVoter, new RemoveMember(1).Apply(TestNode.Voters(1), out _));
        Assert.Equal(MembershipError.TooMany, new AddMember(RaftGroup.Member(99)).Apply(TestNode.Voters(MemberSet.MaxMembers), out _));
    }

    [Fact]
    public void Moving_a_node_updates_its_addresses()
    {
        new MoveMember(2, new HostAndPort("new", 1), new HostAndPort("new", 2)).Apply(TestNode.Voters(3), out var members);

        Assert.Equal(new Member(2, new HostAndPort("new", 1), new HostAndPort("new", 2), MemberRole.Voter), members.Find(2));
    }

    [Fact]
    public void A_new_node_starts_as_a_learner_and_does_not_count_toward_the_quorum()
    {
        var node = CreateEstablishedLeader();
        node.Raft.ChangeMembers(new AddMember(RaftGroup.Member(4, MemberRole.Voter)), out var position);
        node.DrainEffects();
        Assert.Equal(MemberRole.Learner, node.Raft.Members.Find(4)!.Role);
        node.Acknowledge(4, position.Index);
        Assert.True(node.Raft.Commit < position.Index);
    }

    [Fact]
    public void A_change_takes_effect_when_appended_and_is_reverted_when_truncated()
    {
        var node = new TestNode();
        var two = MemberSetCodec.Encode(TestNode.Voters(2));
        node.Receive(new AppendRequest(2, 1, 2, new LogPosition(1, 1), 1, [new LogEntry(new LogPosition(2, 2), EntryKind.Members, two)]));
        Assert.Equal(2, node.Raft.Members.VoterCount);
        Assert.False(node.Raft.AreMembersCommitted);
        node.Receive(new AppendRequest(3, 1, 3, new LogPosition(1, 1), 1, [TestNode.Entry(3, 2)]));

        Assert.Equal(3, node.Raft.Members.VoterCount);
    }

    [Fact]
    public void A_removed_leader_leads_until_the_removal_commits_without_counting_itself()
    {
        var node = CreateEstablishedLeader();
        node.Raft.ChangeMembers(new RemoveMember(1), out var position);
        node.DrainEffects();
        node.Acknowledge(2, position.Index);
        Assert.Equal(RaftRole.Leader, node.Raft.Role);
        node.TakeSent<HeartbeatRequest>();
        node.Acknowledge(3, position.Index);

        Assert.Equal(RaftRole.Follower, node.Raft.Role);
        Assert.Contains(node.TakeSent<HeartbeatRequest>(), request => request.Commit == position.Index);
        Assert.Equal(2UL, Assert.Single(node.TakeSent<TransferRequest>()).To);
        node.Sent.Clear();
        node.Wait(5000);
        Assert.Empty(node.Sent);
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
        Assert.Equal(MembershipError.None, leader.Change(new AddMember(RaftGroup.Member(3))));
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
        group.Add(3).MaxWriteLatency = TimeSpan.FromSeconds(30);
        for (var i = 0; i < 50; i++)
        {
            group.Write();
            group.Run(50);
        }

        Assert.Equal(MemberRole.Learner, leader.Raft!.Members.Find(3)!.Role);
    }

    [Fact]
    public void A_learner_that_caught_up_slowly_is_promoted_in_an_idle_group()
    {
        var node = CreateEstablishedLeader();
        node.Raft.ChangeMembers(new AddMember(RaftGroup.Member(4)), out var position);
        node.DrainEffects();
        node.Acknowledge(2, position.Index);
        node.Acknowledge(3, position.Index);
        node.Acknowledge(4, position.Index - 1);
        Wait(500);
        node.Acknowledge(4, position.Index);
        Wait(100);
        Wait(100);
        Assert.True(node.Raft.Members.IsVoter(4));

        void Wait(int milliseconds)
        {
            for (var waited = 0; waited < milliseconds; waited += 50)
            {
                node.Wait(50);
                node.ReplyToHeartbeats(2);
                node.ReplyToHeartbeats(3);
                node.ReplyToHeartbeats(4);
            }
        }
    }

    private static TestNode CreateEstablishedLeader()
    {
        var node = TestNode.CreateLeader();
        node.Acknowledge(2, 2);
        node.Acknowledge(3, 2);
        Assert.True(node.Raft.IsEstablishedLeader);
        return node;
    }
}
