using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Messages;

namespace RaftNode.Tests.Raft.Core.Roles;

/// <summary>
/// Tests the leader's guarantee that no other node can become leader for a period of time. Near cache leases depend on this guarantee.
/// </summary>
public sealed class ClientLeaseTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Fact]
    public void A_client_lease_expires_with_the_leader_lease()
    {
        var node = TestNode.CreateLeader();
        Assert.Equal(TimeSpan.Zero, node.Raft.GrantLease(Hour, node.Now));
        node.ReplyToHeartbeats(2);
        node.Wait(40);
        Assert.Equal(200, node.Raft.GrantLease(Hour, node.Now).TotalMilliseconds);
        node.Wait(200);
        Assert.Equal(TimeSpan.Zero, node.Raft.GrantLease(Hour, node.Now));
    }

    [Fact]
    public void A_leadership_transfer_waits_for_client_leases_to_expire()
    {
        var node = CreateLeaderWithLease();
        node.Raft.TransferTo(2, node.Now);
        node.Wait(180);
        node.ReplyToHeartbeats(2);
        Assert.Empty(node.TakeSent<TransferRequest>());
        Assert.Equal(TimeSpan.Zero, node.Raft.GrantLease(Hour, node.Now));

        node.Wait(60);
        Assert.Single(node.TakeSent<TransferRequest>());
    }

    [Fact]
    public void A_leader_adopts_a_higher_term_only_after_client_leases_expire()
    {
        var node = CreateLeaderWithLease();
        var later = node.Raft.Term + 1;
        node.Receive(new HeartbeatReply(3, TestNode.Id, later, Round: 0));
        node.Receive(new VoteRequest(3, TestNode.Id, later, node.Raft.Last, IsTransfer: false));
        Assert.Empty(node.TakeSent<VoteReply>());
        Assert.Equal(TimeSpan.Zero, node.Raft.GrantLease(Hour, node.Now));

        node.Wait(240);
        Assert.Equal((RaftRole.Follower, later), (node.Raft.Role, node.Raft.Term));
    }

    [Fact]
    public void A_late_reply_with_a_higher_term_does_not_end_leader_stickiness()
    {
        var node = new TestNode();
        node.Wait(250);
        node.Receive(new HeartbeatRequest(2, TestNode.Id, 2, Commit: 0, Round: 1));
        node.Wait(250);
        node.Receive(new PreVoteReply(3, TestNode.Id, 3, IsGranted: false));
        node.Receive(new VoteRequest(3, TestNode.Id, 3, node.Raft.Last, IsTransfer: false));

        Assert.Empty(node.TakeSent<VoteReply>());
    }

    [Fact]
    public void Entries_beyond_the_limit_are_committed_as_soon_as_it_is_raised()
    {
        var node = CreateLeaderWithLease();
        var (first, second) = (node.Propose().Index, node.Propose().Index);
        node.Raft.LimitCommit(first);
        node.Acknowledge(2, second);
        Assert.Equal(first, node.Raft.Commit);

        node.Raft.LimitCommit(long.MaxValue);
        Assert.Equal(second, node.Raft.Commit);
    }

    private static TestNode CreateLeaderWithLease()
    {
        var node = TestNode.CreateLeader();
        node.Acknowledge(2, node.Raft.Last.Index);
        node.ReplyToHeartbeats(2);
        Assert.Equal(240, node.Raft.GrantLease(Hour, node.Now).TotalMilliseconds);
        return node;
    }
}
