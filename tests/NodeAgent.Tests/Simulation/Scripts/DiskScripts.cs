using NodeAgent.Tests.Simulation.Checks;
using NodeAgent.Tests.Simulation.Platform;
using NodeAgent.Tests.Simulation.Runs;
using static NodeAgent.Tests.Simulation.Scripts.Script;

namespace NodeAgent.Tests.Simulation.Scripts;

/// <summary>Gives nodes files that are missing, outdated, damaged or in another format.</summary>
public sealed class DiskScripts
{
    [Fact]
    public void A_primary_that_returns_with_an_empty_disk_copies_its_replica() => Run([.. AllRedis, Raft], world =>
    {
        var primary = world.GetPrimary();
        world.Quiesce();
        primary.Kill(restartAfter: 0);
        primary.LoseDisk();
    });

    [Fact]
    public void A_node_can_lose_its_disk_while_all_nodes_are_down() => Run([.. AllRedis, Raft], world =>
    {
        var emptied = world.Scheduler.Pick(world.Nodes[0], world.GetReplicas().FirstOrDefault(world.Nodes[1]));
        world.Quiesce();
        world.StopTogether(world.Nodes);
        emptied.LoseDisk();
        emptied.Start();
        world.GetSentinels().ForEach(sentinel => sentinel.Start());
        world.AssertNotWritable();
    }, seeds: 4);

    [Fact]
    public void A_shard_without_replicas_gets_its_slots_back_only_when_all_nodes_respond() =>
        RunLossy([Sharded with { Shape = new(4, 0, 0) }], world =>
        {
            var primary = world.GetPrimary();
            world.GetPrimary(1).Kill();
            primary.Kill(restartAfter: 0);
            primary.LoseDisk();
            world.AssertNotWritable();
        });

    [Fact]
    public void A_primary_without_persistence_does_not_erase_its_replicas() =>
        Run(AllRedis.Select(options => options with { Durability = Durability.None }), world =>
        {
            world.RestartTogether([world.GetPrimary()]);
            world.Settle();
            world.Quiesce();
            world.GetPrimary().KillServer();
        });

    [Fact]
    public void A_new_primary_without_persistence_that_restarts_at_once_asks_its_predecessor() =>
        Run([Sharded with { Durability = Durability.None }], world =>
        {
            var former = world.GetPrimary();
            world.Quiesce();
            former.RunAndWait("leave");
            world.GetPrimary().Kill(restartAfter: 0);
        }, seeds: 6);

    [Fact]
    public void An_outdated_replica_waits_for_the_detection_time_if_its_primary_has_lost_its_disk() => RunLossy([SentinelPair], world =>
    {
        var (primary, replica) = (world.GetPrimary(), world.GetReplicas()[0]);
        replica.StopAndWait();
        world.Wait(3000);
        primary.Kill(restartAfter: 0);
        primary.LoseDisk();
        replica.Start();
        Assert.False(world.Scheduler.RunUntil(replica.IsPrimary, world.Options.DetectionTime / 2), "the replica was promoted at once");
    });

    [Fact]
    public void A_node_without_files_does_not_outrank_an_old_snapshot() =>
        RunLossy([Replication with { Durability = Durability.Snapshots }], world =>
        {
            var replicas = world.GetReplicas();
            replicas.ForEach(replica => replica.Kill());
            world.Wait(3000);
            world.GetPrimary().Kill();
            world.GetPrimary().Disk.Delete("dump.rdb");
            replicas.ForEach(replica => replica.Disk.Save("dump.rdb", new Servers.Dataset(world.Ledger[0].Acknowledged[0])));
            world.Recover();
            Assert.Contains(world.GetPrimary(), replicas);
        });

    [Fact]
    public void A_primary_whose_slow_disk_delayed_its_writes_does_not_overwrite_its_replica() => Run(AllRedis, world =>
    {
        var primary = world.GetPrimary();
        world.Faults.SlowDisk(primary, 700, Faults.UntilHealed);
        world.Wait(3000);
        world.Ledger.IsWriting = false;
        world.Wait(10);
        primary.KillServer();
    }, seeds: 4);

    [Fact]
    public void A_primary_with_delayed_writes_does_not_overwrite_a_replica_that_was_about_to_copy_another() => Run([Sentinel], world =>
    {
        var (primary, replicas) = (world.GetPrimary(), world.GetReplicas());
        world.Faults.SlowDisk(primary, 700, Faults.UntilHealed);
        world.Wait(3000);
        world.Ledger.IsWriting = false;
        world.Wait(10);
        primary.Kill();
        SimulatedNode? FindSuccessor() =>
            replicas.Find(node => replicas.Exists(other => other.Redis!.Replication.MasterHost == node.Address));
        world.Await(() => FindSuccessor() is null ? "no replica follows a successor" : null, FailoverTime, interval: 1);
        var successor = FindSuccessor()!;
        successor.Kill();
        successor.LoseDisk();
        world.Wait(Ledger.Window);
    }, seeds: 4);

    [Fact]
    public void A_replica_with_an_outdated_cluster_epoch_replaces_a_primary_that_lost_its_disk() => RunLossy([Sharded], world =>
    {
        var (primary, replica) = (world.GetPrimary(), world.GetReplicas()[0]);
        replica.Kill();
        foreach (var master in (SimulatedNode[])[world.GetPrimary(1), primary])
        {
            master.Server!.Process.After(0, () => master.Server.Execute(["CLUSTER", "BUMPEPOCH"]));
            world.Wait(5000);
        }

        primary.Kill();
        primary.LoseDisk();
    });

    [Fact]
    public void A_replica_with_a_slow_disk_rejoins_while_writes_continue() => Run([Replication, SentinelPair], world =>
    {
        var replica = world.GetReplicas()[0];
        world.Faults.SlowDisk(replica, 1400, Faults.UntilHealed);
        replica.Kill(restartAfter: 3000);
        world.Wait(LongWait);

        // The floors stop rising once the primary has heard that the replica is connected.
        var ballots = world.GetPrimary().Disk.Find("ballots-v1")!.Content;
        world.Wait(LongWait);
        Assert.Equal(ballots, world.GetPrimary().Disk.Find("ballots-v1")!.Content);
    }, seeds: 4);

    [Fact]
    public void A_new_primary_that_crashes_before_its_first_rewrite_does_not_resume_from_its_old_file() =>
        Run(WithFailover.Select(options => options with { RewriteTime = LongWait }), world =>
        {
            var (former, replica) = (world.GetPrimary(), world.GetReplicas()[0]);

            // Stop writes during the restart. Otherwise, the primary would record a floor for the replica, and that floor would prevent
            // the promotion even without the rule under test.
            world.Quiesce();
            replica.Kill(restartAfter: 0);
            world.Wait(3000);
            world.Ledger.IsWriting = true;
            world.Wait(1000);
            world.Quiesce();
            former.Kill();
            world.AwaitWritable(FailoverTime);
            replica.Kill(restartAfter: 0);
            world.AssertNotWritable();
        });

    [Fact]
    public void A_new_primary_that_loses_power_at_once_does_not_overwrite_the_copy_that_it_inherited() => Run([Replication], world =>
    {
        var former = world.GetPrimary();
        former.RunCommand("leave");
        world.Await(() => former.Redis!.IsPaused ? null : "writes aren't paused", FailoverTime, interval: 1);
        world.Ledger.IsWriting = false;
        world.Await(() => world.GetPrimary() == former ? "the primary hasn't changed" : null, FailoverTime, interval: 1);
        world.GetPrimary().LosePower();
    });

    [Fact]
    public void A_primary_that_lost_power_does_not_overwrite_a_stopped_replica_that_has_its_last_writes() => Run([Replication], world =>
    {
        world.Ledger.IsWriting = false;
        world.Wait(20);
        world.GetPrimary().LosePower();
        world.StopTogether(world.GetReplicas());
    }, seeds: 4);

    [Fact]
    public void A_primary_that_loses_power_just_after_raising_a_floor_does_not_outrank_a_running_replica() =>
        RunLossy([Replication], world =>
        {
            var (primary, replicas) = (world.GetPrimary(), world.GetReplicas());
            world.Faults.Lag(replicas[0], 300, Faults.UntilHealed);
            replicas[1].Kill();
            var ballots = primary.Disk.Find("ballots-v1");
            world.Await(() => primary.Disk.Find("ballots-v1") == ballots ? "no floor was raised" : null, FailoverTime, interval: 1);
            primary.LosePower(restartAfter: 0);
            world.Wait(LongWait);
            Assert.Equal(replicas[0], world.FindWritable());
        }, seeds: 4);

    [Fact]
    public void A_replica_that_loses_power_just_after_catching_up_does_not_outrank_its_primary() => Run([Replication], world =>
    {
        var (primary, replica) = (world.GetPrimary(), world.GetReplicas()[0]);
        world.Faults.Isolate(replica, Faults.UntilHealed);
        world.Wait(5000);
        world.Quiesce();
        var record = replica.Disk.Find("record-v1");
        world.Faults.Heal();
        world.Await(() => replica.Disk.Find("record-v1") == record ? "the replica hasn't caught up" : null, FailoverTime, interval: 1);
        world.Nodes.ForEach(node => node.LosePower());
        primary.Start();
        replica.Start();
        world.AwaitWritable();
    }, seeds: 4);

    [Fact]
    public void A_primary_whose_disk_filled_up_outranks_a_replica_that_missed_writes() => RunLossy([SentinelPair], world =>
    {
        var (primary, replica) = (world.GetPrimary(), world.GetReplicas()[0]);
        replica.StopAndWait();
        world.Wait(700);
        world.Faults.FillDisk(primary, Faults.UntilHealed);
        world.Wait(3000);
        primary.StopAndWait();
        world.Recover();
        Assert.Equal(primary, world.GetPrimary());
    });

    [Fact]
    public void A_former_primary_that_lost_power_waits_for_a_successor_that_has_accepted_no_writes() => RunLossy([SentinelPair], world =>
    {
        var (former, successor) = (world.GetPrimary(), world.GetReplicas()[0]);
        world.Ledger.IsWriting = false;
        world.Wait(20);
        former.LosePower();
        world.Wait(LongWait);
        successor.Kill();
        former.Start();
        world.AssertNotWritable();
    });

    [Fact]
    public void A_primary_with_snapshots_keeps_its_position_if_it_is_asked_while_it_shuts_down() =>
        Run([Replication with { Durability = Durability.Snapshots, RewriteTime = 500 }], world =>
        {
            var (primary, replicas) = (world.GetPrimary(), world.GetReplicas());
            world.StopTogether(replicas);
            world.Wait(1000);
            primary.Stop();
            world.Await(() => primary.HasFinalSnapshot ? null : "the server isn't shutting down", FailoverTime, interval: 1);
            replicas.ForEach(replica => replica.Start());
            world.Wait(3000);
            Assert.EndsWith("stopped", $"{primary.Disk.Find("record-v1")!.Content}".TrimEnd(), StringComparison.Ordinal);
        });

    [Fact]
    public void A_primary_with_a_full_disk_hands_over_and_is_not_ready() => Run(AllRedis, world =>
    {
        var primary = world.GetPrimary();
        world.Faults.FillDisk(primary, Faults.UntilHealed);
        world.Wait(FailoverTime);
        Assert.False(primary.IsReady);
        Assert.NotEqual(primary, world.FindWritable() ?? primary);
    });

    [Fact]
    public void A_handover_that_waits_for_a_rewrite_ends_when_the_server_crashes() =>
        RunLossy([SentinelPair with { RewriteTime = 1500, BacklogSize = 1 }], world =>
        {
            var (primary, replica) = (world.GetPrimary(), world.GetReplicas()[0]);
            replica.StopAndWait();
            world.Wait(3000);
            replica.Start();
            world.Wait(10);
            primary.RunCommand("leave");
            world.Wait(10);
            primary.KillServer();
            world.Wait(LongWait);
            Assert.Equal(primary, world.FindWritable());
        });

    [Fact]
    public void A_restart_while_all_disks_are_full_keeps_the_writes_that_a_replica_has() => RunLossy([Sentinel], world =>
    {
        world.GetReplicas().Append(world.GetPrimary()).ToList().ForEach(node => world.Faults.FillDisk(node, LongWait));
        world.Wait(3000);
        world.RestartTogether([world.GetPrimary()]);
        world.Wait(LongWait);
    });

    [Fact]
    public void A_node_with_damaged_files_sets_them_aside_and_copies_the_primary() => Run(AllRedis, world =>
    {
        var damaged = world.Scheduler.Pick(world.GetPrimary(), world.GetReplicas()[0]);
        damaged.StopAndWait();
        world.Faults.DamageFiles(damaged);
        world.Recover();
        Assert.NotEmpty(damaged.Disk.GetTree("damaged"));
    });

    [Fact]
    public void A_replica_with_damaged_files_copies_a_primary_that_needs_it_to_accept_writes() =>
        Run(WithFailover.Select(options => options with { UserConfiguration = ["min-replicas-to-write 1"] }), world =>
        {
            var damaged = world.GetReplicas()[0];
            damaged.StopAndWait();
            world.Faults.DamageFiles(damaged);
            world.Wait(LongWait);
        });

    [Fact]
    public void A_copy_that_was_converted_to_a_snapshot_keeps_its_position_through_a_restart() => Run([SentinelPair], world =>
    {
        var primary = world.GetPrimary();
        world.GetReplicas()[0].StopAndWait();
        world.Wait(3000);
        world.Quiesce();
        world.StopTogether(world.GetSentinels());
        primary.LosePower();
        world.Durability = Durability.Snapshots;
        primary.Start();
        world.Wait(3000);
        primary.StopAndWait();
    });

    [Fact]
    public void Changing_the_persistence_keeps_the_data() =>
        Run(AllRedis.Select(options => options with { Durability = Durability.Snapshots }), world =>
        {
            foreach (var durability in (Durability[])[Durability.Aof, Durability.Snapshots, Durability.Aof])
            {
                world.Durability = durability;
                world.Scheduler.Pick<Action>(world.RollingUpdate, () => world.RestartTogether(world.Nodes))();
                world.Settle();
            }
        });
}
