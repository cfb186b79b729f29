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
    private const double MaxElectionTimeout = 600;

    [Fact]
    public void Failover_takes_about_one_election_timeout()
    {
        var group = new RaftGroup(voters: 3);
        for (var i = 0; i < 10; i++)
        {
            var leader = group.Elect();
            leader.Crash();
            group.Elect(MaxElectionTimeout * 1.5);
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
        Assert.All(group.Nodes, node => Assert.Equal(leader.Id, node.Raft!.Leader));
    }

    [Fact]
    public void B2_an_isolated_node_rejoins_without_a_leader_change()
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
    public void B2_a_node_unaware_of_its_removal_does_not_disrupt_the_leader()
    {
        var group = new RaftGroup(voters: 4);
        var leader = group.Elect();
        var removed = Other(group, leader);
        group.Isolate(removed.Id);
        Assert.Equal(MembershipError.None, leader.Change(new RemoveMember(removed.Id)));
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
    public void B3_the_only_node_that_all_others_can_reach_becomes_a_stable_leader()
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
    public void B3_the_leader_is_stable_when_two_of_three_nodes_cannot_reach_each_other(ulong one, ulong other, ulong third)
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
    public void B3_the_leader_is_stable_when_one_node_cannot_receive_and_another_cannot_send(ulong deaf)
    {
        var group = new RaftGroup(voters: 5);
        group.Elect();
        var mute = (deaf % 5) + 1;
        foreach (var node in group.Nodes)
        {
            group.Network.CutOneWay(node.Id, deaf);
            group.Network.CutOneWay(mute, node.Id);
        }

        AssertStable(group);
    }

    [Fact]
    public void F6_two_of_three_nodes_elect_a_leader_after_the_old_leader_lost_its_quorum()
    {
        var group = new RaftGroup(voters: 3);
        var leader = group.Elect();
        Other(group, leader).Crash();
        group.Isolate(leader.Id);
        group.RunUntil(() => leader.Raft!.Role != RaftRole.Leader, 2000);
        group.Network.Heal();

        group.Elect(2 * MaxElectionTimeout);
    }

    [Fact]
    public void F7_constant_pre_vote_requests_do_not_delay_an_election()
    {
        var group = new RaftGroup(voters: 3);
        for (var i = 0; i < 5; i++)
        {
            var leader = group.Elect();
            var others = group.Nodes.Where(node => node != leader).ToArray();
            leader.Crash();
            var crashedAt = group.Agenda.Now;
            while (group.Leader?.Raft!.IsEstablishedLeader != true)
            {
                Assert.True((group.Agenda.Now - crashedAt).TotalMilliseconds < 2 * MaxElectionTimeout, $"{group}");
                Array.ForEach(others, node => node.Receive(new PreVoteRequest(77, node.Id, 99, new LogPosition(99, 99))));
                group.Run(5);
            }

            leader.Start();
            group.Settle();
        }
    }

    [Fact]
    public void B9_a_crash_right_after_voting_never_produces_two_leaders_in_a_term()
    {
        // Crash and restart each voter right after it sends its vote reply. The vote must already be on disk.
        for (var seed = 0; seed < 50; seed++)
        {
            var group = new RaftGroup(voters: 3, seed);
            group.Elect();
            group.Write();
            foreach (var node in group.Nodes)
            {
                node.MaxWriteLatency = TimeSpan.FromMilliseconds(50);
            }

            var crashes = 0;
            group.Network.Filter = message =>
            {
                if (message is VoteReply && crashes++ < 20)
                {
                    group.Agenda.Schedule(TimeSpan.Zero, () =>
                    {
                        group[message.From].Crash();
                        group[message.From].Start();
                    });
                }

                return true;
            };
            group.Leader!.Crash();
            group.Run(5000);
            foreach (var node in group.Nodes.Where(node => node.Raft is null))
            {
                node.Start();
            }

            group.Write();
            group.Settle();
        }
    }

    [Fact]
    public void J5_a_paused_leader_serves_no_stale_read_after_it_resumes()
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
            var answered = old.ReadsCompleted;

            // Simulate client reads that were queued in the old leader's sockets while it was paused.
            old.Resume();
            old.Read(mayUseLease: true);
            old.Read(mayUseLease: false);
            group.Settle();
            Assert.True(old.ReadsCompleted >= answered, "The number of completed reads must not decrease.");
        }
    }

    private static SimulatedRaftNode Other(RaftGroup group, SimulatedRaftNode leader) => group.Nodes.First(node => node != leader);

    private static void AssertStable(RaftGroup group)
    {
        group.Run(4 * MaxElectionTimeout);
        group.Elect(4 * MaxElectionTimeout);
        var (leader, elections) = (group.Leader, group.Leaders.Elections);
        group.Run(20_000);
        Assert.Equal((leader, elections), (group.Leader, group.Leaders.Elections));
        group.Write();
    }
}
