using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Core.Messages;

namespace RaftNode.Tests.Raft.Core.Roles;

public sealed class VotingTests
{
    private static readonly LogPosition FarAhead = new(100, 100);

    [Fact]
    public void A_vote_is_granted_to_who_asks_first_and_to_nobody_else_in_that_term()
    {
        var member = Patient();

        Assert.True(member.Ask<VoteReply>(new VoteRequest(2, 1, 5, FarAhead, IsTransfer: false)).IsGranted);
        Assert.False(member.Ask<VoteReply>(new VoteRequest(3, 1, 5, FarAhead, IsTransfer: false)).IsGranted);
        Assert.True(member.Ask<VoteReply>(new VoteRequest(2, 1, 5, FarAhead, IsTransfer: false)).IsGranted);
        Assert.Equal(new HardState(5, 2, LogPosition.Origin), member.HardState);
    }

    [Theory]
    [InlineData(2, 9, false)]
    [InlineData(3, 3, false)]
    [InlineData(3, 4, true)]
    [InlineData(4, 2, true)]
    public void A_vote_is_granted_only_to_who_has_all_that_the_voter_has(long term, long index, bool isGranted)
    {
        var member = Patient(TestMember.Log(3, term: 3, 2, 3, 3));
        var last = new LogPosition(term, index);

        Assert.Equal(isGranted, member.Ask<PreVoteReply>(new PreVoteRequest(2, 1, 5, last)).IsGranted);
        Assert.Equal(isGranted, member.Ask<VoteReply>(new VoteRequest(2, 1, 5, last, IsTransfer: false)).IsGranted);
    }

    /// <summary>Scenario B9: a voter that loses its vote in a crash could vote twice in the same term.</summary>
    [Fact]
    public void B9_a_vote_leaves_only_once_it_is_on_disk()
    {
        var member = Patient();
        member.HasFastDisk = false;
        member.Receive(new VoteRequest(2, 1, 5, FarAhead, IsTransfer: false));

        Assert.Empty(member.Sent);
        member.Persist();
        Assert.True(Assert.Single(member.TakeSent<VoteReply>()).IsGranted);
    }

    [Fact]
    public void B9_a_vote_is_remembered_over_a_restart()
    {
        var recovered = TestMember.Log(3, term: 5) with { HardState = new HardState(5, 2, LogPosition.Origin) };
        var member = Patient(recovered);

        Assert.False(member.Ask<VoteReply>(new VoteRequest(3, 1, 5, FarAhead, IsTransfer: false)).IsGranted);
    }

    [Fact]
    public void A_candidate_counts_its_own_vote_only_once_it_is_on_disk()
    {
        var member = new TestMember();
        member.Wait(700);
        member.HasFastDisk = false;
        member.Receive(new PreVoteReply(2, 1, 2, IsGranted: true));
        Assert.Equal(RaftRole.Candidate, member.Raft.Role);

        member.Receive(new VoteReply(2, 1, 2, IsGranted: true));
        Assert.Equal(RaftRole.Candidate, member.Raft.Role);
        Assert.Empty(member.TakeSent<VoteRequest>());
        member.Persist();

        Assert.Equal(RaftRole.Leader, member.Raft.Role);
    }

    /// <summary>Scenario B2: a node that was partitioned must not depose a leader that the other nodes still follow.</summary>
    [Fact]
    public void B2_who_hears_of_a_leader_does_not_even_take_the_term_of_a_candidate()
    {
        var member = Patient();
        member.Receive(new HeartbeatRequest(2, 1, 5, 0, 1));
        member.Wait(250);
        member.Sent.Clear();
        member.Receive(new VoteRequest(3, 1, 900, FarAhead, IsTransfer: false));

        Assert.Empty(member.Sent);
        Assert.Equal(5, member.Raft.Term);
        Assert.False(member.Ask<PreVoteReply>(new PreVoteRequest(3, 1, 900, FarAhead)).IsGranted);
    }

    [Fact]
    public void A_leader_does_not_take_the_term_of_a_candidate()
    {
        var member = TestMember.Leading();
        member.Receive(new VoteRequest(3, 1, 900, FarAhead, IsTransfer: false));

        Assert.Equal(RaftRole.Leader, member.Raft.Role);
        Assert.False(member.Ask<PreVoteReply>(new PreVoteRequest(3, 1, 900, FarAhead)).IsGranted);
    }

    /// <summary>Scenario F4: a leader has already voted for itself in its term.</summary>
    [Fact]
    public void F4_a_leader_votes_for_nobody_in_its_term()
    {
        var member = TestMember.Leading();

        Assert.False(member.Ask<VoteReply>(new VoteRequest(3, 1, member.Raft.Term, FarAhead, IsTransfer: true)).IsGranted);
        Assert.Equal(RaftRole.Leader, member.Raft.Role);
    }

    [Fact]
    public void Who_was_asked_by_the_leader_to_take_over_is_voted_for_although_there_is_a_leader()
    {
        var member = Patient();
        member.Receive(new HeartbeatRequest(2, 1, 5, 0, 1));

        Assert.True(member.Ask<VoteReply>(new VoteRequest(3, 1, 6, FarAhead, IsTransfer: true)).IsGranted);
    }

    /// <summary>Scenario F6: a vote request from the current leader shows that it has stepped down.</summary>
    [Fact]
    public void F6_the_former_leader_may_be_elected_again_at_once()
    {
        var member = Patient();
        member.Receive(new HeartbeatRequest(2, 1, 5, 0, 1));

        Assert.True(member.Ask<PreVoteReply>(new PreVoteRequest(2, 1, 6, FarAhead)).IsGranted);
        Assert.True(member.Ask<VoteReply>(new VoteRequest(2, 1, 6, FarAhead, IsTransfer: false)).IsGranted);
    }

    [Fact]
    public void A_pre_vote_changes_neither_term_nor_vote_nor_timer()
    {
        var member = Patient();
        var before = (member.Raft.Term, member.Raft.NextDeadline, member.HardState);

        Assert.True(member.Ask<PreVoteReply>(new PreVoteRequest(2, 1, 5, FarAhead)).IsGranted);
        Assert.True(member.Ask<PreVoteReply>(new PreVoteRequest(3, 1, 5, FarAhead)).IsGranted);
        Assert.Equal(before, (member.Raft.Term, member.Raft.NextDeadline, member.HardState));
    }

    [Fact]
    public void A_pre_vote_for_a_term_that_has_begun_is_refused_with_the_later_term()
    {
        var member = Patient(TestMember.Log(3, term: 7));
        var reply = member.Ask<PreVoteReply>(new PreVoteRequest(2, 1, 7, FarAhead));

        Assert.Equal((false, 7), (reply.IsGranted, reply.Term));
    }

    [Fact]
    public void A_member_that_was_just_started_helps_nobody_to_be_elected()
    {
        // Before it restarted, the node may have acknowledged a heartbeat that a leader's lease still relies on.
        var member = new TestMember();
        Assert.False(member.Ask<PreVoteReply>(new PreVoteRequest(2, 1, 5, FarAhead)).IsGranted);
        member.Sent.Clear();
        member.Receive(new VoteRequest(2, 1, 5, FarAhead, IsTransfer: false));
        Assert.Empty(member.Sent);
    }

    [Fact]
    public void The_sole_founder_of_a_group_leads_at_once()
    {
        var member = new TestMember(voters: 1);

        member.Wait(0);

        Assert.Equal(RaftRole.Leader, member.Raft.Role);
    }

    [Fact]
    public void A_member_without_others_leads_as_soon_as_no_lease_counts_on_it()
    {
        var member = new TestMember(recovered: TestMember.Log(voters: 1, term: 2), settings: new RaftSettings());

        member.Wait(290);
        Assert.Equal(RaftRole.Follower, member.Raft.Role);
        member.Wait(110);
        Assert.Equal(RaftRole.Leader, member.Raft.Role);
    }

    [Fact]
    public void A_member_that_lost_what_it_acknowledged_neither_votes_nor_campaigns()
    {
        var recovered = TestMember.Log(3, term: 3, 2) with { HardState = new HardState(3, 0, new LogPosition(3, 4)) };
        var member = Patient(recovered);
        Assert.False(member.Ask<PreVoteReply>(new PreVoteRequest(2, 1, 5, FarAhead)).IsGranted);
        Assert.False(member.Ask<VoteReply>(new VoteRequest(2, 1, 5, FarAhead, IsTransfer: false)).IsGranted);
        member.Sent.Clear();
        member.Wait(5000);
        Assert.Empty(member.Sent);

        var reply = member.Ask<AppendReply>(new AppendRequest(2, 1, 6, new LogPosition(2, 2), 0, [TestMember.Entry(3, 3)]));
        Assert.True(reply is { IsAccepted: true, IsRepairing: true });
        reply = member.Ask<AppendReply>(new AppendRequest(2, 1, 6, new LogPosition(3, 3), 0, [TestMember.Entry(3, 4)]));
        Assert.True(reply is { IsAccepted: true, IsRepairing: false });
        Assert.Equal(LogPosition.Origin, member.HardState.MustReach);
        member.Wait(400);
        Assert.True(member.Ask<PreVoteReply>(new PreVoteRequest(2, 1, 7, FarAhead)).IsGranted);
    }

    /// <summary>The entries lost to corruption had overwritten an older entry, which is now visible again.</summary>
    [Fact]
    public void A_member_that_lost_what_it_acknowledged_commits_nothing_before_it_is_sent_again()
    {
        var recovered = TestMember.Log(3, term: 3, 2) with { HardState = new HardState(3, 0, new LogPosition(3, 4)) };
        var member = Patient(recovered);
        member.Receive(new HeartbeatRequest(2, 1, 3, Commit: 4, Round: 1));
        Assert.Empty(member.Committed);

        member.Receive(new AppendRequest(2, 1, 3, new LogPosition(1, 1), Commit: 4, [TestMember.Entry(3, 2), TestMember.Entry(3, 3), TestMember.Entry(3, 4)]));
        Assert.Equal([1, 3, 3, 3], member.Committed.Select(entry => entry.Position.Term));
    }

    /// <summary>
    /// The voters may have an entry that promotes the learner. If the learner's log is more up to date than theirs, no other node can win
    /// an election.
    /// </summary>
    [Fact]
    public void A_learner_campaigns_when_the_voters_have_long_elected_nobody_and_hands_over_what_they_lacked()
    {
        var members = MemberSet.Of([.. TestMember.Voters(4).Members.Skip(1), TestMember.Voters(1).Members[0] with { Role = MemberRole.Learner }]);
        var member = Patient(RecoveredState.Founding(members));
        member.Wait(2000);
        Assert.Equal(RaftRole.Follower, member.Raft.Role);
        member.Wait(4000);
        Assert.Equal([2, 3, 4], member.TakeSent<PreVoteRequest>().Select(request => request.To));

        // The learner's own vote doesn't count.
        member.Receive(new PreVoteReply(2, 1, 2, IsGranted: true));
        Assert.Equal(RaftRole.PreCandidate, member.Raft.Role);
        member.Receive(new PreVoteReply(3, 1, 2, IsGranted: true));
        member.Receive(new VoteReply(2, 1, 2, IsGranted: true));
        Assert.Equal(RaftRole.Candidate, member.Raft.Role);
        member.Receive(new VoteReply(3, 1, 2, IsGranted: true));
        Assert.Equal(RaftRole.Leader, member.Raft.Role);

        member.Acknowledge(2, 2);
        Assert.Equal(RaftRole.Leader, member.Raft.Role);
        member.Acknowledge(3, 2);
        Assert.Equal(RaftRole.Follower, member.Raft.Role);
        Assert.Contains(Assert.Single(member.TakeSent<TransferRequest>()).To, new ulong[] { 2, 3 });
    }

    /// <summary>Scenario J11: a node that takes over another node's address ignores messages addressed to that node.</summary>
    [Fact]
    public void J11_a_message_for_another_member_is_not_taken()
    {
        var member = Patient();
        member.Receive(new VoteRequest(2, To: 9, 5, FarAhead, IsTransfer: false));
        member.Receive(new HeartbeatRequest(2, To: 9, 900, 0, 1));

        Assert.Empty(member.Sent);
        Assert.Equal(1, member.Raft.Term);
        Assert.Equal(2, member.Raft.MisdirectedMessages);
    }

    /// <summary>The node would persist the term permanently, which could leave no higher term for future elections.</summary>
    [Fact]
    public void A_term_that_no_group_can_have_reached_is_not_taken()
    {
        var member = Patient();
        member.Receive(new VoteRequest(2, 1, long.MaxValue, FarAhead, IsTransfer: false));
        member.Receive(new HeartbeatRequest(2, 1, Plausibility.MaxTermsAhead + 2, 0, 1));
        member.Receive(new VoteReply(2, 1, long.MaxValue, IsGranted: false));
        member.Receive(new SnapshotRequest(2, 1, 2, new LogPosition(long.MaxValue, 9), TestMember.Voters(3), 0, 0, default));
        Assert.Empty(member.Sent);
        Assert.Equal(1, member.Raft.Term);

        member.Receive(new HeartbeatRequest(2, 1, Plausibility.MaxTermsAhead + 1, 0, 1));
        Assert.Equal(Plausibility.MaxTermsAhead + 1, member.Raft.Term);
    }

    /// <summary>Creates a follower whose leader stickiness has expired but that has not yet started an election.</summary>
    private static TestMember Patient(RecoveredState? recovered = null)
    {
        var member = new TestMember(recovered: recovered);
        member.Wait(300);
        member.Sent.Clear();
        return member;
    }
}
