using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Messages;

namespace RaftNode.Tests.Raft.Core.Roles;

/// <summary>
/// Tests the leader's guarantee that no other node can become leader for a period of time. Near cache leases depend on this guarantee.
/// </summary>
public sealed class PromiseTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Fact]
    public void A_promise_ends_with_the_lease_of_the_leader()
    {
        var member = TestMember.Leading();
        Assert.Equal(TimeSpan.Zero, member.Raft.Promise(Hour, member.Now));
        member.AnswerHeartbeats(2);
        member.Wait(40);
        Assert.Equal(200, member.Raft.Promise(Hour, member.Now).TotalMilliseconds);
        member.Wait(200);
        Assert.Equal(TimeSpan.Zero, member.Raft.Promise(Hour, member.Now));
    }

    [Fact]
    public void A_transfer_waits_for_the_end_of_the_promise()
    {
        var member = Promising();
        member.Raft.TransferTo(2, member.Now);
        member.Wait(180);
        member.AnswerHeartbeats(2);
        Assert.Empty(member.TakeSent<TransferRequest>());
        Assert.Equal(TimeSpan.Zero, member.Raft.Promise(Hour, member.Now));

        member.Wait(60);
        Assert.Single(member.TakeSent<TransferRequest>());
    }

    [Fact]
    public void A_leader_takes_a_later_term_only_after_its_promise()
    {
        var member = Promising();
        var later = member.Raft.Term + 1;
        member.Receive(new HeartbeatReply(3, TestMember.Id, later, Round: 0));
        member.Receive(new VoteRequest(3, TestMember.Id, later, member.Raft.Last, IsTransfer: false));
        Assert.Empty(member.TakeSent<VoteReply>());
        Assert.Equal(TimeSpan.Zero, member.Raft.Promise(Hour, member.Now));

        member.Wait(240);
        Assert.Equal((RaftRole.Follower, later), (member.Raft.Role, member.Raft.Term));
    }

    [Fact]
    public void A_late_reply_of_a_later_term_does_not_end_the_loyalty_of_a_follower()
    {
        var member = new TestMember();
        member.Wait(250);
        member.Receive(new HeartbeatRequest(2, TestMember.Id, 2, Commit: 0, Round: 1));
        member.Wait(250);
        member.Receive(new PreVoteReply(3, TestMember.Id, 3, IsGranted: false));
        member.Receive(new VoteRequest(3, TestMember.Id, 3, member.Raft.Last, IsTransfer: false));

        Assert.Empty(member.TakeSent<VoteReply>());
    }

    [Fact]
    public void Entries_beyond_the_limit_are_committed_as_soon_as_it_is_raised()
    {
        var member = Promising();
        var (first, second) = (member.Propose().Index, member.Propose().Index);
        member.Raft.LimitCommit(first);
        member.Acknowledge(2, second);
        Assert.Equal(first, member.Raft.Commit);

        member.Raft.LimitCommit(long.MaxValue);
        Assert.Equal(second, member.Raft.Commit);
    }

    private static TestMember Promising()
    {
        var member = TestMember.Leading();
        member.Acknowledge(2, member.Raft.Last.Index);
        member.AnswerHeartbeats(2);
        Assert.Equal(240, member.Raft.Promise(Hour, member.Now).TotalMilliseconds);
        return member;
    }
}
