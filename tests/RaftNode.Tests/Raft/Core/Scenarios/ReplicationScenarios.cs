using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Messages;
using RaftNode.Tests.Raft.Core.Simulation;

namespace RaftNode.Tests.Raft.Core.Scenarios;

public sealed class ReplicationScenarios
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(5)]
    public void B8_restarted_nodes_keep_committed_entries_and_discard_conflicting_ones(int voters)
    {
        var group = new RaftGroup(voters);
        for (var i = 0; i < 10; i++)
        {
            group.Write();
            var leader = group.Elect();
            group.Isolate(leader.Id);
            for (var count = i; count >= 0; count--)
            {
                leader.Propose(group.NextPayload());
            }

            group.Run(1000);
            foreach (var node in group.Nodes)
            {
                node.Crash();
                node.Start();
            }

            group.Run(1000);
            group.Network.Heal();
            group.Settle();
        }
    }

    [Fact]
    public void J18_a_follower_with_a_divergent_tail_is_repaired_in_a_few_messages()
    {
        var group = new RaftGroup(voters: 3, settings: TestNode.FastSettings with { AppendBytes = 70 });
        group.Write();
        var old = group.Elect();
        group.Isolate(old.Id);
        for (var i = 0; i < 500; i++)
        {
            old.Propose(group.NextPayload());
        }

        group.RunUntil(() => group.Leader is { } leader && leader != old && leader.Raft!.IsEstablishedLeader);

        // Force another election, so that the leader's first probe falls inside the divergent tail.
        var second = group.Elect();
        second.Crash();
        second.Start();
        group.RunUntil(() => group.Leader is { } leader && leader != old && leader.Raft!.IsEstablishedLeader);
        var rejections = 0;
        group.Network.Filter = message =>
        {
            rejections += message is AppendReply { IsAccepted: false } ? 1 : 0;
            return true;
        };
        group.Network.Heal();
        group.Settle();

        Assert.InRange(rejections, 1, 5);
    }

    [Fact]
    public void J2_repeated_failovers_lose_no_writes()
    {
        var group = new RaftGroup(voters: 3);
        var written = new List<long>();
        for (var i = 0; i < 10; i++)
        {
            written.Add(group.Write());
            var leader = group.Elect();
            switch (i % 3)
            {
                case 0:
                    leader.Crash();
                    group.Elect();
                    leader.Start();
                    break;
                case 1:
                    leader.Pause();
                    group.RunUntil(() => group.Leader is not null);
                    leader.Resume();
                    break;
                default:
                    Assert.Equal(TransferError.None, leader.TransferTo(group.Nodes.First(node => node != leader).Id));
                    group.RunUntil(() => group.Leader is { } next && next != leader);
                    break;
            }

            group.Settle();
        }

        Assert.Equal(10, written.Distinct().Count());
        Assert.All(group.Nodes, node => Assert.True(node.State.Index >= written[^1]));
    }

    [Fact]
    public void B17_a_slow_follower_does_not_delay_commits()
    {
        var group = new RaftGroup(voters: 3);
        var leader = group.Elect();
        group.Nodes.First(node => node != leader).MaxWriteLatency = TimeSpan.FromSeconds(1);
        var before = group.Agenda.Now;
        for (var i = 0; i < 100; i++)
        {
            group.Write();
        }

        Assert.True((group.Agenda.Now - before).TotalMilliseconds / 100 < 10);
        group.Settle();
    }

    [Fact]
    public void F9_committed_entries_are_delivered_before_they_are_compacted()
    {
        var group = new RaftGroup(voters: 3);
        var leader = group.Elect();
        var before = leader.State.Index;
        for (var i = 0; i < 20; i++)
        {
            leader.Propose(group.NextPayload());
        }

        // The node applies each committed entry and fails if one is missing. Take a snapshot after every simulation step.
        group.RunUntil(() =>
        {
            leader.TakeSnapshot(kept: 0);
            return leader.State.Index == before + 20;
        });
        Assert.Equal(before + 20, leader.Raft!.LogStart.Index + (leader.Raft.Last.Index - leader.Raft.LogStart.Index));
    }

    [Fact]
    public void B21_a_node_that_was_down_catches_up_from_disk_when_the_entry_cache_is_small()
    {
        var group = new RaftGroup(voters: 3, settings: TestNode.FastSettings with { CachedBytes = 2000, AppendBytes = 500 });
        var leader = group.Elect();
        var dead = group.Nodes.First(node => node != leader);
        dead.Crash();
        for (var i = 0; i < 200; i++)
        {
            group.Write(100);
        }

        dead.Start();
        group.Settle();
        Assert.Equal(0, dead.SnapshotsInstalled);
    }

    [Fact]
    public void A_node_that_lost_acknowledged_entries_to_corruption_receives_them_again()
    {
        var group = new RaftGroup(voters: 3);
        for (var i = 0; i < 20; i++)
        {
            group.Write();
        }

        group.Settle();
        var leader = group.Leader!;
        var damaged = group.Nodes.First(node => node != leader);
        damaged.Crash();
        damaged.Damage(index: 5);
        damaged.Start();
        Assert.True(damaged.Raft!.IsRepairing);
        group.Settle();

        Assert.False(damaged.Raft.IsRepairing);
        Assert.Equal(leader, group.Leader);
    }

    [Fact]
    public void K1_a_node_that_lost_entries_to_corruption_is_never_elected()
    {
        var group = new RaftGroup(voters: 3);
        for (var i = 0; i < 20; i++)
        {
            group.Write();
        }

        group.Settle();
        var leader = group.Leader!;
        var others = group.Nodes.Where(node => node != leader).ToArray();
        others[1].Crash();
        group.Write();
        others[0].Crash();
        others[0].Damage(index: 5);
        leader.Crash();
        others[0].Start();
        others[1].Start();
        group.Run(10_000);
        Assert.Null(group.Leader);
        leader.Start();
        group.Write();
        group.Settle();
    }
}
