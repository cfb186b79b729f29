using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Membership;
using RaftNode.Tests.Raft.Core.Simulation;
using Simulation.World;

namespace RaftNode.Tests.Raft.Core.Scenarios;

public sealed class SnapshotScenarios
{
    private static readonly RaftSettings SmallChunks = new() { SnapshotChunkBytes = 8 };

    [Fact]
    public void B6_a_snapshot_is_installed_despite_lost_duplicated_and_reordered_chunks()
    {
        for (var seed = 0; seed < 20; seed++)
        {
            var (group, lagging) = CreateWithLaggingNode(seed);
            group.Network.Faults = new NetworkFaults { LossPercent = 20, DuplicatePercent = 20, SlowPercent = 20 };
            lagging.Start();
            group.RunUntil(() => lagging.SnapshotsInstalled > 0, 60_000);
            group.Network.Faults = NetworkFaults.None;
            group.Settle();
        }
    }

    [Fact]
    public void B6_a_crash_during_a_snapshot_transfer_restarts_the_transfer()
    {
        var (group, lagging) = CreateWithLaggingNode();
        lagging.Start();
        group.RunUntil(() => lagging.SnapshotChunksReceived == 4);
        lagging.Crash();
        lagging.Start();
        group.Settle();

        Assert.Equal(1, lagging.SnapshotsInstalled);
    }

    [Fact]
    public void B6_a_crash_while_loading_a_snapshot_restarts_the_transfer()
    {
        var (group, lagging) = CreateWithLaggingNode();
        lagging.LoadsForever = true;
        lagging.Start();
        group.RunUntil(() => lagging.Raft!.IsLoading);
        group.Run(3000);
        Assert.Equal(1, group.Leaders.Elections);
        lagging.Crash();
        lagging.LoadsForever = false;
        lagging.Start();
        group.Settle();
    }

    [Fact]
    public void B6_a_leader_elected_during_a_snapshot_transfer_sends_its_own_snapshot()
    {
        var (group, lagging) = CreateWithLaggingNode(voters: 5);
        foreach (var node in group.Nodes.Where(node => node.IsUp))
        {
            node.TakeSnapshot(kept: 0);
        }

        lagging.Start();
        group.RunUntil(() => lagging.SnapshotChunksReceived == 4);
        group.Leader!.Crash();
        group.RunUntil(() => lagging.SnapshotsInstalled == 1);
        group.Settle();
    }

    [Fact]
    public void B6_a_snapshot_that_fails_to_load_is_retried_until_it_succeeds()
    {
        var (group, lagging) = CreateWithLaggingNode();
        lagging.FailsToLoad = true;
        lagging.Start();
        group.Run(2000);
        Assert.InRange(lagging.SnapshotChunksReceived, 16, 400);
        lagging.FailsToLoad = false;
        group.Settle();
    }

    [Fact]
    public void E8_a_follower_catches_up_while_the_leader_keeps_taking_new_snapshots()
    {
        var (group, lagging) = CreateWithLaggingNode();
        lagging.Start();
        for (var i = 0; i < 5; i++)
        {
            var chunks = lagging.SnapshotChunksReceived;
            group.RunUntil(() => lagging.SnapshotChunksReceived > chunks || lagging.SnapshotsInstalled > 0);
            group.Write();
            group.Leader!.TakeSnapshot(kept: 0);
        }

        group.Settle();
        Assert.Equal(1, group.Leaders.Elections);
    }

    /// <summary>
    /// Scenario F1: if the follower kept its divergent tail, it would reject the next append and receive snapshots forever.
    /// </summary>
    [Fact]
    public void F1_a_follower_with_a_divergent_tail_converges_with_one_snapshot()
    {
        var group = new RaftGroup(voters: 3, settings: SmallChunks);
        group.Write();
        var old = group.Elect();
        group.Isolate(old.Id);
        for (var i = 0; i < 50; i++)
        {
            old.Propose(group.NextPayload());
        }

        group.RunUntil(() => group.Leader is { } leader && leader != old && leader.Raft!.IsEstablishedLeader);
        old.Pause();
        for (var i = 0; i < 20; i++)
        {
            group.Write();
        }

        group.Leader!.TakeSnapshot(kept: 0);
        old.Resume();
        group.Network.Heal();
        group.Settle();

        Assert.Equal(1, old.SnapshotsInstalled);
    }

    [Fact]
    public void F3_a_node_that_missed_membership_changes_gets_them_from_the_snapshot()
    {
        var (group, lagging) = CreateWithLaggingNode(voters: 4);
        var leader = group.Leader!;
        var removed = group.Nodes.First(node => node != leader && node != lagging);
        Assert.Equal(MembershipError.None, leader.Change(new AddMember(RaftGroup.Member(9))));
        group.Add(9);
        group.RunUntil(() => leader.Raft!.Members.IsVoter(9) && leader.Raft.AreMembersCommitted);
        Assert.Equal(MembershipError.None, leader.Change(new RemoveMember(removed.Id)));
        group.RunUntil(() => leader.Raft!.AreMembersCommitted);
        leader.TakeSnapshot(kept: 0);
        lagging.Start();
        group.Settle();
        Assert.Equal(leader.Raft!.Members, lagging.Raft!.Members);

        // Scenario J14: the membership must also survive taking a snapshot of the installed state and restarting from it.
        group.Write();
        group.Settle();
        lagging.TakeSnapshot(kept: 0);
        lagging.Crash();
        lagging.Start();
        Assert.Equal(leader.Raft.Members, lagging.Raft!.Members);
    }

    [Fact]
    public void B21_a_node_that_was_down_for_a_long_time_catches_up_under_load()
    {
        var (group, lagging) = CreateWithLaggingNode();
        lagging.Start();
        var started = group.Agenda.Now;
        while (lagging.State.Index < group.Logs.Committed - 5)
        {
            group.Write(50);
            group.Leader!.TakeSnapshot(kept: 50);
            Assert.True((group.Agenda.Now - started).TotalSeconds < 10, $"{group}");
        }
    }

    /// <summary>Creates a Raft group with one node that is down and is missing entries that the leader has already compacted.</summary>
    private static (RaftGroup Group, SimulatedRaftNode Lagging) CreateWithLaggingNode(int seed = 1, int voters = 3)
    {
        var group = new RaftGroup(voters, seed, SmallChunks);
        group.Write();
        var lagging = group.Nodes.First(node => node != group.Leader);
        lagging.Crash();
        for (var i = 0; i < 20; i++)
        {
            group.Write();
        }

        group.Leader!.TakeSnapshot(kept: 0);
        return (group, lagging);
    }
}
