using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Messages;

namespace RaftNode.Tests.Raft.Core.Roles;

public sealed class TransferTests
{
    [Fact]
    public void The_target_is_asked_to_campaign_once_it_has_everything_and_nothing_is_proposed_meanwhile()
    {
        var member = Established();
        var position = member.Propose();
        Assert.Equal(TransferRefusal.None, member.Raft.TransferTo(2, member.Now));
        member.Take();
        Assert.Empty(member.TakeSent<TransferRequest>());
        Assert.Equal(ProposalRefusal.Transferring, member.Raft.Propose(default).Refusal);
        Assert.Equal(TransferRefusal.InProgress, member.Raft.TransferTo(3, member.Now));
        member.Acknowledge(2, position.Index);

        Assert.Equal(2UL, Assert.Single(member.TakeSent<TransferRequest>()).To);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(9)]
    [InlineData(0)]
    public void Only_another_voter_takes_over(ulong target)
    {
        var member = Established();

        Assert.Equal(TransferRefusal.NoOtherVoter, member.Raft.TransferTo(target, member.Now));
        Assert.True(member.Raft.Propose(default).IsAccepted);
    }

    [Fact]
    public void The_request_is_sent_again_while_it_may_be_lost()
    {
        var member = Established();
        member.Raft.TransferTo(2, member.Now);
        member.Take();
        Assert.Single(member.TakeSent<TransferRequest>());
        member.Wait(60);
        Assert.Single(member.TakeSent<TransferRequest>());
    }

    /// <summary>Scenario B18: the transfer target is down or lagging.</summary>
    [Fact]
    public void B18_a_transfer_that_takes_longer_than_an_election_is_given_up()
    {
        var member = Established();
        member.Raft.TransferTo(2, member.Now);
        for (var i = 0; i < 11; i++)
        {
            member.Wait(60);
            member.AnswerHeartbeats(3);
        }

        Assert.Equal([TransferEnd.Aborted], member.Transfers);
        Assert.Equal(0UL, member.Raft.TransferTarget);
        Assert.True(member.Raft.Propose(default).IsAccepted);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_leader_hands_over_whose_own_disk_hangs_while_others_commit(bool doOthersWrite)
    {
        var member = Established();
        member.HasFastDisk = false;
        var position = member.Propose();
        if (doOthersWrite)
        {
            member.Acknowledge(2, position.Index);
            member.Acknowledge(3, position.Index);
        }

        for (var i = 0; i < 11; i++)
        {
            member.Wait(60);
            member.AnswerHeartbeats(2);
            member.AnswerHeartbeats(3);
        }

        Assert.Equal(doOthersWrite, member.TakeSent<TransferRequest>().Length > 0);
    }

    /// <summary>Scenario F2: the leader is deposed during a leadership transfer and is then reelected.</summary>
    [Fact]
    public void F2_a_transfer_ends_with_the_leadership()
    {
        var member = Established();
        member.Raft.TransferTo(2, member.Now);
        member.Receive(new HeartbeatReply(3, 1, member.Raft.Term + 1, 1));
        Assert.Equal([TransferEnd.SteppedDown], member.Transfers);
        member.Campaign();
        member.Receive(new VoteReply(2, 1, member.Raft.Term, IsGranted: true));

        Assert.Equal((RaftRole.Leader, 0UL), (member.Raft.Role, member.Raft.TransferTarget));
        Assert.True(member.Raft.Propose(default).IsAccepted);
    }

    /// <summary>Scenario F8: the target skips the pre-vote, because heartbeats that are still in flight would cancel it.</summary>
    [Fact]
    public void F8_the_target_campaigns_without_asking_first()
    {
        var member = new TestMember();
        member.Receive(new HeartbeatRequest(2, 1, 5, 0, 1));
        member.Sent.Clear();
        member.Receive(new TransferRequest(2, 1, 5));
        Assert.All(member.TakeSent<VoteRequest>(), request => Assert.True(request is { Term: 6, IsTransfer: true }));
        member.Receive(new HeartbeatRequest(2, 1, 5, 0, 2));

        Assert.Equal(RaftRole.Candidate, member.Raft.Role);
    }

    [Fact]
    public void A_request_of_an_earlier_term_is_ignored()
    {
        var member = new TestMember(recovered: TestMember.Log(3, term: 9));
        member.Receive(new TransferRequest(2, 1, 5));

        Assert.Equal((RaftRole.Follower, 9), (member.Raft.Role, member.Raft.Term));
    }

    [Fact]
    public void A_learner_does_not_campaign_though_it_is_asked()
    {
        var member = new TestMember(recovered: RecoveredState.Empty);
        member.Receive(new TransferRequest(2, 1, 5));

        Assert.Equal(RaftRole.Follower, member.Raft.Role);
        Assert.Equal(LogPosition.Origin, member.Raft.Last);
    }

    private static TestMember Established()
    {
        var member = TestMember.Leading();
        member.Acknowledge(2, 2);
        member.Acknowledge(3, 2);
        return member;
    }
}
