using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Messages;

namespace RaftNode.Tests.Raft.Core.Roles;

public sealed class ReadTests
{
    [Fact]
    public void A_read_waits_for_a_round_of_heartbeats_that_began_after_it()
    {
        var member = Established();
        member.Wait(60);
        var before = member.TakeSent<HeartbeatRequest>()[^1].Round;
        member.Read(7);
        Assert.True(member.TakeSent<HeartbeatRequest>()[^1].Round > before);
        member.Receive(new HeartbeatReply(2, 1, member.Raft.Term, before));
        Assert.Empty(member.Reads);
        member.Receive(new HeartbeatReply(2, 1, member.Raft.Term, before + 1));

        Assert.Equal(new ReadOutcome(7, IsConfirmed: true, Index: 2), Assert.Single(member.Reads));
    }

    [Fact]
    public void A_read_needs_the_answers_of_a_majority()
    {
        var member = TestMember.Leading(voters: 5);
        member.Read(7);
        member.AnswerHeartbeats(2);
        Assert.Empty(member.Reads);
        member.AnswerHeartbeats(3);
        Assert.Single(member.Reads);
    }

    [Fact]
    public void Answers_of_learners_do_not_confirm_a_read()
    {
        var member = Established();
        Assert.Equal(default, member.Raft.ChangeMembers(new RaftNode.Raft.Core.Membership.AddMember(Simulation.RaftGroup.Member(9)), out _));
        member.Take();
        member.Read(7);
        var round = member.TakeSent<HeartbeatRequest>()[^1].Round;
        member.Receive(new HeartbeatReply(9, 1, member.Raft.Term, round));

        Assert.Empty(member.Reads);
    }

    /// <summary>Scenario J4: a new leader doesn't know which entries are committed until the first entry of its term is applied.</summary>
    [Fact]
    public void J4_a_read_of_a_new_leader_waits_for_the_first_entry_of_its_term()
    {
        var member = TestMember.Leading(recovered: TestMember.Log(3, term: 4, 2, 3));
        member.Read(7);
        member.AnswerHeartbeats(2);

        Assert.Equal(4, Assert.Single(member.Reads).Index);
        Assert.Equal(0, member.Raft.Commit);
    }

    /// <summary>Scenario E10: heartbeat replies from an earlier term don't confirm leadership in the current term.</summary>
    [Fact]
    public void E10_reads_end_with_the_leadership_and_late_answers_confirm_nothing()
    {
        var member = Established();
        member.Read(7);
        var (term, round) = (member.Raft.Term, member.TakeSent<HeartbeatRequest>()[^1].Round);
        member.Receive(new HeartbeatRequest(3, 1, term + 1, 0, 1));
        Assert.Equal(new ReadOutcome(7, IsConfirmed: false, Index: 2), Assert.Single(member.Reads));
        member.Reads.Clear();

        member.Campaign();
        member.Receive(new VoteReply(2, 1, member.Raft.Term, IsGranted: true));
        Assert.Equal(RaftRole.Leader, member.Raft.Role);
        member.Read(8);
        member.Receive(new HeartbeatReply(2, 1, term, round + 100));
        Assert.Empty(member.Reads);
        member.AnswerHeartbeats(2);
        Assert.True(Assert.Single(member.Reads).IsConfirmed);
    }

    [Fact]
    public void Many_reads_share_a_round_and_few_rounds_are_under_way()
    {
        var member = Established(TestMember.Impatient with { MaxReadRounds = 2 });
        member.Wait(1);
        member.Sent.Clear();
        for (var token = 0; token < 100; token++)
        {
            member.Read(token);
        }

        Assert.Equal(2, member.Sent.OfType<HeartbeatRequest>().Count(request => request.To == 2));
        member.AnswerHeartbeats(2);
        member.AnswerHeartbeats(2);
        Assert.Equal(Enumerable.Range(0, 100), member.Reads.Select(read => (int)read.Token));
    }

    [Fact]
    public void A_lease_answers_at_once_and_ends_before_others_may_elect()
    {
        var member = Established();
        member.Wait(60);
        member.AnswerHeartbeats(2);
        member.Wait(239);
        member.Read(7, mayUseLease: true);
        Assert.True(Assert.Single(member.Reads).IsConfirmed);

        member.Wait(1);
        member.Read(8, mayUseLease: true);
        Assert.Single(member.Reads);
        Assert.False(member.Raft.HasLease);
    }

    /// <summary>
    /// Scenario B5: a lease starts when the heartbeats are sent, because a follower's timer may start long before its reply arrives.
    /// </summary>
    [Fact]
    public void B5_a_lease_counts_from_when_the_round_was_sent()
    {
        var member = Established();
        member.Wait(60);
        var round = member.TakeSent<HeartbeatRequest>()[^1].Round;
        member.Wait(200);
        member.Receive(new HeartbeatReply(2, 1, member.Raft.Term, round));
        Assert.True(member.Raft.HasLease);
        member.Wait(40);

        Assert.False(member.Raft.HasLease);
    }

    /// <summary>
    /// Scenario B5: the target of a leadership transfer can be elected even while other nodes still receive the leader's heartbeats.
    /// </summary>
    [Fact]
    public void B5_no_lease_holds_while_handing_over_nor_after_it_was_tried()
    {
        var member = Established();
        member.AnswerHeartbeats(2);
        Assert.True(member.Raft.HasLease);
        Assert.Equal(TransferRefusal.None, member.Raft.TransferTo(2, member.Now));
        member.Take();
        Assert.Single(member.TakeSent<TransferRequest>());
        Assert.False(member.Raft.HasLease);

        for (var i = 0; i < 12; i++)
        {
            member.Wait(60);
            member.AnswerHeartbeats(2);
            member.AnswerHeartbeats(3);
        }

        Assert.Equal([TransferEnd.Aborted], member.Transfers);
        Assert.Equal(RaftRole.Leader, member.Raft.Role);
        Assert.False(member.Raft.HasLease);
    }

    [Fact]
    public void Reads_of_followers_that_wait_are_bounded_and_the_leaders_own_are_never_refused()
    {
        var member = Established(TestMember.Impatient with { MaxWaitingReads = 3 });
        for (var number = 1; number <= 4; number++)
        {
            member.Receive(new ReadIndexRequest(2, 1, member.Raft.Term, number));
        }

        member.Read(5);

        Assert.Equal(4, Assert.Single(member.TakeSent<ReadIndexReply>()).Number);
        Assert.Empty(member.Reads);
    }

    [Fact]
    public void A_follower_asks_its_leader_and_reads_when_it_is_as_far()
    {
        var member = Following();
        member.Read(7);
        var request = Assert.Single(member.TakeSent<ReadIndexRequest>());
        Assert.Equal(2UL, request.To);
        member.Receive(new ReadIndexReply(2, 1, 2, request.Number, IsConfirmed: true, Index: 3));

        Assert.Equal(new ReadOutcome(7, IsConfirmed: true, Index: 3), Assert.Single(member.Reads));
        Assert.Equal(2, member.Raft.Commit);
    }

    [Fact]
    public void A_followers_read_is_refused_when_no_answer_comes_or_the_leader_changes()
    {
        var member = Following();
        member.Read(7);
        var request = Assert.Single(member.TakeSent<ReadIndexRequest>());
        for (var i = 0; i < 7; i++)
        {
            member.Wait(99);
            member.Receive(new HeartbeatRequest(2, 1, 2, 0, 1));
        }

        Assert.False(Assert.Single(member.Reads).IsConfirmed);
        member.Receive(new ReadIndexReply(2, 1, 2, request.Number, IsConfirmed: true, Index: 3));
        member.Read(8);
        member.Receive(new HeartbeatRequest(3, 1, 3, 0, 1));

        Assert.Equal([7, 8], member.Reads.Select(read => read.Token));
        Assert.All(member.Reads, read => Assert.False(read.IsConfirmed));
    }

    /// <summary>If request numbers were reused after a restart, a late reply to an old request could supply a stale read index.</summary>
    [Fact]
    public void Questions_of_two_runs_of_a_follower_have_different_numbers()
    {
        var numbers = new HashSet<long>();
        for (var run = 0; run < 10; run++)
        {
            var member = Following(run);
            member.Read(7);
            Assert.True(numbers.Add(Assert.Single(member.TakeSent<ReadIndexRequest>()).Number));
        }
    }

    [Fact]
    public void Without_a_leader_a_read_is_refused_at_once()
    {
        var member = new TestMember();
        member.Read(7);

        Assert.False(Assert.Single(member.Reads).IsConfirmed);
    }

    [Fact]
    public void A_leader_answers_a_follower_only_with_what_is_committed()
    {
        var member = TestMember.Leading();
        Assert.False(member.Ask<ReadIndexReply>(new ReadIndexRequest(3, 1, 2, 50)).IsConfirmed);
        member.Acknowledge(2, 2);
        member.Sent.Clear();
        member.Receive(new ReadIndexRequest(3, 1, 2, 51));
        Assert.Empty(member.TakeSent<ReadIndexReply>());
        member.AnswerHeartbeats(2);

        Assert.Equal(new ReadIndexReply(1, 3, 2, 51, IsConfirmed: true, Index: 2), Assert.Single(member.TakeSent<ReadIndexReply>()));
    }

    private static TestMember Established(RaftSettings? settings = null)
    {
        var member = TestMember.Leading(settings: settings);
        member.Acknowledge(2, 2);
        member.AnswerHeartbeats(2);
        member.Sent.Clear();
        return member;
    }

    private static TestMember Following(int seed = 1)
    {
        var member = new TestMember(seed: seed);
        member.Receive(new AppendRequest(2, 1, 2, new LogPosition(1, 1), 1, [TestMember.Entry(2, 2)]));
        member.Sent.Clear();
        return member;
    }
}
