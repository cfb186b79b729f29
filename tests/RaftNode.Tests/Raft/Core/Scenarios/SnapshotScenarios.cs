using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Membership;
using RaftNode.Tests.Raft.Core.Simulation;
using Simulation.World;

namespace RaftNode.Tests.Raft.Core.Scenarios;

public sealed class SnapshotScenarios
{
    private static readonly RaftSettings SmallParts = new() { SnapshotPartBytes = 8 };

    [Fact]
    public void B6_lost_doubled_and_overtaken_parts_end_in_an_installed_snapshot()
    {
        for (var seed = 0; seed < 20; seed++)
        {
            var (group, lagging) = Lagging(seed);
            group.Network.Faults = new NetworkFaults { LossPercent = 20, DoublePercent = 20, SlowPercent = 20 };
            lagging.Start();
            group.RunUntil(() => lagging.SnapshotsInstalled > 0, 60_000);
            group.Network.Faults = NetworkFaults.None;
            group.Settle();
        }
    }

    [Fact]
    public void B6_a_crash_in_the_middle_of_a_snapshot_begins_it_anew()
    {
        var (group, lagging) = Lagging();
        lagging.Start();
        group.RunUntil(() => lagging.SnapshotPartsReceived == 4);
        lagging.Crash();
        lagging.Start();
        group.Settle();

        Assert.Equal(1, lagging.SnapshotsInstalled);
    }

    [Fact]
    public void B6_a_crash_while_a_snapshot_is_loaded_begins_it_anew()
    {
        var (group, lagging) = Lagging();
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
    public void B6_another_leader_in_the_middle_of_a_snapshot_sends_its_own()
    {
        var (group, lagging) = Lagging(voters: 5);
        foreach (var member in group.Members.Where(member => member.IsUp))
        {
            member.TakeSnapshot(kept: 0);
        }

        lagging.Start();
        group.RunUntil(() => lagging.SnapshotPartsReceived == 4);
        group.Leader!.Crash();
        group.RunUntil(() => lagging.SnapshotsInstalled == 1);
        group.Settle();
    }

    [Fact]
    public void B6_a_snapshot_that_cannot_be_loaded_is_tried_again_until_it_can()
    {
        var (group, lagging) = Lagging();
        lagging.FailsToLoad = true;
        lagging.Start();
        group.Run(2000);
        Assert.InRange(lagging.SnapshotPartsReceived, 16, 400);
        lagging.FailsToLoad = false;
        group.Settle();
    }

    [Fact]
    public void E8_another_snapshot_while_one_is_being_sent_and_two_in_a_short_time()
    {
        var (group, lagging) = Lagging();
        lagging.Start();
        for (var i = 0; i < 5; i++)
        {
            var parts = lagging.SnapshotPartsReceived;
            group.RunUntil(() => lagging.SnapshotPartsReceived > parts || lagging.SnapshotsInstalled > 0);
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
        var group = new RaftGroup(voters: 3, settings: SmallParts);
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
    public void F3_members_come_with_the_snapshot_to_who_missed_their_changes()
    {
        var (group, lagging) = Lagging(voters: 4);
        var leader = group.Leader!;
        var removed = group.Members.First(member => member != leader && member != lagging);
        Assert.Equal(ChangeRefusal.None, leader.Change(new AddMember(RaftGroup.Member(9))));
        group.Add(9);
        group.RunUntil(() => leader.Raft!.Members.IsVoter(9) && leader.Raft.AreMembersCommitted);
        Assert.Equal(ChangeRefusal.None, leader.Change(new RemoveMember(removed.Id)));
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
    public void B21_a_member_that_was_down_for_long_catches_up_under_load()
    {
        var (group, lagging) = Lagging();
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
    private static (RaftGroup Group, SimulatedMember Lagging) Lagging(int seed = 1, int voters = 3)
    {
        var group = new RaftGroup(voters, seed, SmallParts);
        group.Write();
        var lagging = group.Members.First(member => member != group.Leader);
        lagging.Crash();
        for (var i = 0; i < 20; i++)
        {
            group.Write();
        }

        group.Leader!.TakeSnapshot(kept: 0);
        return (group, lagging);
    }
}
