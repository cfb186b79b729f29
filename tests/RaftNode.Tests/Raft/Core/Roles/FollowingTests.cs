using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Messages;

namespace RaftNode.Tests.Raft.Core.Roles;

public sealed class FollowingTests
{
    [Fact]
    public void Entries_are_taken_where_they_fit_and_acknowledged_once_they_are_on_disk()
    {
        var member = new TestMember { HasFastDisk = false };
        member.Receive(Append(2, new LogPosition(1, 1), TestMember.Entry(2, 2), TestMember.Entry(2, 3)));

        Assert.Empty(member.Sent);
        member.Persist();
        Assert.Equal(3, Assert.Single(member.TakeSent<AppendReply>()).Index);
        Assert.Equal(new LogPosition(2, 3), member.Raft.Last);
    }

    [Fact]
    public void What_is_known_to_be_the_leaders_log_is_committed_as_far_as_that_says_before_it_has_the_acknowledgement()
    {
        var member = new TestMember(recovered: TestMember.Log(3, term: 2, 2, 2, 2));
        member.Receive(Append(2, new LogPosition(2, 2), TestMember.Entry(2, 3)));
        member.Receive(new HeartbeatRequest(2, TestMember.Id, Term: 2, Commit: 1, Round: 1) { LeaderCommit = 4 });

        Assert.Equal((3, 4), (member.Raft.Commit, member.Raft.Last.Index));
    }

    [Fact]
    public void What_was_told_to_be_committed_counts_for_entries_that_come_later()
    {
        var member = new TestMember(recovered: TestMember.Log(3, term: 2, 2));
        member.Receive(new HeartbeatRequest(2, TestMember.Id, Term: 2, Commit: 1, Round: 1) { LeaderCommit = 3 });
        member.Receive(new AppendRequest(2, TestMember.Id, Term: 2, new LogPosition(2, 2), Commit: 2, [TestMember.Entry(2, 3)]));

        Assert.Equal(3, member.Raft.Commit);
    }

    [Fact]
    public void Entries_after_a_gap_are_refused_with_the_end_of_the_log()
    {
        var member = new TestMember(recovered: TestMember.Log(3, term: 2, 2, 2));
        var reply = member.Ask<AppendReply>(Append(2, new LogPosition(2, 9), TestMember.Entry(2, 10)));

        Assert.Equal((false, 9, new LogPosition(2, 3)), (reply.IsAccepted, reply.Index, reply.Hint));
    }

    [Fact]
    public void A_log_that_parts_from_the_leaders_is_refused_with_the_last_entry_that_can_be_common()
    {
        var member = new TestMember(recovered: TestMember.Log(3, term: 5, 2, 2, 4, 4, 4));
        var reply = member.Ask<AppendReply>(Append(5, new LogPosition(3, 5), TestMember.Entry(5, 6)));

        Assert.Equal((false, 5, new LogPosition(2, 3)), (reply.IsAccepted, reply.Index, reply.Hint));
    }

    [Fact]
    public void Entries_of_a_superseded_leader_are_replaced()
    {
        var member = new TestMember(recovered: TestMember.Log(3, term: 5, 2, 2, 4, 4, 4));
        var reply = member.Ask<AppendReply>(Append(5, new LogPosition(2, 3), TestMember.Entry(5, 4)));

        Assert.Equal((true, 4), (reply.IsAccepted, reply.Index));
        Assert.Equal(new LogPosition(5, 4), member.Raft.Last);
    }

    [Fact]
    public void Entries_that_are_there_already_do_not_cut_off_what_follows()
    {
        var member = new TestMember(recovered: TestMember.Log(3, term: 2, 2, 2, 2));
        var reply = member.Ask<AppendReply>(Append(2, new LogPosition(1, 1), TestMember.Entry(2, 2)));

        Assert.Equal((true, 2), (reply.IsAccepted, reply.Index));
        Assert.Equal(4, member.Raft.Last.Index);
    }

    /// <summary>Scenario F5: entries after the ones in the request may come from a different leader.</summary>
    [Fact]
    public void F5_only_what_was_sent_is_acknowledged_and_committed()
    {
        var member = new TestMember(recovered: TestMember.Log(3, term: 2, 2, 2, 2));
        var reply = member.Ask<AppendReply>(new AppendRequest(2, 1, 3, new LogPosition(2, 2), Commit: 4, []));

        Assert.Equal((true, 2), (reply.IsAccepted, reply.Index));
        Assert.Equal(2, member.Raft.Commit);
    }

    /// <summary>Scenario B7: an append request that was sent before the snapshot arrives late.</summary>
    [Fact]
    public void B7_a_late_append_at_the_beginning_of_the_log_does_nothing_to_a_compacted_follower()
    {
        var member = Compacted();
        var reply = member.Ask<AppendReply>(new AppendRequest(2, 1, 2, LogPosition.Origin, 0, [TestMember.Entry(1, 1), TestMember.Entry(2, 2)]));

        Assert.Equal((true, 2), (reply.IsAccepted, reply.Index));
        Assert.Equal((new LogPosition(2, 3), 3, 3), (member.Raft.Last, member.Raft.Commit, member.Raft.LogStart.Index));
    }

    [Fact]
    public void B7_an_append_that_reaches_over_the_snapshot_adds_only_what_is_new()
    {
        var member = Compacted();
        var entries = new[] { TestMember.Entry(2, 2), TestMember.Entry(2, 3), TestMember.Entry(2, 4) };
        var reply = member.Ask<AppendReply>(new AppendRequest(2, 1, 2, new LogPosition(1, 1), 4, entries));

        Assert.Equal((true, 4), (reply.IsAccepted, reply.Index));
        Assert.Equal((4, 4), (member.Raft.Last.Index, member.Raft.Commit));
    }

    [Fact]
    public void A_leader_of_an_earlier_term_learns_that_it_was_deposed()
    {
        var member = new TestMember(recovered: TestMember.Log(3, term: 9));

        Assert.Equal(9, member.Ask<AppendReply>(Append(3, new LogPosition(1, 1))).Term);
        Assert.Equal(9, member.Ask<HeartbeatReply>(new HeartbeatRequest(2, 1, 3, 0, 1)).Term);
        Assert.Equal(0UL, member.Raft.Leader);
    }

    /// <summary>
    /// Scenario E10: by the time the reply arrives, the sender may be leader of the later term and have restarted its round numbers.
    /// </summary>
    [Fact]
    public void E10_a_round_of_an_earlier_term_is_not_answered_with_its_number()
    {
        var member = new TestMember(recovered: TestMember.Log(3, term: 9));

        Assert.Equal(0, member.Ask<HeartbeatReply>(new HeartbeatRequest(2, 1, 3, 0, Round: 55)).Round);
    }

    [Fact]
    public void A_leader_is_followed_and_forgotten_when_it_is_silent()
    {
        var member = new TestMember();
        member.Receive(new HeartbeatRequest(2, 1, 3, 0, 1));
        Assert.Equal((RaftRole.Follower, 2UL, 3), (member.Raft.Role, member.Raft.Leader, member.Raft.Term));
        member.Wait(299);
        Assert.Equal(RaftRole.Follower, member.Raft.Role);
        member.Wait(302);
        Assert.Equal((RaftRole.PreCandidate, 0UL, 3), (member.Raft.Role, member.Raft.Leader, member.Raft.Term));
    }

    [Fact]
    public void Committed_entries_come_out_once_and_in_order()
    {
        var member = new TestMember();
        member.Receive(new AppendRequest(2, 1, 2, new LogPosition(1, 1), 2, [TestMember.Entry(2, 2), TestMember.Entry(2, 3)]));
        Assert.Equal([1, 2], member.Committed.Select(entry => entry.Index));
        member.Receive(new HeartbeatRequest(2, 1, 2, 3, 1));
        member.Receive(new HeartbeatRequest(2, 1, 2, 2, 2));

        Assert.Equal([1, 2, 3], member.Committed.Select(entry => entry.Index));
    }

    [Fact]
    public void Entries_that_do_not_follow_each_other_are_not_taken()
    {
        var member = new TestMember();
        member.Receive(Append(2, new LogPosition(1, 1), TestMember.Entry(2, 2), TestMember.Entry(2, 4)));
        member.Receive(Append(2, new LogPosition(1, 1), TestMember.Entry(9, 2)));

        Assert.Empty(member.Sent);
        Assert.Equal(1, member.Raft.Last.Index);
    }

    [Fact]
    public void A_sole_voter_that_hears_an_unknown_leader_stops_for_good()
    {
        var member = new TestMember(recovered: TestMember.Log(1, term: 2, 2));
        member.Wait(1000);
        Assert.Equal(RaftRole.Leader, member.Raft.Role);

        member.Receive(new HeartbeatRequest(2, TestMember.Id, Term: 2, Commit: 0, Round: 1));
        member.Receive(Append(9, new LogPosition(2, 2), TestMember.Entry(9, 3)));
        member.Wait(10_000);

        Assert.Equal((true, RaftRole.Follower, 0UL), (member.Raft.HasDiverged, member.Raft.Role, member.Raft.Leader));
    }

    [Theory]
    [InlineData(nameof(HeartbeatRequest))]
    [InlineData(nameof(AppendRequest))]
    [InlineData(nameof(SnapshotRequest))]
    public void A_deposed_sole_voter_that_hears_an_unknown_leader_stops_for_good(string message)
    {
        var member = new TestMember(recovered: TestMember.Log(1, term: 2, 2));
        member.Wait(1000);
        member.Receive(new VoteRequest(2, TestMember.Id, Term: 9, new LogPosition(8, 9), IsTransfer: true));
        Assert.Equal((RaftRole.Follower, 3), (member.Raft.Role, member.Raft.Commit));

        member.Receive(message switch
        {
            nameof(HeartbeatRequest) => new HeartbeatRequest(2, TestMember.Id, Term: 9, Commit: 0, Round: 1),
            nameof(AppendRequest) => Append(9, member.Raft.Last, TestMember.Entry(9, 4)),
            _ => new SnapshotRequest(2, TestMember.Id, Term: 9, new LogPosition(8, 9), TestMember.Voters(3), Offset: 0, Total: 1, default),
        });

        Assert.Equal((true, 0UL, 3), (member.Raft.HasDiverged, member.Raft.Leader, member.Raft.Last.Index));
    }

    /// <summary>
    /// The node wrote entry 3 while it was the only voter in term 3. The Raft group has a different entry with the same index and term.
    /// </summary>
    [Fact]
    public void A_restarted_sole_voter_does_not_mistake_its_own_entries_for_those_of_an_unknown_leader()
    {
        var member = new TestMember(recovered: TestMember.Log(1, term: 3, 2, 3));

        member.Receive(new AppendRequest(2, TestMember.Id, Term: 3, new LogPosition(3, 3), Commit: 4, [TestMember.Entry(3, 4)]));

        Assert.Empty(member.Committed);
        Assert.True(member.Raft.HasDiverged);
    }

    [Fact]
    public void A_second_leader_in_a_term_ends_the_member()
    {
        var member = new TestMember();
        member.Receive(new HeartbeatRequest(2, 1, 3, 0, 1));

        Assert.Throws<InvariantException>(() => member.Receive(new HeartbeatRequest(3, 1, 3, 0, 1)));
    }

    [Fact]
    public void What_is_committed_is_never_truncated()
    {
        var member = new TestMember();
        member.Receive(new AppendRequest(2, 1, 2, new LogPosition(1, 1), 2, [TestMember.Entry(2, 2)]));

        Assert.Throws<InvariantException>(() => member.Receive(Append(3, new LogPosition(3, 2), TestMember.Entry(3, 3))));
    }

    private static TestMember Compacted()
    {
        var member = new TestMember(recovered: TestMember.Log(3, term: 2, 2, 2));
        member.Receive(new AppendRequest(2, 1, 2, new LogPosition(2, 3), 3, []));
        member.Raft.SnapshotTaken(3);
        Assert.Equal(3, member.Raft.Compact(3));
        return member;
    }

    private static AppendRequest Append(long term, LogPosition previous, params LogEntry[] entries) => new(2, 1, term, previous, 0, entries);
}
