using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Messages;

namespace RaftNode.Tests.Raft.Core.Roles;

public sealed class ReadTests
{
    [Fact]
    public void A_read_waits_for_a_round_of_heartbeats_that_began_after_it()
    {
        var node = CreateEstablishedLeader();
        node.Wait(60);
        var before = node.TakeSent<HeartbeatRequest>()[^1].Round;
        node.Read(7);
        Assert.True(node.TakeSent<HeartbeatRequest>()[^1].Round > before);
        node.Receive(new HeartbeatReply(2, 1, node.Raft.Term, before));
        Assert.Empty(node.Reads);
        node.Receive(new HeartbeatReply(2, 1, node.Raft.Term, before + 1));

        Assert.Equal(new ReadOutcome(7, IsConfirmed: true, Index: 2), Assert.Single(node.Reads));
    }

    [Fact]
    public void A_read_needs_heartbeat_replies_from_a_majority()
    {
        var node = TestNode.CreateLeader(voters: 5);
        node.Read(7);
        node.ReplyToHeartbeats(2);
        Assert.Empty(node.Reads);
        node.ReplyToHeartbeats(3);
        Assert.Single(node.Reads);
    }

    [Fact]
    public void Replies_from_learners_do_not_confirm_a_read()
    {
        var node = CreateEstablishedLeader();
        Assert.Equal(default, node.Raft.ChangeMembers(new RaftNode.Raft.Core.Membership.AddMember(Simulation.RaftGroup.Member(9)), out _));
        node.DrainEffects();
        node.Read(7);
        var round = node.TakeSent<HeartbeatRequest>()[^1].Round;
        node.Receive(new HeartbeatReply(9, 1, node.Raft.Term, round));

        Assert.Empty(node.Reads);
    }

    /// <summary>Scenario J4: a new leader doesn't know which entries are committed until the first entry of its term is applied.</summary>
    [Fact]
    public void J4_a_read_on_a_new_leader_waits_for_the_first_entry_of_its_term()
    {
        var node = TestNode.CreateLeader(recovered: TestNode.Log(3, term: 4, 2, 3));
        node.Read(7);
        node.ReplyToHeartbeats(2);

        Assert.Equal(4, Assert.Single(node.Reads).Index);
        Assert.Equal(0, node.Raft.Commit);
    }

    /// <summary>Scenario E10: heartbeat replies from an earlier term don't confirm leadership in the current term.</summary>
    [Fact]
    public void E10_pending_reads_fail_on_step_down_and_stale_replies_confirm_nothing()
    {
        var node = CreateEstablishedLeader();
        node.Read(7);
        var (term, round) = (node.Raft.Term, node.TakeSent<HeartbeatRequest>()[^1].Round);
        node.Receive(new HeartbeatRequest(3, 1, term + 1, 0, 1));
        Assert.Equal(new ReadOutcome(7, IsConfirmed: false, Index: 2), Assert.Single(node.Reads));
        node.Reads.Clear();

        node.Campaign();
        node.Receive(new VoteReply(2, 1, node.Raft.Term, IsGranted: true));
        Assert.Equal(RaftRole.Leader, node.Raft.Role);
        node.Read(8);
        node.Receive(new HeartbeatReply(2, 1, term, round + 100));
        Assert.Empty(node.Reads);
        node.ReplyToHeartbeats(2);
        Assert.True(Assert.Single(node.Reads).IsConfirmed);
    }

    [Fact]
    public void Reads_share_heartbeat_rounds_and_the_rounds_in_flight_are_limited()
    {
        var node = CreateEstablishedLeader(TestNode.FastSettings with { MaxReadRounds = 2 });
        node.Wait(1);
        node.Sent.Clear();
        for (var token = 0; token < 100; token++)
        {
            node.Read(token);
        }

        Assert.Equal(2, node.Sent.OfType<HeartbeatRequest>().Count(request => request.To == 2));
        node.ReplyToHeartbeats(2);
        node.ReplyToHeartbeats(2);
        Assert.Equal(Enumerable.Range(0, 100), node.Reads.Select(read => (int)read.Token));
    }

    [Fact]
    public void A_lease_confirms_reads_immediately_and_expires_before_an_election_is_possible()
    {
        var node = CreateEstablishedLeader();
        node.Wait(60);
        node.ReplyToHeartbeats(2);
        node.Wait(239);
        node.Read(7, mayUseLease: true);
        Assert.True(Assert.Single(node.Reads).IsConfirmed);

        node.Wait(1);
        node.Read(8, mayUseLease: true);
        Assert.Single(node.Reads);
        Assert.False(node.Raft.HasLease);
    }

    /// <summary>
    /// Scenario B5: a lease starts when the heartbeats are sent, because a follower's timer may start long before its reply arrives.
    /// </summary>
    [Fact]
    public void B5_a_lease_counts_from_when_the_round_was_sent()
    {
        var node = CreateEstablishedLeader();
        node.Wait(60);
        var round = node.TakeSent<HeartbeatRequest>()[^1].Round;
        node.Wait(200);
        node.Receive(new HeartbeatReply(2, 1, node.Raft.Term, round));
        Assert.True(node.Raft.HasLease);
        node.Wait(40);

        Assert.False(node.Raft.HasLease);
    }

    /// <summary>
    /// Scenario B5: the target of a leadership transfer can be elected even while other nodes still receive the leader's heartbeats.
    /// </summary>
    [Fact]
    public void B5_the_lease_is_invalid_during_and_after_an_attempted_leadership_transfer()
    {
        var node = CreateEstablishedLeader();
        node.ReplyToHeartbeats(2);
        Assert.True(node.Raft.HasLease);
        Assert.Equal(TransferError.None, node.Raft.TransferTo(2, node.Now));
        node.DrainEffects();
        Assert.Single(node.TakeSent<TransferRequest>());
        Assert.False(node.Raft.HasLease);

        for (var i = 0; i < 12; i++)
        {
            node.Wait(60);
            node.ReplyToHeartbeats(2);
            node.ReplyToHeartbeats(3);
        }

        Assert.Equal([TransferResult.Aborted], node.Transfers);
        Assert.Equal(RaftRole.Leader, node.Raft.Role);
        Assert.False(node.Raft.HasLease);
    }

    [Fact]
    public void The_limit_on_pending_reads_rejects_follower_reads_but_not_local_reads()
    {
        var node = CreateEstablishedLeader(TestNode.FastSettings with { MaxWaitingReads = 3 });
        for (var number = 1; number <= 4; number++)
        {
            node.Receive(new ReadIndexRequest(2, 1, node.Raft.Term, number));
        }

        node.Read(5);

        Assert.Equal(4, Assert.Single(node.TakeSent<ReadIndexReply>()).Number);
        Assert.Empty(node.Reads);
    }

    [Fact]
    public void A_follower_gets_the_read_index_from_its_leader()
    {
        var node = CreateFollower();
        node.Read(7);
        var request = Assert.Single(node.TakeSent<ReadIndexRequest>());
        Assert.Equal(2UL, request.To);
        node.Receive(new ReadIndexReply(2, 1, 2, request.Number, IsConfirmed: true, Index: 3));

        Assert.Equal(new ReadOutcome(7, IsConfirmed: true, Index: 3), Assert.Single(node.Reads));
        Assert.Equal(2, node.Raft.Commit);
    }

    [Fact]
    public void A_follower_read_fails_on_timeout_or_leader_change()
    {
        var node = CreateFollower();
        node.Read(7);
        var request = Assert.Single(node.TakeSent<ReadIndexRequest>());
        for (var i = 0; i < 7; i++)
        {
            node.Wait(99);
            node.Receive(new HeartbeatRequest(2, 1, 2, 0, 1));
        }

        Assert.False(Assert.Single(node.Reads).IsConfirmed);
        node.Receive(new ReadIndexReply(2, 1, 2, request.Number, IsConfirmed: true, Index: 3));
        node.Read(8);
        node.Receive(new HeartbeatRequest(3, 1, 3, 0, 1));

        Assert.Equal([7, 8], node.Reads.Select(read => read.Token));
        Assert.All(node.Reads, read => Assert.False(read.IsConfirmed));
    }

    /// <summary>If request numbers were reused after a restart, a late reply to an old request could supply a stale read index.</summary>
    [Fact]
    public void Read_index_request_numbers_differ_across_restarts()
    {
        var numbers = new HashSet<long>();
        for (var run = 0; run < 10; run++)
        {
            var node = CreateFollower(run);
            node.Read(7);
            Assert.True(numbers.Add(Assert.Single(node.TakeSent<ReadIndexRequest>()).Number));
        }
    }

    [Fact]
    public void Without_a_leader_a_read_is_rejected_immediately()
    {
        var node = new TestNode();
        node.Read(7);

        Assert.False(Assert.Single(node.Reads).IsConfirmed);
    }

    [Fact]
    public void A_leader_gives_a_follower_only_a_committed_read_index()
    {
        var node = TestNode.CreateLeader();
        Assert.False(node.Exchange<ReadIndexReply>(new ReadIndexRequest(3, 1, 2, 50)).IsConfirmed);
        node.Acknowledge(2, 2);
        node.Sent.Clear();
        node.Receive(new ReadIndexRequest(3, 1, 2, 51));
        Assert.Empty(node.TakeSent<ReadIndexReply>());
        node.ReplyToHeartbeats(2);

        Assert.Equal(new ReadIndexReply(1, 3, 2, 51, IsConfirmed: true, Index: 2), Assert.Single(node.TakeSent<ReadIndexReply>()));
    }

    private static TestNode CreateEstablishedLeader(RaftSettings? settings = null)
    {
        var node = TestNode.CreateLeader(settings: settings);
        node.Acknowledge(2, 2);
        node.ReplyToHeartbeats(2);
        node.Sent.Clear();
        return node;
    }

    private static TestNode CreateFollower(int seed = 1)
    {
        var node = new TestNode(seed: seed);
        node.Receive(new AppendRequest(2, 1, 2, new LogPosition(1, 1), 1, [TestNode.Entry(2, 2)]));
        node.Sent.Clear();
        return node;
    }
}
