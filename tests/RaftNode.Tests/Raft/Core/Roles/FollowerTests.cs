using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Messages;

namespace RaftNode.Tests.Raft.Core.Roles;

public sealed class FollowerTests
{
    [Fact]
    public void Matching_entries_are_appended_and_acknowledged_once_persisted()
    {
        var node = new TestNode { HasFastDisk = false };
        node.Receive(Append(2, new LogPosition(1, 1), TestNode.Entry(2, 2), TestNode.Entry(2, 3)));

        Assert.Empty(node.Sent);
        node.Persist();
        Assert.Equal(3, Assert.Single(node.TakeSent<AppendReply>()).Index);
        Assert.Equal(new LogPosition(2, 3), node.Raft.Last);
    }

    [Fact]
    public void A_follower_commits_matching_entries_before_the_leader_receives_its_acknowledgment()
    {
        var node = new TestNode(recovered: TestNode.Log(3, term: 2, 2, 2, 2));
        node.Receive(Append(2, new LogPosition(2, 2), TestNode.Entry(2, 3)));
        node.Receive(new HeartbeatRequest(2, TestNode.Id, Term: 2, Commit: 1, Round: 1) { LeaderCommit = 4 });

        Assert.Equal((3, 4), (node.Raft.Commit, node.Raft.Last.Index));
    }

    [Fact]
    public void A_known_leader_commit_index_applies_to_entries_that_arrive_later()
    {
        var node = new TestNode(recovered: TestNode.Log(3, term: 2, 2));
        node.Receive(new HeartbeatRequest(2, TestNode.Id, Term: 2, Commit: 1, Round: 1) { LeaderCommit = 3 });
        node.Receive(new AppendRequest(2, TestNode.Id, Term: 2, new LogPosition(2, 2), Commit: 2, [TestNode.Entry(2, 3)]));

        Assert.Equal(3, node.Raft.Commit);
    }

    [Fact]
    public void Entries_after_a_gap_are_rejected_with_the_last_log_position_as_the_hint()
    {
        var node = new TestNode(recovered: TestNode.Log(3, term: 2, 2, 2));
        var reply = node.Exchange<AppendReply>(Append(2, new LogPosition(2, 9), TestNode.Entry(2, 10)));

        Assert.Equal((false, 9, new LogPosition(2, 3)), (reply.IsAccepted, reply.Index, reply.Hint));
    }

    [Fact]
    public void A_conflicting_append_is_rejected_with_the_last_possible_match_as_the_hint()
    {
        var node = new TestNode(recovered: TestNode.Log(3, term: 5, 2, 2, 4, 4, 4));
        var reply = node.Exchange<AppendReply>(Append(5, new LogPosition(3, 5), TestNode.Entry(5, 6)));

        Assert.Equal((false, 5, new LogPosition(2, 3)), (reply.IsAccepted, reply.Index, reply.Hint));
    }

    [Fact]
    public void Entries_of_a_superseded_leader_are_replaced()
    {
        var node = new TestNode(recovered: TestNode.Log(3, term: 5, 2, 2, 4, 4, 4));
        var reply = node.Exchange<AppendReply>(Append(5, new LogPosition(2, 3), TestNode.Entry(5, 4)));

        Assert.Equal((true, 4), (reply.IsAccepted, reply.Index));
        Assert.Equal(new LogPosition(5, 4), node.Raft.Last);
    }

    [Fact]
    public void Duplicate_entries_do_not_truncate_the_log()
    {
        var node = new TestNode(recovered: TestNode.Log(3, term: 2, 2, 2, 2));
        var reply = node.Exchange<AppendReply>(Append(2, new LogPosition(1, 1), TestNode.Entry(2, 2)));

        Assert.Equal((true, 2), (reply.IsAccepted, reply.Index));
        Assert.Equal(4, node.Raft.Last.Index);
    }

    /// <summary>Scenario F5: entries after the ones in the request may come from a different leader.</summary>
    [Fact]
    public void F5_only_entries_covered_by_the_request_are_acknowledged_and_committed()
    {
        var node = new TestNode(recovered: TestNode.Log(3, term: 2, 2, 2, 2));
        var reply = node.Exchange<AppendReply>(new AppendRequest(2, 1, 3, new LogPosition(2, 2), Commit: 4, []));

        Assert.Equal((true, 2), (reply.IsAccepted, reply.Index));
        Assert.Equal(2, node.Raft.Commit);
    }

    /// <summary>Scenario B7: an append request that was sent before the snapshot arrives late.</summary>
    [Fact]
    public void B7_a_late_append_at_the_beginning_of_the_log_does_nothing_to_a_compacted_follower()
    {
        var node = CreateCompacted();
        var reply = node.Exchange<AppendReply>(
            new AppendRequest(2, 1, 2, LogPosition.Origin, 0, [TestNode.Entry(1, 1), TestNode.Entry(2, 2)]));

        Assert.Equal((true, 2), (reply.IsAccepted, reply.Index));
        Assert.Equal((new LogPosition(2, 3), 3, 3), (node.Raft.Last, node.Raft.Commit, node.Raft.LogStart.Index));
    }

    [Fact]
    public void B7_an_append_that_overlaps_the_snapshot_adds_only_the_new_entries()
    {
        var node = CreateCompacted();
        var entries = new[] { TestNode.Entry(2, 2), TestNode.Entry(2, 3), TestNode.Entry(2, 4) };
        var reply = node.Exchange<AppendReply>(new AppendRequest(2, 1, 2, new LogPosition(1, 1), 4, entries));

        Assert.Equal((true, 4), (reply.IsAccepted, reply.Index));
        Assert.Equal((4, 4), (node.Raft.Last.Index, node.Raft.Commit));
    }

    [Fact]
    public void A_leader_of_an_earlier_term_learns_that_it_was_deposed()
    {
        var node = new TestNode(recovered: TestNode.Log(3, term: 9));

        Assert.Equal(9, node.Exchange<AppendReply>(Append(3, new LogPosition(1, 1))).Term);
        Assert.Equal(9, node.Exchange<HeartbeatReply>(new HeartbeatRequest(2, 1, 3, 0, 1)).Term);
        Assert.Equal(0UL, node.Raft.Leader);
    }

    /// <summary>
    /// Scenario E10: by the time the reply arrives, the sender may be leader of the later term and have restarted its round numbers.
    /// </summary>
    [Fact]
    public void E10_a_reply_to_a_stale_heartbeat_does_not_echo_its_round_number()
    {
        var node = new TestNode(recovered: TestNode.Log(3, term: 9));

        Assert.Equal(0, node.Exchange<HeartbeatReply>(new HeartbeatRequest(2, 1, 3, 0, Round: 55)).Round);
    }

    [Fact]
    public void A_follower_forgets_its_leader_after_the_election_timeout()
    {
        var node = new TestNode();
        node.Receive(new HeartbeatRequest(2, 1, 3, 0, 1));
        Assert.Equal((RaftRole.Follower, 2UL, 3), (node.Raft.Role, node.Raft.Leader, node.Raft.Term));
        node.Wait(299);
        Assert.Equal(RaftRole.Follower, node.Raft.Role);
        node.Wait(302);
        Assert.Equal((RaftRole.PreCandidate, 0UL, 3), (node.Raft.Role, node.Raft.Leader, node.Raft.Term));
    }

    [Fact]
    public void Committed_entries_are_delivered_once_and_in_order()
    {
        var node = new TestNode();
        node.Receive(new AppendRequest(2, 1, 2, new LogPosition(1, 1), 2, [TestNode.Entry(2, 2), TestNode.Entry(2, 3)]));
        Assert.Equal([1, 2], node.Committed.Select(entry => entry.Index));
        node.Receive(new HeartbeatRequest(2, 1, 2, 3, 1));
        node.Receive(new HeartbeatRequest(2, 1, 2, 2, 2));

        Assert.Equal([1, 2, 3], node.Committed.Select(entry => entry.Index));
    }

    [Fact]
    public void An_append_with_an_invalid_entry_sequence_is_ignored()
    {
        var node = new TestNode();
        node.Receive(Append(2, new LogPosition(1, 1), TestNode.Entry(2, 2), TestNode.Entry(2, 4)));
        node.Receive(Append(2, new LogPosition(1, 1), TestNode.Entry(9, 2)));

        Assert.Empty(node.Sent);
        Assert.Equal(1, node.Raft.Last.Index);
    }

    [Fact]
    public void A_sole_voter_contacted_by_an_unknown_leader_stops_permanently()
    {
        var node = new TestNode(recovered: TestNode.Log(1, term: 2, 2));
        node.Wait(1000);
        Assert.Equal(RaftRole.Leader, node.Raft.Role);

        node.Receive(new HeartbeatRequest(2, TestNode.Id, Term: 2, Commit: 0, Round: 1));
        node.Receive(Append(9, new LogPosition(2, 2), TestNode.Entry(9, 3)));
        node.Wait(10_000);

        Assert.Equal((true, RaftRole.Follower, 0UL), (node.Raft.HasDiverged, node.Raft.Role, node.Raft.Leader));
    }

    [Theory]
    [InlineData(nameof(HeartbeatRequest))]
    [InlineData(nameof(AppendRequest))]
    [InlineData(nameof(SnapshotRequest))]
    public void A_deposed_sole_voter_contacted_by_an_unknown_leader_stops_permanently(string message)
    {
        var node = new TestNode(recovered: TestNode.Log(1, term: 2, 2));
        node.Wait(1000);
        node.Receive(new VoteRequest(2, TestNode.Id, Term: 9, new LogPosition(8, 9), IsTransfer: true));
        Assert.Equal((RaftRole.Follower, 3), (node.Raft.Role, node.Raft.Commit));

        node.Receive(message switch
        {
            nameof(HeartbeatRequest) => new HeartbeatRequest(2, TestNode.Id, Term: 9, Commit: 0, Round: 1),
            nameof(AppendRequest) => Append(9, node.Raft.Last, TestNode.Entry(9, 4)),
            _ => new SnapshotRequest(2, TestNode.Id, Term: 9, new LogPosition(8, 9), TestNode.Voters(3), Offset: 0, Total: 1, default),
        });

        Assert.Equal((true, 0UL, 3), (node.Raft.HasDiverged, node.Raft.Leader, node.Raft.Last.Index));
    }

    /// <summary>
    /// The node wrote entry 3 while it was the only voter in term 3. The Raft group has a different entry with the same index and term.
    /// </summary>
    [Fact]
    public void A_restarted_sole_voter_does_not_mistake_its_own_entries_for_those_of_an_unknown_leader()
    {
        var node = new TestNode(recovered: TestNode.Log(1, term: 3, 2, 3));

        node.Receive(new AppendRequest(2, TestNode.Id, Term: 3, new LogPosition(3, 3), Commit: 4, [TestNode.Entry(3, 4)]));

        Assert.Empty(node.Committed);
        Assert.True(node.Raft.HasDiverged);
    }

    [Fact]
    public void A_second_leader_in_the_same_term_violates_an_invariant()
    {
        var node = new TestNode();
        node.Receive(new HeartbeatRequest(2, 1, 3, 0, 1));

        Assert.Throws<InvariantException>(() => node.Receive(new HeartbeatRequest(3, 1, 3, 0, 1)));
    }

    [Fact]
    public void Committed_entries_are_never_truncated()
    {
        var node = new TestNode();
        node.Receive(new AppendRequest(2, 1, 2, new LogPosition(1, 1), 2, [TestNode.Entry(2, 2)]));

        Assert.Throws<InvariantException>(() => node.Receive(Append(3, new LogPosition(3, 2), TestNode.Entry(3, 3))));
    }

    private static TestNode CreateCompacted()
    {
        var node = new TestNode(recovered: TestNode.Log(3, term: 2, 2, 2));
        node.Receive(new AppendRequest(2, 1, 2, new LogPosition(2, 3), 3, []));
        node.Raft.SnapshotTaken(3);
        Assert.Equal(3, node.Raft.Compact(3));
        return node;
    }

    private static AppendRequest Append(long term, LogPosition previous, params LogEntry[] entries) =>
        new(2, 1, term, previous, 0, entries);
}
