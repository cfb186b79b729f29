using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Messages;

namespace RaftNode.Tests.Raft.Core.Roles;

/// <summary>
/// Tests that the leader replicates immediately to just enough voters for a quorum, and to the remaining voters after a short delay.
/// </summary>
public sealed class FirstVoterTests
{
    private static readonly TimeSpan Delay = TimeSpan.FromMilliseconds(5);

    private static readonly TimeSpan CommittedDelay = TimeSpan.FromMilliseconds(20);

    private static readonly RaftSettings Settings = TestMember.Impatient with { SpareVoterDelay = Delay, CommittedDelay = CommittedDelay };

    [Theory]
    [InlineData(3, 1)]
    [InlineData(4, 2)]
    [InlineData(5, 2)]
    public void As_many_voters_get_an_entry_at_once_as_make_a_majority_with_the_leader(int voters, int first)
    {
        var leader = Leading(voters);
        leader.Propose("one");

        Assert.Equal(first, leader.TakeSent<AppendRequest>().Length);
    }

    [Fact]
    public void The_others_get_what_has_gathered_and_is_committed_a_moment_later()
    {
        var leader = Leading();
        var one = leader.Propose("one");
        var first = Assert.Single(leader.TakeSent<AppendRequest>());
        leader.Acknowledge(first.To, one.Index);
        var two = leader.Propose("two");
        leader.Acknowledge(first.To, two.Index);
        leader.Sent.Clear();

        Assert.Equal(leader.Now + CommittedDelay, leader.Raft.NextDeadline);
        leader.Wait(CommittedDelay.TotalMilliseconds);

        var late = Assert.Single(leader.TakeSent<AppendRequest>());
        Assert.NotEqual(first.To, late.To);
        Assert.Equal([one.Index, two.Index], late.Entries.Select(entry => entry.Index));
        Assert.Equal(two.Index, late.Commit);
    }

    [Fact]
    public void The_others_get_an_entry_sooner_that_the_first_do_not_acknowledge()
    {
        var leader = Leading();
        var one = leader.Propose("one");
        var first = Assert.Single(leader.TakeSent<AppendRequest>()).To;
        leader.Acknowledge(first, one.Index);
        var two = leader.Propose("two");
        leader.Sent.Clear();

        Assert.Equal(leader.Now + Delay, leader.Raft.NextDeadline);
        leader.Wait(Delay.TotalMilliseconds);

        var late = Assert.Single(leader.TakeSent<AppendRequest>());
        Assert.NotEqual(first, late.To);
        Assert.Equal([one.Index, two.Index], late.Entries.Select(entry => entry.Index));
    }

    [Fact]
    public void One_that_takes_less_at_a_time_than_it_lacks_is_not_kept_waiting_between_the_parts()
    {
        var leader = Leading(settings: Settings with { AppendBytes = 1, WindowMessages = 1 });
        leader.Propose("one");
        var first = Assert.Single(leader.TakeSent<AppendRequest>()).To;
        leader.Propose("two");
        leader.Wait(Delay.TotalMilliseconds);
        var late = Assert.Single(leader.TakeSent<AppendRequest>(), request => request.To != first);

        leader.Acknowledge(late.To, late.Entries[^1].Index);

        Assert.Equal(leader.Raft.Last.Index, Assert.Single(leader.TakeSent<AppendRequest>()).Entries[^1].Index);
    }

    [Fact]
    public void One_that_is_silent_is_not_first_any_more_as_soon_as_others_answer()
    {
        var leader = Leading();
        leader.Propose("one");
        var silent = Assert.Single(leader.TakeSent<AppendRequest>()).To;
        leader.Wait(Delay.TotalMilliseconds);
        var other = Assert.Single(leader.TakeSent<AppendRequest>()).To;
        leader.Acknowledge(other, leader.Raft.Last.Index);
        Assert.Equal(leader.Raft.Last.Index, leader.Raft.Commit);

        leader.Propose("two");
        Assert.Equal(other, Assert.Single(leader.TakeSent<AppendRequest>()).To);
        Assert.NotEqual(silent, other);
    }

    [Fact]
    public void One_that_takes_twice_as_long_as_another_is_not_first_for_long()
    {
        var leader = Leading();
        leader.Propose("one");
        var slow = Assert.Single(leader.TakeSent<AppendRequest>()).To;
        for (var i = 0; i < 100; i++)
        {
            foreach (var to in leader.TakeSent<AppendRequest>().Select(request => request.To).Append(slow).Distinct())
            {
                leader.Wait(to == slow ? 2 : 0);
                leader.Acknowledge(to, leader.Raft.Last.Index);
            }

            leader.Propose("more");
        }

        var sent = leader.TakeSent<AppendRequest>();
        Assert.NotEmpty(sent);
        Assert.All(sent, request => Assert.NotEqual(slow, request.To));
    }

    [Fact]
    public void All_get_everything_at_once_while_the_leaders_own_disk_is_slow()
    {
        var leader = Leading();
        leader.HasFastDisk = false;
        leader.Propose("one");
        leader.Wait(Delay.TotalMilliseconds);
        leader.Sent.Clear();
        leader.Propose("two");

        Assert.Equal([2UL, 3UL], leader.TakeSent<AppendRequest>().Select(request => request.To).Order());
    }

    [Fact]
    public void Who_is_waited_for_gets_everything_at_once()
    {
        var leader = Leading();
        leader.Propose("one");
        var first = Assert.Single(leader.TakeSent<AppendRequest>()).To;
        leader.Raft.HastenAll();
        leader.Take();

        Assert.NotEqual(first, Assert.Single(leader.TakeSent<AppendRequest>()).To);
    }

    [Fact]
    public void All_are_told_at_once_that_an_entry_is_committed_for_which_somebody_waits()
    {
        var leader = Leading();
        var heartbeat = leader.Raft.NextDeadline;
        leader.Wait(10);
        var entry = leader.Propose("one");
        var first = Assert.Single(leader.TakeSent<AppendRequest>()).To;
        leader.Raft.HastenAll();
        leader.Acknowledge(first, entry.Index);

        Assert.Equal([(2UL, entry.Index), (3UL, entry.Index)], leader.TakeSent<HeartbeatRequest>().Select(request => (request.To, request.LeaderCommit)).Order());
        Assert.Equal(heartbeat, leader.Raft.NextDeadline);
    }

    [Fact]
    public void A_follower_that_asks_for_a_read_gets_what_it_lacks_at_once()
    {
        var leader = Leading();
        var asking = WriteWithout(leader);
        leader.Receive(new ReadIndexRequest(asking, TestMember.Id, leader.Raft.Term, Number: 1));

        Assert.Equal(leader.Raft.Last.Index, Assert.Single(leader.TakeSent<AppendRequest>(), request => request.To == asking).Commit);
        Assert.Contains(leader.TakeSent<HeartbeatRequest>(), request => request.To == asking);
    }

    [Fact]
    public void A_read_asks_the_first_voters_and_the_others_when_those_are_silent()
    {
        var leader = Leading();
        leader.Read(7);
        var first = Assert.Single(leader.TakeSent<HeartbeatRequest>()).To;
        leader.Wait(Delay.TotalMilliseconds);
        var all = leader.TakeSent<HeartbeatRequest>();
        Assert.Equal([2UL, 3UL], all.Select(request => request.To).Order());
        var other = all.Single(request => request.To != first);
        leader.Receive(new HeartbeatReply(other.To, TestMember.Id, leader.Raft.Term, other.Round));

        Assert.True(Assert.Single(leader.Reads).IsConfirmed);
        leader.Read(8);
        Assert.Equal(other.To, Assert.Single(leader.TakeSent<HeartbeatRequest>()).To);
    }

    [Fact]
    public void All_have_the_log_before_the_lead_is_handed_over()
    {
        var leader = Leading();
        var target = WriteWithout(leader);
        leader.Raft.TransferTo(target, leader.Now);
        leader.Take();

        Assert.Equal(target, Assert.Single(leader.TakeSent<AppendRequest>()).To);
    }

    /// <summary>Commits an entry with only one of the two followers, and returns the ID of the follower that didn't receive it.</summary>
    private static ulong WriteWithout(TestMember leader)
    {
        var entry = leader.Propose("one");
        var first = Assert.Single(leader.TakeSent<AppendRequest>()).To;
        leader.Acknowledge(first, entry.Index);
        leader.Sent.Clear();
        return first == 2UL ? 3UL : 2UL;
    }

    /// <summary>Creates a leader whose first entry every follower has acknowledged with no delay.</summary>
    private static TestMember Leading(int voters = 3, RaftSettings? settings = null)
    {
        var leader = TestMember.Leading(voters, settings: settings ?? Settings);
        for (var id = 2UL; id <= (ulong)voters; id++)
        {
            leader.AnswerHeartbeats(id);
            leader.Acknowledge(id, leader.Raft.Last.Index);
        }

        leader.Sent.Clear();
        return leader;
    }
}
