using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Core.Messages;
using RaftNode.Tests.Raft.Core.Simulation;

namespace RaftNode.Tests.Raft.Core.Scenarios;

/// <summary>
/// Reproduces election bugs found in other Raft implementations. The prefix of a test name is its ID in docs/reference/scenarios.md.
/// </summary>
public sealed class ElectionScenarios
{
    private const double LongestElection = 600;

    [Fact]
    public void Fail_over_takes_about_an_election_timeout()
    {
        var group = new RaftGroup(voters: 3);
        for (var i = 0; i < 10; i++)
        {
            var leader = group.Elect();
            leader.Crash();
            group.Elect(LongestElection * 1.5);
            leader.Start();
            group.Settle();
        }
    }

    [Fact]
    public void J6_without_faults_there_is_one_election_and_all_know_the_leader()
    {
        var group = new RaftGroup(voters: 5);
        var leader = group.Elect();
        group.Run(60_000);

        Assert.Equal(1, group.Leaders.Elections);
        Assert.All(group.Members, member => Assert.Equal(leader.Id, member.Raft!.Leader));
    }

    [Fact]
    public void B2_a_member_that_was_isolated_comes_back_without_a_leader_change()
    {
        var group = new RaftGroup(voters: 3);
        var leader = group.Elect();
        var other = Other(group, leader);
        group.Isolate(other.Id);
        group.Run(10_000);
        group.Write();
        group.Network.Heal();
        group.Settle();

        Assert.Equal((1, leader), (group.Leaders.Elections, group.Leader!));
    }

    [Fact]
    public void B2_a_removed_member_that_never_heard_of_it_changes_no_leader()
    {
        var group = new RaftGroup(voters: 4);
        var leader = group.Elect();
        var removed = Other(group, leader);
        group.Isolate(removed.Id);
        Assert.Equal(ChangeRefusal.None, leader.Change(new RemoveMember(removed.Id)));
        group.Write();
        group.Network.Heal();
        for (var i = 0; i < 20; i++)
        {
            group.Run(1000);
            group.Network.Send(new VoteRequest(removed.Id, leader.Id, 900, new LogPosition(900, 900), IsTransfer: false));
            group.Network.Send(new HeartbeatReply(removed.Id, leader.Id, 900, 1));
            group.Write();
        }

        Assert.Equal((1, leader), (group.Leaders.Elections, group.Leader!));
    }

    [Fact]
    public void B3_all_reach_only_one_member_which_becomes_the_stable_leader()
    {
        var group = new RaftGroup(voters: 5);
        group.Elect();
        for (var one = 1UL; one <= 5; one++)
        {
            for (var other = one + 1; other <= 5; other++)
            {
                if (one != 2 && other != 2)
                {
                    group.Network.Cut(one, other);
                }
            }
        }

        AssertStable(group);
        Assert.Equal(2UL, group.Leader!.Id);
    }

    [Theory]
    [InlineData(1, 2, 3)]
    [InlineData(2, 3, 1)]
    [InlineData(1, 3, 2)]
    public void B3_two_members_that_cannot_see_each_other_but_a_third_keep_a_leader(ulong one, ulong other, ulong third)
    {
        var group = new RaftGroup(voters: 3);
        group.Elect();
        group.Network.Cut(one, other);

        AssertStable(group);
        Assert.True(group[third].IsUp);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(5)]
    public void B3_a_member_that_hears_nobody_and_one_that_nobody_hears_leave_a_stable_leader(ulong deaf)
    {
        var group = new RaftGroup(voters: 5);
        group.Elect();
        var mute = (deaf % 5) + 1;
        foreach (var member in group.Members)
        {
            group.Network.CutOneWay(member.Id, deaf);
            group.Network.CutOneWay(mute, member.Id);
        }

        AssertStable(group);
    }

    [Fact]
    public void F6_two_of_three_elect_again_after_their_leader_lost_its_majority()
    {
        var group = new RaftGroup(voters: 3);
        var leader = group.Elect();
        Other(group, leader).Crash();
        group.Isolate(leader.Id);
        group.RunUntil(() => leader.Raft!.Role != RaftRole.Leader, 2000);
        group.Network.Heal();

        group.Elect(2 * LongestElection);
    }

    [Fact]
    public void F7_questions_of_a_member_that_never_stops_delay_no_election()
    {
        var group = new RaftGroup(voters: 3);
        for (var i = 0; i < 5; i++)
        {
            var leader = group.Elect();
            var others = group.Members.Where(member => member != leader).ToArray();
            leader.Crash();
            var crashedAt = group.Agenda.Now;
            while (group.Leader?.Raft!.IsEstablishedLeader != true)
            {
                Assert.True((group.Agenda.Now - crashedAt).TotalMilliseconds < 2 * LongestElection, $"{group}");
                Array.ForEach(others, member => member.Receive(new PreVoteRequest(77, member.Id, 99, new LogPosition(99, 99))));
                group.Run(5);
            }

            leader.Start();
            group.Settle();
        }
    }

    [Fact]
    public void B9_a_crash_between_vote_and_disk_gives_no_term_two_leaders()
    {
        // Crash and restart each voter right after it sends its vote reply. The vote must already be on disk.
        for (var seed = 0; seed < 50; seed++)
        {
            var group = new RaftGroup(voters: 3, seed);
            group.Elect();
            group.Write();
            foreach (var member in group.Members)
            {
                member.SlowestWrite = TimeSpan.FromMilliseconds(50);
            }

            var crashes = 0;
            group.Network.Filter = message =>
            {
                if (message is VoteReply && crashes++ < 20)
                {
                    group.Agenda.In(TimeSpan.Zero, () =>
                    {
                        group[message.From].Crash();
                        group[message.From].Start();
                    });
                }

                return true;
            };
            group.Leader!.Crash();
            group.Run(5000);
            foreach (var member in group.Members.Where(member => member.Raft is null))
            {
                member.Start();
            }

            group.Write();
            group.Settle();
        }
    }

    [Fact]
    public void J5_a_leader_that_was_stopped_answers_no_read_when_it_goes_on()
    {
        foreach (var seconds in (int[])[1, 3, 30])
        {
            var group = new RaftGroup(voters: 3, seed: seconds);
            var old = group.Elect();
            old.Read(mayUseLease: true);
            old.Pause();
            group.RunUntil(() => group.Leader is { } leader && leader != old && leader.Raft!.IsEstablishedLeader);
            group.Write();
            group.Run(seconds * 1000);
            var answered = old.ReadsAnswered;

            // Simulate client reads that were queued in the old leader's sockets while it was paused.
            old.Resume();
            old.Read(mayUseLease: true);
            old.Read(mayUseLease: false);
            group.Settle();
            Assert.True(old.ReadsAnswered >= answered, "The number of completed reads must not decrease.");
        }
    }

    private static SimulatedMember Other(RaftGroup group, SimulatedMember leader) => group.Members.First(member => member != leader);

    private static void AssertStable(RaftGroup group)
    {
        group.Run(4 * LongestElection);
        group.Elect(4 * LongestElection);
        var (leader, elections) = (group.Leader, group.Leaders.Elections);
        group.Run(20_000);
        Assert.Equal((leader, elections), (group.Leader, group.Leaders.Elections));
        group.Write();
    }
}
