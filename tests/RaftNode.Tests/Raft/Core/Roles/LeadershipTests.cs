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
        var member = new TestMember();
        member.Campaign();
        member.HasFastDisk = false;
        member.Receive(new VoteReply(2, 1, 2, IsGranted: true));

        var sent = member.TakeSent<AppendRequest>();
        Assert.Equal([2UL, 3UL], sent.Select(request => request.To));
        var expected = new LogEntry(new LogPosition(2, 2), EntryKind.TermStart, default);
        Assert.All(sent, request => Assert.Equal(expected, Assert.Single(request.Entries)));
    }

    [Fact]
    public void An_entry_is_committed_when_a_majority_has_it_on_disk()
    {
        var member = TestMember.Leading(voters: 5);
        member.Acknowledge(2, 2);
        Assert.Equal(0, member.Raft.Commit);
        member.Acknowledge(3, 2);
        Assert.Equal(2, member.Raft.Commit);
        Assert.True(member.Raft.IsEstablishedLeader);
    }

    [Fact]
    public void The_leader_counts_itself_only_once_its_own_disk_has_the_entry()
    {
        var member = TestMember.Leading();
        member.HasFastDisk = false;
        var position = member.Propose();
        member.Acknowledge(2, position.Index);
        Assert.True(member.Raft.Commit < position.Index);
        member.Persist();

        Assert.Equal(position.Index, member.Raft.Commit);
    }

    [Fact]
    public void Others_can_commit_what_the_leader_has_not_on_disk_yet()
    {
        var member = TestMember.Leading();
        member.HasFastDisk = false;
        var position = member.Propose();
        member.Acknowledge(2, position.Index);
        member.Acknowledge(3, position.Index);

        Assert.Equal(position.Index, member.Raft.Commit);
    }

    /// <summary>See Figure 8 in the Raft paper.</summary>
    [Fact]
    public void Entries_of_earlier_terms_are_committed_only_with_one_of_the_leaders_own()
    {
        var member = TestMember.Leading(recovered: TestMember.Log(3, term: 4, 2, 3));
        member.Acknowledge(2, 3);
        Assert.Equal(0, member.Raft.Commit);
        member.Acknowledge(2, 4);

        Assert.Equal(4, member.Raft.Commit);
    }

    [Fact]
    public void Entries_are_sent_without_waiting_for_answers_as_far_as_the_window_goes()
    {
        var member = TestMember.Leading(settings: TestMember.Impatient with { WindowMessages = 3 });
        member.Acknowledge(2, 2);
        member.Sent.Clear();
        for (var i = 0; i < 10; i++)
        {
            member.Propose();
        }

        Assert.Equal([3, 4, 5], member.TakeSent<AppendRequest>().Where(request => request.To == 2).Select(request => request.LastIndex));
        member.Acknowledge(2, 3);
        Assert.Equal(12, Assert.Single(member.TakeSent<AppendRequest>(), request => request.To == 2).LastIndex);
    }

    [Fact]
    public void An_entry_larger_than_the_window_waits_until_those_before_it_have_arrived()
    {
        var member = TestMember.Leading(settings: TestMember.Impatient with { WindowBytes = 3000 });
        member.Acknowledge(2, 2);
        member.Sent.Clear();
        member.Propose();
        member.Propose(new string('a', 10_000));

        Assert.Equal(3, Assert.Single(member.TakeSent<AppendRequest>(), request => request.To == 2).LastIndex);
        member.Acknowledge(2, 3);
        Assert.Equal(4, Assert.Single(member.TakeSent<AppendRequest>(), request => request.To == 2).LastIndex);
    }

    [Fact]
    public void A_large_entry_is_sent_once_however_often_the_member_is_probed()
    {
        var member = TestMember.Leading(settings: TestMember.Impatient with { AppendBytes = 500 });
        member.Acknowledge(2, 2);
        member.Raft.Unreachable(2);
        member.Propose(new string('a', 10_000));
        for (var i = 0; i < 3; i++)
        {
            member.Wait(70);
            member.AnswerHeartbeats(2);
        }

        member.Acknowledge(2, 2);

        Assert.Single(member.TakeSent<AppendRequest>(), request => request is { To: 2, Entries: [{ Index: 3 }] });
    }

    [Fact]
    public void The_window_is_one_of_bytes_too()
    {
        var member = TestMember.Leading(settings: TestMember.Impatient with { WindowBytes = 3000, AppendBytes = 100_000 });
        member.Acknowledge(2, 2);
        member.Sent.Clear();
        for (var i = 0; i < 10; i++)
        {
            member.Propose(new string('a', 1000));
        }

        Assert.Equal(3, member.TakeSent<AppendRequest>().Count(request => request.To == 2));
    }

    [Fact]
    public void Entries_go_together_up_to_a_limit_and_a_larger_one_goes_alone()
    {
        var member = TestMember.Leading(settings: TestMember.Impatient with { AppendBytes = 500 });
        member.Acknowledge(2, 2);
        member.Sent.Clear();
        foreach (var length in (int[])[100, 100, 100, 1000, 100])
        {
            Assert.True(member.Raft.Propose(new byte[length]).IsAccepted);
        }

        member.Take();
        Assert.Equal([3, 1, 1], member.TakeSent<AppendRequest>().Where(request => request.To == 2).Select(request => request.Entries.Count));
    }

    [Fact]
    public void A_member_whose_log_is_not_known_is_sent_one_message_at_a_time()
    {
        var member = TestMember.Leading();
        member.Sent.Clear();
        member.Propose();
        member.Propose();

        Assert.Empty(member.TakeSent<AppendRequest>());
    }

    [Fact]
    public void A_refusal_moves_back_by_terms_and_not_by_entries()
    {
        var member = TestMember.Leading(recovered: TestMember.Log(3, term: 6, 2, 2, 5, 5, 5));
        member.Sent.Clear();
        member.Receive(Refusal(member, 2, index: 6, new LogPosition(4, 5)));
        var request = Assert.Single(member.TakeSent<AppendRequest>());

        Assert.Equal(new LogPosition(2, 3), request.Previous);
        Assert.Equal([4, 5, 6, 7], request.Entries.Select(entry => entry.Index));
    }

    [Fact]
    public void A_late_refusal_of_what_was_acknowledged_since_is_ignored()
    {
        var member = TestMember.Leading(recovered: TestMember.Log(3, term: 6, 2, 2));
        member.Acknowledge(2, 4);
        member.Sent.Clear();
        member.Receive(Refusal(member, 2, index: 3, new LogPosition(1, 1)));

        Assert.Empty(member.Sent);
        Assert.Equal(4, Assert.Single(member.Raft.Progress, progress => progress.Id == 2).Match);
    }

    /// <summary>Scenario F4: the match index must not decrease, because the commit index is computed from it.</summary>
    [Fact]
    public void F4_a_late_acknowledgement_does_not_take_back_a_later_one()
    {
        var member = TestMember.Leading(recovered: TestMember.Log(3, term: 6, 2, 2));
        member.Acknowledge(2, 4);
        member.Acknowledge(2, 2);
        var progress = Assert.Single(member.Raft.Progress, progress => progress.Id == 2);

        Assert.Equal((4, 5), (progress.Match, progress.Next));
    }

    /// <summary>
    /// Log corruption can expose old entries that a later leader had overwritten. The log may then be as long as it was before, or longer.
    /// </summary>
    [Theory]
    [InlineData(2)]
    [InlineData(4)]
    [InlineData(9)]
    public void A_member_that_lost_what_it_acknowledged_is_sent_it_again(long end)
    {
        var member = TestMember.Leading(recovered: TestMember.Log(3, term: 6, 2, 3));
        member.Acknowledge(2, 4);
        member.Sent.Clear();
        member.Receive(Refusal(member, 2, index: 4, new LogPosition(2, end)) with { IsRepairing = true });

        Assert.Equal(new LogPosition(2, 2), Assert.Single(member.TakeSent<AppendRequest>()).Previous);
    }

    /// <summary>This can happen if the follower's disk lost fsynced data, or if its directory was replaced with an older copy.</summary>
    [Fact]
    public void A_member_that_lost_what_it_acknowledged_and_does_not_know_that_is_sent_it_again()
    {
        var member = TestMember.Leading(recovered: TestMember.Log(3, term: 6, 2, 3));
        member.Acknowledge(2, 4);
        member.Raft.Unreachable(2);
        member.Sent.Clear();
        member.Receive(Refusal(member, 2, index: 4, new LogPosition(2, 2)));

        Assert.Equal(new LogPosition(2, 2), Assert.Single(member.TakeSent<AppendRequest>()).Previous);
    }

    /// <summary>An invalid reply from a faulty follower must not crash the leader.</summary>
    [Fact]
    public void Who_answers_for_more_than_it_was_sent_is_not_believed()
    {
        var member = TestMember.Leading();
        member.Propose();
        var commit = member.Raft.Commit;
        member.Acknowledge(2, 99);
        member.Receive(new HeartbeatReply(2, 1, member.Raft.Term, Round: 99));
        member.Receive(new SnapshotReply(2, 1, member.Raft.Term, new LogPosition(1, 99), SnapshotProgress.Installed, 0));

        Assert.Equal((RaftRole.Leader, commit, false), (member.Raft.Role, member.Raft.Commit, member.Raft.HasLease));
        member.Acknowledge(2, 3);
        Assert.Equal(3, member.Raft.Commit);
    }

    [Fact]
    public void A_leader_that_hears_of_no_majority_steps_down()
    {
        var member = TestMember.Leading(voters: 5);
        for (var i = 0; i < 20; i++)
        {
            member.Wait(60);
            member.AnswerHeartbeats(2);
            Assert.Equal(i < 9, member.Raft.Role == RaftRole.Leader);
        }

        Assert.Equal(0UL, member.Raft.Leader);
    }

    [Fact]
    public void A_leader_that_hears_of_a_later_term_steps_down_but_not_for_strangers()
    {
        var member = TestMember.Leading();
        member.Receive(new HeartbeatReply(77, 1, 900, 1));
        Assert.Equal(RaftRole.Leader, member.Raft.Role);
        member.Receive(new HeartbeatReply(3, 1, 9, 1));

        Assert.Equal((RaftRole.Follower, 9), (member.Raft.Role, member.Raft.Term));
    }

    /// <summary>Scenario B21: a leader that has lost its quorum must not accumulate entries until it runs out of memory.</summary>
    [Fact]
    public void B21_a_leader_takes_only_so_much_that_is_not_committed()
    {
        var member = TestMember.Leading(settings: TestMember.Impatient with { UncommittedBytes = 5000 });
        member.Acknowledge(2, 2);
        Assert.True(member.Raft.Propose(new byte[100_000]).IsAccepted);
        Assert.Equal(ProposalRefusal.TooMuchInFlight, member.Raft.Propose(new byte[1]).Refusal);
        member.Take();
        member.Acknowledge(2, 3);

        Assert.True(member.Raft.Propose(new byte[1]).IsAccepted);
        Assert.Equal(ProposalRefusal.TooMuchInFlight, member.Raft.Propose(new byte[5000]).Refusal);
    }

    [Fact]
    public void Only_a_leader_takes_proposals_changes_and_transfers()
    {
        var member = new TestMember();

        Assert.Equal(ProposalRefusal.NotLeader, member.Raft.Propose(default).Refusal);
        Assert.Equal(ChangeRefusal.NotLeader, member.Raft.ChangeMembers(new RemoveMember(3), out _));
        Assert.Equal(TransferRefusal.NotLeader, member.Raft.TransferTo(2, member.Now));
    }

    [Fact]
    public void Lost_messages_are_noticed_by_a_question_with_the_heartbeat()
    {
        var member = TestMember.Leading();
        member.Acknowledge(2, 2);
        member.Propose();
        member.Wait(60);
        member.Sent.Clear();
        member.Wait(60);
        var question = Assert.Single(member.TakeSent<AppendRequest>(), request => request.To == 2);
        Assert.Equal((3, 0), (question.Previous.Index, question.Entries.Count));
        member.Receive(Refusal(member, 2, index: 3, new LogPosition(2, 2)));

        Assert.Equal(3, Assert.Single(member.TakeSent<AppendRequest>(), request => request.To == 2).LastIndex);
    }

    [Fact]
    public void Whom_messages_do_not_reach_is_sent_entries_again_once_it_answers()
    {
        var member = TestMember.Leading();
        member.Acknowledge(2, 2);
        member.Propose();
        member.Raft.Unreachable(2);
        member.Sent.Clear();
        member.Propose();
        Assert.Empty(member.TakeSent<AppendRequest>());
        member.Wait(60);
        member.AnswerHeartbeats(2);

        Assert.Equal([3, 4], Assert.Single(member.TakeSent<AppendRequest>(), request => request.To == 2).Entries.Select(entry => entry.Index));
    }

    [Fact]
    public void Members_that_are_equally_far_are_sent_the_same_entries_in_memory()
    {
        var member = TestMember.Leading();
        member.Acknowledge(2, 2);
        member.Acknowledge(3, 2);
        member.Sent.Clear();
        member.Propose();
        var sent = member.TakeSent<AppendRequest>();

        Assert.Equal(2, sent.Length);
        Assert.Same(sent[0].Entries, sent[1].Entries);
    }

    private static AppendReply Refusal(TestMember leader, ulong from, long index, LogPosition hint) =>
        new(from, 1, leader.Raft.Term, IsAccepted: false, index, hint, IsRepairing: false);
}
