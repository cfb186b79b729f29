using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Messages;

namespace RaftNode.Tests.Raft.Core.Roles;

public sealed class TransferTests
{
    [Fact]
    public void A_transfer_blocks_proposals_and_sends_its_request_once_the_target_has_caught_up()
    {
        var node = CreateEstablishedLeader();
        var position = node.Propose();
        Assert.Equal(TransferError.None, node.Raft.TransferTo(2, node.Now));
        node.DrainEffects();
        Assert.Empty(node.TakeSent<TransferRequest>());
        Assert.Equal(ProposalError.Transferring, node.Raft.Propose(default).Error);
        Assert.Equal(TransferError.InProgress, node.Raft.TransferTo(3, node.Now));
        node.Acknowledge(2, position.Index);

        Assert.Equal(2UL, Assert.Single(node.TakeSent<TransferRequest>()).To);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(9)]
    [InlineData(0)]
    public void The_transfer_target_must_be_another_voter(ulong target)
    {
        var node = CreateEstablishedLeader();

        Assert.Equal(TransferError.InvalidTarget, node.Raft.TransferTo(target, node.Now));
        Assert.True(node.Raft.Propose(default).IsAccepted);
    }

    [Fact]
    public void The_transfer_request_is_retransmitted()
    {
        var node = CreateEstablishedLeader();
        node.Raft.TransferTo(2, node.Now);
        node.DrainEffects();
        Assert.Single(node.TakeSent<TransferRequest>());
        node.Wait(60);
        Assert.Single(node.TakeSent<TransferRequest>());
    }

    /// <summary>Scenario B18: the transfer target is down or lagging.</summary>
    [Fact]
    public void B18_a_transfer_is_aborted_after_an_election_timeout()
    {
        var node = CreateEstablishedLeader();
        node.Raft.TransferTo(2, node.Now);
        for (var i = 0; i < 11; i++)
        {
            node.Wait(60);
            node.ReplyToHeartbeats(3);
        }

        Assert.Equal([TransferResult.Aborted], node.Transfers);
        Assert.Equal(0UL, node.Raft.TransferTarget);
        Assert.True(node.Raft.Propose(default).IsAccepted);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_leader_with_a_stalled_disk_transfers_leadership_if_followers_can_commit(bool doOthersWrite)
    {
        var node = CreateEstablishedLeader();
        node.HasFastDisk = false;
        var position = node.Propose();
        if (doOthersWrite)
        {
            node.Acknowledge(2, position.Index);
            node.Acknowledge(3, position.Index);
        }

        for (var i = 0; i < 11; i++)
        {
            node.Wait(60);
            node.ReplyToHeartbeats(2);
            node.ReplyToHeartbeats(3);
        }

        Assert.Equal(doOthersWrite, node.TakeSent<TransferRequest>().Length > 0);
    }

    /// <summary>Scenario F2: the leader is deposed during a leadership transfer and is then reelected.</summary>
    [Fact]
    public void F2_a_transfer_ends_when_the_leader_steps_down()
    {
        var node = CreateEstablishedLeader();
        node.Raft.TransferTo(2, node.Now);
        node.Receive(new HeartbeatReply(3, 1, node.Raft.Term + 1, 1));
        Assert.Equal([TransferResult.SteppedDown], node.Transfers);
        node.Campaign();
        node.Receive(new VoteReply(2, 1, node.Raft.Term, IsGranted: true));

        Assert.Equal((RaftRole.Leader, 0UL), (node.Raft.Role, node.Raft.TransferTarget));
        Assert.True(node.Raft.Propose(default).IsAccepted);
    }

    /// <summary>Scenario F8: the target skips the pre-vote, because heartbeats that are still in flight would cancel it.</summary>
    [Fact]
    public void F8_the_transfer_target_skips_the_pre_vote()
    {
        var node = new TestNode();
        node.Receive(new HeartbeatRequest(2, 1, 5, 0, 1));
        node.Sent.Clear();
        node.Receive(new TransferRequest(2, 1, 5));
        Assert.All(node.TakeSent<VoteRequest>(), request => Assert.True(request is { Term: 6, IsTransfer: true }));
        node.Receive(new HeartbeatRequest(2, 1, 5, 0, 2));

        Assert.Equal(RaftRole.Candidate, node.Raft.Role);
    }

    [Fact]
    public void A_request_of_an_earlier_term_is_ignored()
    {
        var node = new TestNode(recovered: TestNode.Log(3, term: 9));
        node.Receive(new TransferRequest(2, 1, 5));

        Assert.Equal((RaftRole.Follower, 9), (node.Raft.Role, node.Raft.Term));
    }

    [Fact]
    public void A_learner_ignores_a_transfer_request()
    {
        var node = new TestNode(recovered: RecoveredState.Empty);
        node.Receive(new TransferRequest(2, 1, 5));

        Assert.Equal(RaftRole.Follower, node.Raft.Role);
        Assert.Equal(LogPosition.Origin, node.Raft.Last);
    }

    private static TestNode CreateEstablishedLeader()
    {
        var node = TestNode.CreateLeader();
        node.Acknowledge(2, 2);
        node.Acknowledge(3, 2);
        return node;
    }
}
