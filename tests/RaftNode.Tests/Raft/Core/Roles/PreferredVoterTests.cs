using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Messages;

namespace RaftNode.Tests.Raft.Core.Roles;

/// <summary>
/// Tests that the leader replicates immediately to just enough voters for a quorum, and to the remaining voters after a short delay.
/// </summary>
public sealed class PreferredVoterTests
{
    private static readonly TimeSpan Delay = TimeSpan.FromMilliseconds(5);

    private static readonly TimeSpan CommittedDelay = TimeSpan.FromMilliseconds(20);

    private static readonly RaftSettings Settings = TestNode.FastSettings with { SpareVoterDelay = Delay, CommittedDelay = CommittedDelay };

    [Theory]
    [InlineData(3, 1)]
    [InlineData(4, 2)]
    [InlineData(5, 2)]
    public void An_entry_is_sent_immediately_to_just_enough_voters_for_a_quorum(int voters, int first)
    {
        var leader = CreateLeader(voters);
        leader.Propose("one");

        Assert.Equal(first, leader.TakeSent<AppendRequest>().Length);
    }

    [Fact]
    public void Spare_voters_receive_committed_entries_in_a_delayed_batch()
    {
        var leader = CreateLeader();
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
    public void Spare_voters_receive_an_entry_sooner_if_preferred_voters_do_not_acknowledge_it()
    {
        var leader = CreateLeader();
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
    public void A_spare_voter_that_needs_several_batches_is_not_delayed_between_them()
    {
        var leader = CreateLeader(settings: Settings with { AppendBytes = 1, WindowMessages = 1 });
        leader.Propose("one");
        var first = Assert.Single(leader.TakeSent<AppendRequest>()).To;
        leader.Propose("two");
        leader.Wait(Delay.TotalMilliseconds);
        var late = Assert.Single(leader.TakeSent<AppendRequest>(), request => request.To != first);

        leader.Acknowledge(late.To, late.Entries[^1].Index);

        Assert.Equal(leader.Raft.Last.Index, Assert.Single(leader.TakeSent<AppendRequest>()).Entries[^1].Index);
    }

    [Fact]
    public void An_unresponsive_preferred_voter_is_replaced_as_soon_as_another_replies()
    {
        var leader = CreateLeader();
        leader.Propose("one");
        var unresponsive = Assert.Single(leader.TakeSent<AppendRequest>()).To;
        leader.Wait(Delay.TotalMilliseconds);
        var other = Assert.Single(leader.TakeSent<AppendRequest>()).To;
        leader.Acknowledge(other, leader.Raft.Last.Index);
        Assert.Equal(leader.Raft.Last.Index, leader.Raft.Commit);

        leader.Propose("two");
        Assert.Equal(other, Assert.Single(leader.TakeSent<AppendRequest>()).To);
        Assert.NotEqual(unresponsive, other);
    }

    [Fact]
    public void A_slow_preferred_voter_is_replaced_by_a_faster_one()
    {
        var leader = CreateLeader();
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
    public void All_voters_receive_entries_immediately_while_the_leader_disk_is_slow()
    {
        var leader = CreateLeader();
        leader.HasFastDisk = false;
        leader.Propose("one");
        leader.Wait(Delay.TotalMilliseconds);
        leader.Sent.Clear();
        leader.Propose("two");

        Assert.Equal([2UL, 3UL], leader.TakeSent<AppendRequest>().Select(request => request.To).Order());
    }

    [Fact]
    public void Expediting_replication_sends_delayed_entries_immediately()
    {
        var leader = CreateLeader();
        leader.Propose("one");
        var first = Assert.Single(leader.TakeSent<AppendRequest>()).To;
        leader.Raft.ExpediteReplication();
        leader.DrainEffects();

        Assert.NotEqual(first, Assert.Single(leader.TakeSent<AppendRequest>()).To);
    }

    [Fact]
    public void The_commit_of_an_expedited_entry_is_broadcast_immediately()
    {
        var leader = CreateLeader();
        var heartbeat = leader.Raft.NextDeadline;
        leader.Wait(10);
        var entry = leader.Propose("one");
        var first = Assert.Single(leader.TakeSent<AppendRequest>()).To;
        leader.Raft.ExpediteReplication();
        leader.Acknowledge(first, entry.Index);

        Assert.Equal(
            [(2UL, entry.Index), (3UL, entry.Index)],
            leader.TakeSent<HeartbeatRequest>().Select(request => (request.To, request.LeaderCommit)).Order());
        Assert.Equal(heartbeat, leader.Raft.NextDeadline);
    }

    [Fact]
    public void A_follower_that_requests_a_read_index_receives_its_missing_entries_immediately()
    {
        var leader = CreateLeader();
        var reader = WriteWithout(leader);
        leader.Receive(new ReadIndexRequest(reader, TestNode.Id, leader.Raft.Term, Number: 1));

        Assert.Equal(leader.Raft.Last.Index, Assert.Single(leader.TakeSent<AppendRequest>(), request => request.To == reader).Commit);
        Assert.Contains(leader.TakeSent<HeartbeatRequest>(), request => request.To == reader);
    }

    [Fact]
    public void A_read_uses_the_preferred_voters_and_falls_back_to_the_spare_voters()
    {
        var leader = CreateLeader();
        leader.Read(7);
        var first = Assert.Single(leader.TakeSent<HeartbeatRequest>()).To;
        leader.Wait(Delay.TotalMilliseconds);
        var all = leader.TakeSent<HeartbeatRequest>();
        Assert.Equal([2UL, 3UL], all.Select(request => request.To).Order());
        var other = all.Single(request => request.To != first);
        leader.Receive(new HeartbeatReply(other.To, TestNode.Id, leader.Raft.Term, other.Round));

        Assert.True(Assert.Single(leader.Reads).IsConfirmed);
        leader.Read(8);
        Assert.Equal(other.To, Assert.Single(leader.TakeSent<HeartbeatRequest>()).To);
    }

    [Fact]
    public void A_leadership_transfer_sends_delayed_entries_to_the_target_immediately()
    {
        var leader = CreateLeader();
        var target = WriteWithout(leader);
        leader.Raft.TransferTo(target, leader.Now);
        leader.DrainEffects();

        Assert.Equal(target, Assert.Single(leader.TakeSent<AppendRequest>()).To);
    }

    /// <summary>Commits an entry with only one of the two followers, and returns the ID of the follower that didn't receive it.</summary>
    private static ulong WriteWithout(TestNode leader)
    {
        var entry = leader.Propose("one");
        var first = Assert.Single(leader.TakeSent<AppendRequest>()).To;
        leader.Acknowledge(first, entry.Index);
        leader.Sent.Clear();
        return first == 2UL ? 3UL : 2UL;
    }

    /// <summary>Creates a leader whose first entry every follower has acknowledged with no delay.</summary>
    private static TestNode CreateLeader(int voters = 3, RaftSettings? settings = null)
    {
        var leader = TestNode.CreateLeader(voters, settings: settings ?? Settings);
        for (var id = 2UL; id <= (ulong)voters; id++)
        {
            leader.ReplyToHeartbeats(id);
            leader.Acknowledge(id, leader.Raft.Last.Index);
        }

        leader.Sent.Clear();
        return leader;
    }
}
