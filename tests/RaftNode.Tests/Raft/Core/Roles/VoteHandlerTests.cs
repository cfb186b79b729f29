using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Core.Messages;

namespace RaftNode.Tests.Raft.Core.Roles;

public sealed class VoteHandlerTests
{
    private static readonly LogPosition FarAhead = new(100, 100);

    [Fact]
    public void Only_the_first_candidate_in_a_term_gets_the_vote()
    {
        var node = CreateIdleFollower();

        Assert.True(node.Exchange<VoteReply>(new VoteRequest(2, 1, 5, FarAhead, IsTransfer: false)).IsGranted);
        Assert.False(node.Exchange<VoteReply>(new VoteRequest(3, 1, 5, FarAhead, IsTransfer: false)).IsGranted);
        Assert.True(node.Exchange<VoteReply>(new VoteRequest(2, 1, 5, FarAhead, IsTransfer: false)).IsGranted);
        Assert.Equal(new HardState(5, 2, LogPosition.Origin), node.HardState);
    }

    [Theory]
    [InlineData(2, 9, false)]
    [InlineData(3, 3, false)]
    [InlineData(3, 4, true)]
    [InlineData(4, 2, true)]
    public void A_vote_is_granted_only_to_a_candidate_with_an_up_to_date_log(long term, long index, bool isGranted)
    {
        var node = CreateIdleFollower(TestNode.Log(3, term: 3, 2, 3, 3));
        var last = new LogPosition(term, index);

        Assert.Equal(isGranted, node.Exchange<PreVoteReply>(new PreVoteRequest(2, 1, 5, last)).IsGranted);
        Assert.Equal(isGranted, node.Exchange<VoteReply>(new VoteRequest(2, 1, 5, last, IsTransfer: false)).IsGranted);
    }

    /// <summary>Scenario B9: a voter that loses its vote in a crash could vote twice in the same term.</summary>
    [Fact]
    public void B9_a_vote_is_sent_only_after_it_is_persisted()
    {
        var node = CreateIdleFollower();
        node.HasFastDisk = false;
        node.Receive(new VoteRequest(2, 1, 5, FarAhead, IsTransfer: false));

        Assert.Empty(node.Sent);
        node.Persist();
        Assert.True(Assert.Single(node.TakeSent<VoteReply>()).IsGranted);
    }

    [Fact]
    public void B9_a_vote_survives_a_restart()
    {
        var recovered = TestNode.Log(3, term: 5) with { HardState = new HardState(5, 2, LogPosition.Origin) };
        var node = CreateIdleFollower(recovered);

        Assert.False(node.Exchange<VoteReply>(new VoteRequest(3, 1, 5, FarAhead, IsTransfer: false)).IsGranted);
    }

    [Fact]
    public void A_candidate_counts_its_own_vote_only_once_it_is_on_disk()
    {
        var node = new TestNode();
        node.Wait(700);
        node.HasFastDisk = false;
        node.Receive(new PreVoteReply(2, 1, 2, IsGranted: true));
        Assert.Equal(RaftRole.Candidate, node.Raft.Role);

        node.Receive(new VoteReply(2, 1, 2, IsGranted: true));
        Assert.Equal(RaftRole.Candidate, node.Raft.Role);
        Assert.Empty(node.TakeSent<VoteRequest>());
        node.Persist();

        Assert.Equal(RaftRole.Leader, node.Raft.Role);
    }

    /// <summary>Scenario B2: a node that was partitioned must not depose a leader that the other nodes still follow.</summary>
    [Fact]
    public void B2_a_follower_with_an_active_leader_does_not_adopt_the_term_of_a_candidate()
    {
        var node = CreateIdleFollower();
        node.Receive(new HeartbeatRequest(2, 1, 5, 0, 1));
        node.Wait(250);
        node.Sent.Clear();
        node.Receive(new VoteRequest(3, 1, 900, FarAhead, IsTransfer: false));

        Assert.Empty(node.Sent);
        Assert.Equal(5, node.Raft.Term);
        Assert.False(node.Exchange<PreVoteReply>(new PreVoteRequest(3, 1, 900, FarAhead)).IsGranted);
    }

    [Fact]
    public void A_leader_does_not_adopt_the_term_of_a_candidate()
    {
        var node = TestNode.CreateLeader();
        node.Receive(new VoteRequest(3, 1, 900, FarAhead, IsTransfer: false));

        Assert.Equal(RaftRole.Leader, node.Raft.Role);
        Assert.False(node.Exchange<PreVoteReply>(new PreVoteRequest(3, 1, 900, FarAhead)).IsGranted);
    }

    /// <summary>Scenario F4: a leader has already voted for itself in its term.</summary>
    [Fact]
    public void F4_a_leader_grants_no_vote_in_its_own_term()
    {
        var node = TestNode.CreateLeader();

        Assert.False(node.Exchange<VoteReply>(new VoteRequest(3, 1, node.Raft.Term, FarAhead, IsTransfer: true)).IsGranted);
        Assert.Equal(RaftRole.Leader, node.Raft.Role);
    }

    [Fact]
    public void A_transfer_target_gets_votes_despite_leader_stickiness()
    {
        var node = CreateIdleFollower();
        node.Receive(new HeartbeatRequest(2, 1, 5, 0, 1));

        Assert.True(node.Exchange<VoteReply>(new VoteRequest(3, 1, 6, FarAhead, IsTransfer: true)).IsGranted);
    }

    /// <summary>Scenario F6: a vote request from the current leader shows that it has stepped down.</summary>
    [Fact]
    public void F6_the_former_leader_may_be_elected_again_at_once()
    {
        var node = CreateIdleFollower();
        node.Receive(new HeartbeatRequest(2, 1, 5, 0, 1));

        Assert.True(node.Exchange<PreVoteReply>(new PreVoteRequest(2, 1, 6, FarAhead)).IsGranted);
        Assert.True(node.Exchange<VoteReply>(new VoteRequest(2, 1, 6, FarAhead, IsTransfer: false)).IsGranted);
    }

    [Fact]
    public void A_pre_vote_changes_neither_term_nor_vote_nor_timer()
    {
        var node = CreateIdleFollower();
        var before = (node.Raft.Term, node.Raft.NextDeadline, node.HardState);

        Assert.True(node.Exchange<PreVoteReply>(new PreVoteRequest(2, 1, 5, FarAhead)).IsGranted);
        Assert.True(node.Exchange<PreVoteReply>(new PreVoteRequest(3, 1, 5, FarAhead)).IsGranted);
        Assert.Equal(before, (node.Raft.Term, node.Raft.NextDeadline, node.HardState));
    }

    [Fact]
    public void A_pre_vote_for_a_term_that_has_already_started_is_rejected_with_the_current_term()
    {
        var node = CreateIdleFollower(TestNode.Log(3, term: 7));
        var reply = node.Exchange<PreVoteReply>(new PreVoteRequest(2, 1, 7, FarAhead));

        Assert.Equal((false, 7), (reply.IsGranted, reply.Term));
    }

    [Fact]
    public void A_node_grants_no_votes_right_after_startup()
    {
        // Before it restarted, the node may have acknowledged a heartbeat that a leader's lease still relies on.
        var node = new TestNode();
        Assert.False(node.Exchange<PreVoteReply>(new PreVoteRequest(2, 1, 5, FarAhead)).IsGranted);
        node.Sent.Clear();
        node.Receive(new VoteRequest(2, 1, 5, FarAhead, IsTransfer: false));
        Assert.Empty(node.Sent);
    }

    [Fact]
    public void A_newly_bootstrapped_single_node_becomes_leader_immediately()
    {
        var node = new TestNode(voters: 1);

        node.Wait(0);

        Assert.Equal(RaftRole.Leader, node.Raft.Role);
    }

    [Fact]
    public void A_restarted_single_node_becomes_leader_once_any_earlier_lease_has_expired()
    {
        var node = new TestNode(recovered: TestNode.Log(voters: 1, term: 2), settings: new RaftSettings());

        node.Wait(290);
        Assert.Equal(RaftRole.Follower, node.Raft.Role);
        node.Wait(110);
        Assert.Equal(RaftRole.Leader, node.Raft.Role);
    }

    [Fact]
    public void A_node_that_lost_acknowledged_entries_neither_votes_nor_campaigns()
    {
        var recovered = TestNode.Log(3, term: 3, 2) with { HardState = new HardState(3, 0, new LogPosition(3, 4)) };
        var node = CreateIdleFollower(recovered);
        Assert.False(node.Exchange<PreVoteReply>(new PreVoteRequest(2, 1, 5, FarAhead)).IsGranted);
        Assert.False(node.Exchange<VoteReply>(new VoteRequest(2, 1, 5, FarAhead, IsTransfer: false)).IsGranted);
        node.Sent.Clear();
        node.Wait(5000);
        Assert.Empty(node.Sent);

        var reply = node.Exchange<AppendReply>(new AppendRequest(2, 1, 6, new LogPosition(2, 2), 0, [TestNode.Entry(3, 3)]));
        Assert.True(reply is { IsAccepted: true, IsRepairing: true });
        reply = node.Exchange<AppendReply>(new AppendRequest(2, 1, 6, new LogPosition(3, 3), 0, [TestNode.Entry(3, 4)]));
        Assert.True(reply is { IsAccepted: true, IsRepairing: false });
        Assert.Equal(LogPosition.Origin, node.HardState.RepairTarget);
        node.Wait(400);
        Assert.True(node.Exchange<PreVoteReply>(new PreVoteRequest(2, 1, 7, FarAhead)).IsGranted);
    }

    /// <summary>The entries lost to corruption had overwritten an older entry, which is now visible again.</summary>
    [Fact]
    public void A_node_that_lost_acknowledged_entries_commits_nothing_until_they_are_resent()
    {
        var recovered = TestNode.Log(3, term: 3, 2) with { HardState = new HardState(3, 0, new LogPosition(3, 4)) };
        var node = CreateIdleFollower(recovered);
        node.Receive(new HeartbeatRequest(2, 1, 3, Commit: 4, Round: 1));
        Assert.Empty(node.Committed);

        node.Receive(new AppendRequest(
            2, 1, 3, new LogPosition(1, 1), Commit: 4, [TestNode.Entry(3, 2), TestNode.Entry(3, 3), TestNode.Entry(3, 4)]));
        Assert.Equal([1, 3, 3, 3], node.Committed.Select(entry => entry.Position.Term));
    }

    /// <summary>
    /// The voters may have an entry that promotes the learner. If the learner's log is more up to date than theirs, no other node can win
    /// an election.
    /// </summary>
    [Fact]
    public void A_learner_campaigns_after_a_long_time_without_a_leader_and_then_transfers_leadership()
    {
        var members = MemberSet.Create(
            [.. TestNode.Voters(4).Members.Skip(1), TestNode.Voters(1).Members[0] with { Role = MemberRole.Learner }]);
        var node = CreateIdleFollower(RecoveredState.Bootstrap(members));
        node.Wait(2000);
        Assert.Equal(RaftRole.Follower, node.Raft.Role);
        node.Wait(4000);
        Assert.Equal([2, 3, 4], node.TakeSent<PreVoteRequest>().Select(request => request.To));

        // The learner's own vote doesn't count.
        node.Receive(new PreVoteReply(2, 1, 2, IsGranted: true));
        Assert.Equal(RaftRole.PreCandidate, node.Raft.Role);
        node.Receive(new PreVoteReply(3, 1, 2, IsGranted: true));
        node.Receive(new VoteReply(2, 1, 2, IsGranted: true));
        Assert.Equal(RaftRole.Candidate, node.Raft.Role);
        node.Receive(new VoteReply(3, 1, 2, IsGranted: true));
        Assert.Equal(RaftRole.Leader, node.Raft.Role);

        node.Acknowledge(2, 2);
        Assert.Equal(RaftRole.Leader, node.Raft.Role);
        node.Acknowledge(3, 2);
        Assert.Equal(RaftRole.Follower, node.Raft.Role);
        Assert.Contains(Assert.Single(node.TakeSent<TransferRequest>()).To, new ulong[] { 2, 3 });
    }

    /// <summary>Scenario J11: a node that takes over another node's address ignores messages addressed to that node.</summary>
    [Fact]
    public void J11_a_message_for_another_node_is_ignored()
    {
        var node = CreateIdleFollower();
        node.Receive(new VoteRequest(2, To: 9, 5, FarAhead, IsTransfer: false));
        node.Receive(new HeartbeatRequest(2, To: 9, 900, 0, 1));

        Assert.Empty(node.Sent);
        Assert.Equal(1, node.Raft.Term);
        Assert.Equal(2, node.Raft.MisdirectedMessages);
    }

    /// <summary>The node would persist the term permanently, which could leave no higher term for future elections.</summary>
    [Fact]
    public void An_implausibly_high_term_is_ignored()
    {
        var node = CreateIdleFollower();
        node.Receive(new VoteRequest(2, 1, long.MaxValue, FarAhead, IsTransfer: false));
        node.Receive(new HeartbeatRequest(2, 1, MessageValidation.MaxTermsAhead + 2, 0, 1));
        node.Receive(new VoteReply(2, 1, long.MaxValue, IsGranted: false));
        node.Receive(new SnapshotRequest(2, 1, 2, new LogPosition(long.MaxValue, 9), TestNode.Voters(3), 0, 0, default));
        Assert.Empty(node.Sent);
        Assert.Equal(1, node.Raft.Term);

        node.Receive(new HeartbeatRequest(2, 1, MessageValidation.MaxTermsAhead + 1, 0, 1));
        Assert.Equal(MessageValidation.MaxTermsAhead + 1, node.Raft.Term);
    }

    /// <summary>Creates a follower whose leader stickiness has expired but that has not yet started an election.</summary>
    private static TestNode CreateIdleFollower(RecoveredState? recovered = null)
    {
        var node = new TestNode(recovered: recovered);
        node.Wait(300);
        node.Sent.Clear();
        return node;
    }
}
