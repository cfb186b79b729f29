using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Core.Messages;

namespace RaftNode.Tests.Raft.Core.Roles;

public sealed class LeadershipTests
{
    [Fact]
    public void A_term_starts_with_an_entry_that_is_sent_before_it_is_on_disk()
    {
        var node = new TestNode();
        node.Campaign();
        node.HasFastDisk = false;
        node.Receive(new VoteReply(2, 1, 2, IsGranted: true));

        var sent = node.TakeSent<AppendRequest>();
        Assert.Equal([2UL, 3UL], sent.Select(request => request.To));
        var expected = new LogEntry(new LogPosition(2, 2), EntryKind.TermStart, default);
        Assert.All(sent, request => Assert.Equal(expected, Assert.Single(request.Entries)));
    }

    [Fact]
    public void An_entry_is_committed_when_a_majority_has_it_on_disk()
    {
        var node = TestNode.CreateLeader(voters: 5);
        node.Acknowledge(2, 2);
        Assert.Equal(0, node.Raft.Commit);
        node.Acknowledge(3, 2);
        Assert.Equal(2, node.Raft.Commit);
        Assert.True(node.Raft.IsEstablishedLeader);
    }

    [Fact]
    public void The_leader_counts_itself_only_once_its_own_disk_has_the_entry()
    {
        var node = TestNode.CreateLeader();
        node.HasFastDisk = false;
        var position = node.Propose();
        node.Acknowledge(2, position.Index);
        Assert.True(node.Raft.Commit < position.Index);
        node.Persist();

        Assert.Equal(position.Index, node.Raft.Commit);
    }

    [Fact]
    public void A_quorum_of_followers_can_commit_an_entry_before_the_leader_persists_it()
    {
        var node = TestNode.CreateLeader();
        node.HasFastDisk = false;
        var position = node.Propose();
        node.Acknowledge(2, position.Index);
        node.Acknowledge(3, position.Index);

        Assert.Equal(position.Index, node.Raft.Commit);
    }

    /// <summary>See Figure 8 in the Raft paper.</summary>
    [Fact]
    public void Entries_from_earlier_terms_are_committed_only_with_an_entry_from_the_current_term()
    {
        var node = TestNode.CreateLeader(recovered: TestNode.Log(3, term: 4, 2, 3));
        node.Acknowledge(2, 3);
        Assert.Equal(0, node.Raft.Commit);
        node.Acknowledge(2, 4);

        Assert.Equal(4, node.Raft.Commit);
    }

    [Fact]
    public void Entries_are_pipelined_up_to_the_window_size()
    {
        var node = TestNode.CreateLeader(settings: TestNode.FastSettings with { WindowMessages = 3 });
        node.Acknowledge(2, 2);
        node.Sent.Clear();
        for (var i = 0; i < 10; i++)
        {
            node.Propose();
        }

        Assert.Equal([3, 4, 5], node.TakeSent<AppendRequest>().Where(request => request.To == 2).Select(request => request.LastIndex));
        node.Acknowledge(2, 3);
        Assert.Equal(12, Assert.Single(node.TakeSent<AppendRequest>(), request => request.To == 2).LastIndex);
    }

    [Fact]
    public void An_entry_larger_than_the_window_waits_until_those_before_it_have_arrived()
    {
        var node = TestNode.CreateLeader(settings: TestNode.FastSettings with { WindowBytes = 3000 });
        node.Acknowledge(2, 2);
        node.Sent.Clear();
        node.Propose();
        node.Propose(new string('a', 10_000));

        Assert.Equal(3, Assert.Single(node.TakeSent<AppendRequest>(), request => request.To == 2).LastIndex);
        node.Acknowledge(2, 3);
        Assert.Equal(4, Assert.Single(node.TakeSent<AppendRequest>(), request => request.To == 2).LastIndex);
    }

    [Fact]
    public void A_large_entry_is_sent_once_however_often_the_follower_is_probed()
    {
        var node = TestNode.CreateLeader(settings: TestNode.FastSettings with { AppendBytes = 500 });
        node.Acknowledge(2, 2);
        node.Raft.ReportUnreachable(2);
        node.Propose(new string('a', 10_000));
        for (var i = 0; i < 3; i++)
        {
            node.Wait(70);
            node.ReplyToHeartbeats(2);
        }

        node.Acknowledge(2, 2);

        Assert.Single(node.TakeSent<AppendRequest>(), request => request is { To: 2, Entries: [{ Index: 3 }] });
    }

    [Fact]
    public void The_window_also_limits_bytes_in_flight()
    {
        var node = TestNode.CreateLeader(settings: TestNode.FastSettings with { WindowBytes = 3000, AppendBytes = 100_000 });
        node.Acknowledge(2, 2);
        node.Sent.Clear();
        for (var i = 0; i < 10; i++)
        {
            node.Propose(new string('a', 1000));
        }

        Assert.Equal(3, node.TakeSent<AppendRequest>().Count(request => request.To == 2));
    }

    [Fact]
    public void Entries_are_batched_up_to_a_limit_and_a_larger_entry_is_sent_alone()
    {
        var node = TestNode.CreateLeader(settings: TestNode.FastSettings with { AppendBytes = 500 });
        node.Acknowledge(2, 2);
        node.Sent.Clear();
        foreach (var length in (int[])[100, 100, 100, 1000, 100])
        {
            Assert.True(node.Raft.Propose(new byte[length]).IsAccepted);
        }

        node.DrainEffects();
        Assert.Equal([3, 1, 1], node.TakeSent<AppendRequest>().Where(request => request.To == 2).Select(request => request.Entries.Count));
    }

    [Fact]
    public void A_follower_being_probed_is_sent_one_message_at_a_time()
    {
        var node = TestNode.CreateLeader();
        node.Sent.Clear();
        node.Propose();
        node.Propose();

        Assert.Empty(node.TakeSent<AppendRequest>());
    }

    [Fact]
    public void A_rejection_backtracks_by_term_instead_of_by_entry()
    {
        var node = TestNode.CreateLeader(recovered: TestNode.Log(3, term: 6, 2, 2, 5, 5, 5));
        node.Sent.Clear();
        node.Receive(CreateRejection(node, 2, index: 6, new LogPosition(4, 5)));
        var request = Assert.Single(node.TakeSent<AppendRequest>());

        Assert.Equal(new LogPosition(2, 3), request.Previous);
        Assert.Equal([4, 5, 6, 7], request.Entries.Select(entry => entry.Index));
    }

    [Fact]
    public void A_stale_rejection_of_acknowledged_entries_is_ignored()
    {
        var node = TestNode.CreateLeader(recovered: TestNode.Log(3, term: 6, 2, 2));
        node.Acknowledge(2, 4);
        node.Sent.Clear();
        node.Receive(CreateRejection(node, 2, index: 3, new LogPosition(1, 1)));

        Assert.Empty(node.Sent);
        Assert.Equal(4, Assert.Single(node.Raft.Progress, progress => progress.Id == 2).Match);
    }

    /// <summary>Scenario F4: the match index must not decrease, because the commit index is computed from it.</summary>
    [Fact]
    public void F4_a_stale_acknowledgment_does_not_lower_the_match_index()
    {
        var node = TestNode.CreateLeader(recovered: TestNode.Log(3, term: 6, 2, 2));
        node.Acknowledge(2, 4);
        node.Acknowledge(2, 2);
        var progress = Assert.Single(node.Raft.Progress, progress => progress.Id == 2);

        Assert.Equal((4, 5), (progress.Match, progress.Next));
    }

    /// <summary>
    /// Log corruption can expose old entries that a later leader had overwritten. The log may then be as long as it was before, or longer.
    /// </summary>
    [Theory]
    [InlineData(2)]
    [InlineData(4)]
    [InlineData(9)]
    public void Acknowledged_entries_are_resent_to_a_follower_that_reports_losing_them(long end)
    {
        var node = TestNode.CreateLeader(recovered: TestNode.Log(3, term: 6, 2, 3));
        node.Acknowledge(2, 4);
        node.Sent.Clear();
        node.Receive(CreateRejection(node, 2, index: 4, new LogPosition(2, end)) with { IsRepairing = true });

        Assert.Equal(new LogPosition(2, 2), Assert.Single(node.TakeSent<AppendRequest>()).Previous);
    }

    /// <summary>This can happen if the follower's disk lost fsynced data, or if its directory was replaced with an older copy.</summary>
    [Fact]
    public void Acknowledged_entries_are_resent_to_a_follower_that_silently_lost_them()
    {
        var node = TestNode.CreateLeader(recovered: TestNode.Log(3, term: 6, 2, 3));
        node.Acknowledge(2, 4);
        node.Raft.ReportUnreachable(2);
        node.Sent.Clear();
        node.Receive(CreateRejection(node, 2, index: 4, new LogPosition(2, 2)));

        Assert.Equal(new LogPosition(2, 2), Assert.Single(node.TakeSent<AppendRequest>()).Previous);
    }

    /// <summary>An invalid reply from a faulty follower must not crash the leader.</summary>
    [Fact]
    public void A_reply_that_acknowledges_more_than_was_sent_is_ignored()
    {
        var node = TestNode.CreateLeader();
        node.Propose();
        var commit = node.Raft.Commit;
        node.Acknowledge(2, 99);
        node.Receive(new HeartbeatReply(2, 1, node.Raft.Term, Round: 99));
        node.Receive(new SnapshotReply(2, 1, node.Raft.Term, new LogPosition(1, 99), SnapshotProgress.Installed, 0));

        Assert.Equal((RaftRole.Leader, commit, false), (node.Raft.Role, node.Raft.Commit, node.Raft.HasLease));
        node.Acknowledge(2, 3);
        Assert.Equal(3, node.Raft.Commit);
    }

    [Fact]
    public void A_leader_steps_down_when_it_loses_contact_with_a_majority()
    {
        var node = TestNode.CreateLeader(voters: 5);
        for (var i = 0; i < 20; i++)
        {
            node.Wait(60);
            node.ReplyToHeartbeats(2);
            Assert.Equal(i < 9, node.Raft.Role == RaftRole.Leader);
        }

        Assert.Equal(0UL, node.Raft.Leader);
    }

    [Fact]
    public void A_leader_steps_down_for_a_higher_term_unless_the_sender_is_unknown()
    {
        var node = TestNode.CreateLeader();
        node.Receive(new HeartbeatReply(77, 1, 900, 1));
        Assert.Equal(RaftRole.Leader, node.Raft.Role);
        node.Receive(new HeartbeatReply(3, 1, 9, 1));

        Assert.Equal((RaftRole.Follower, 9), (node.Raft.Role, node.Raft.Term));
    }

    /// <summary>Scenario B21: a leader that has lost its quorum must not accumulate entries until it runs out of memory.</summary>
    [Fact]
    public void B21_a_leader_limits_the_size_of_uncommitted_entries()
    {
        var node = TestNode.CreateLeader(settings: TestNode.FastSettings with { UncommittedBytes = 5000 });
        node.Acknowledge(2, 2);
        Assert.True(node.Raft.Propose(new byte[100_000]).IsAccepted);
        Assert.Equal(ProposalError.TooMuchInFlight, node.Raft.Propose(new byte[1]).Error);
        node.DrainEffects();
        node.Acknowledge(2, 3);

        Assert.True(node.Raft.Propose(new byte[1]).IsAccepted);
        Assert.Equal(ProposalError.TooMuchInFlight, node.Raft.Propose(new byte[5000]).Error);
    }

    [Fact]
    public void Only_a_leader_accepts_proposals_membership_changes_and_transfers()
    {
        var node = new TestNode();

        Assert.Equal(ProposalError.NotLeader, node.Raft.Propose(default).Error);
        Assert.Equal(MembershipError.NotLeader, node.Raft.ChangeMembers(new RemoveMember(3), out _));
        Assert.Equal(TransferError.NotLeader, node.Raft.TransferTo(2, node.Now));
    }

    [Fact]
    public void A_probe_sent_with_the_heartbeat_detects_lost_messages()
    {
        var node = TestNode.CreateLeader();
        node.Acknowledge(2, 2);
        node.Propose();
        node.Wait(60);
        node.Sent.Clear();
        node.Wait(60);
        var probe = Assert.Single(node.TakeSent<AppendRequest>(), request => request.To == 2);
        Assert.Equal((3, 0), (probe.Previous.Index, probe.Entries.Count));
        node.Receive(CreateRejection(node, 2, index: 3, new LogPosition(2, 2)));

        Assert.Equal(3, Assert.Single(node.TakeSent<AppendRequest>(), request => request.To == 2).LastIndex);
    }

    [Fact]
    public void Replication_to_an_unreachable_follower_resumes_when_it_replies()
    {
        var node = TestNode.CreateLeader();
        node.Acknowledge(2, 2);
        node.Propose();
        node.Raft.ReportUnreachable(2);
        node.Sent.Clear();
        node.Propose();
        Assert.Empty(node.TakeSent<AppendRequest>());
        node.Wait(60);
        node.ReplyToHeartbeats(2);

        Assert.Equal(
            [3, 4], Assert.Single(node.TakeSent<AppendRequest>(), request => request.To == 2).Entries.Select(entry => entry.Index));
    }

    [Fact]
    public void Followers_at_the_same_index_share_one_batch_of_entries()
    {
        var node = TestNode.CreateLeader();
        node.Acknowledge(2, 2);
        node.Acknowledge(3, 2);
        node.Sent.Clear();
        node.Propose();
        var sent = node.TakeSent<AppendRequest>();

        Assert.Equal(2, sent.Length);
        Assert.Same(sent[0].Entries, sent[1].Entries);
    }

    private static AppendReply CreateRejection(TestNode leader, ulong from, long index, LogPosition hint) =>
        new(from, 1, leader.Raft.Term, IsAccepted: false, index, hint, IsRepairing: false);
}
