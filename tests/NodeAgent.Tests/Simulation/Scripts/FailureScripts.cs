using NodeAgent.Core.Settings;
using NodeAgent.Tests.Simulation.Checks;
using NodeAgent.Tests.Simulation.Platform;
using NodeAgent.Tests.Simulation.Runs;
using NodeAgent.Tests.Simulation.Servers;
using static NodeAgent.Tests.Simulation.Scripts.Script;

namespace NodeAgent.Tests.Simulation.Scripts;

/// <summary>Crashes, pauses and partitions primaries, and takes machines away.</summary>
public sealed class FailureScripts
{
    [Fact]
    public void Writes_resume_within_a_second_after_a_crash() => RunLossy(WithFailover, world =>
    {
        world.GetPrimary().Kill();
        world.AwaitWritable(1000);
    });

    [Fact]
    public void Writes_resume_within_a_second_if_nothing_had_changed_for_a_long_time() => RunLossy(WithFailover, world =>
    {
        world.Wait(2 * LongWait);
        world.GetPrimary().Kill();
        world.AwaitWritable(1000);
    });

    [Fact]
    public void Writes_resume_within_a_second_after_only_the_server_crashes() => RunLossy(AllRedis, world =>
    {
        world.GetPrimary().KillServer();
        world.AwaitWritable(1000);
    });

    [Fact]
    public void A_primary_whose_machine_disappears_is_replaced() => RunLossy([Sentinel, Sharded], world =>
    {
        world.GetMachine(world.GetPrimary().Machine).ForEach(node => node.LosePower());
        world.AwaitWritable(FailoverTime);
    });

    [Fact]
    public void A_replaced_primary_that_reaches_only_the_sentinels_leaves_its_successor_alone() => RunLossy([SentinelPair], world =>
    {
        var (former, successor) = (world.GetPrimary(), world.GetReplicas()[0]);
        world.Ledger.IsWriting = false;
        world.Faults.Partition([former], [successor], Faults.UntilHealed);
        world.Faults.Partition([former], world.GetSentinels(), FailoverTime);
        world.Wait(FailoverTime);
        Assert.False(world.Scheduler.RunUntil(() => world.GetPrimary() != successor, LongWait, 1), "the former primary has resumed");
    });

    [Fact]
    public void A_primary_that_crashes_while_a_replica_is_gone_resumes() => Run([Replication, .. WithFailover], world =>
    {
        world.GetMachine(world.GetReplicas()[0].Machine).Where(node => !node.IsPrimary()).ToList().ForEach(node => node.LosePower());
        world.Wait(FailoverTime);
        world.Quiesce();
        world.GetPrimary().Kill(restartAfter: 0);
        world.AwaitWritable(5000);
    });

    [Fact]
    public void The_only_replica_of_a_pair_need_not_return_for_its_primary_to_resume() =>
        Run([Replication with { Shape = new(2, 0, 0) }], world =>
        {
            world.GetReplicas()[0].LosePower();
            world.Wait(FailoverTime);
            world.RestartTogether([world.GetPrimary()]);
            world.AwaitWritable(5000);
        });

    [Fact]
    public void All_nodes_can_restart_without_one_machine() => Run([Sentinel, Sharded], world =>
    {
        var lost = world.GetMachine(world.Scheduler.Between(1, 3));
        world.StopTogether(world.Nodes);
        world.Nodes.Except(lost).ToList().ForEach(node => node.Start());
        world.AwaitWritable(LongWait);
    }, seeds: 6);

    [Fact]
    public void All_nodes_can_lose_power_and_one_machine_not_return() => RunLossy([Sentinel, Sharded], world =>
    {
        var lost = world.GetMachine(world.GetPrimary().Machine);
        world.Nodes.ForEach(node => node.LosePower(lost.Contains(node) ? null : 1000));
        world.AwaitWritable(LongWait);
    });

    [Fact]
    public void A_replica_can_be_promoted_as_soon_as_it_is_ready() => RunLossy(WithFailover, world =>
    {
        var replica = world.GetReplicas()[0];
        replica.StopAndWait();
        world.Wait(3000);
        replica.Start();
        world.Await(() => replica.IsReady ? null : "the replica isn't ready", LongWait, interval: 1);
        world.GetPrimary().LosePower();
        world.AwaitWritable(FailoverTime);
    });

    [Fact]
    public void A_replica_that_missed_writes_for_seconds_is_not_promoted() => Run(WithFailover, world =>
    {
        var (primary, replica) = (world.GetPrimary(), world.GetReplicas()[0]);
        world.Scheduler.Pick<Action>(() => replica.Kill(), () => world.Faults.Isolate(replica, Faults.UntilHealed))();
        world.Wait(8000);
        primary.Kill();
        world.Faults.Heal();
        replica.Start();
        world.AssertNotWritable();
    }, seeds: 4);

    [Fact]
    public void A_replica_that_caught_up_only_briefly_is_not_promoted() => Run([SentinelPair], world =>
    {
        var (primary, replica) = (world.GetPrimary(), world.GetReplicas()[0]);
        replica.Kill(restartAfter: 3000);
        world.Wait(3000);
        Assert.True(world.Scheduler.RunUntil(() => replica.Redis is { Replication.State: LinkState.Up }, LongWait, 1), "no link");
        world.Faults.Partition([replica], [primary], Faults.UntilHealed);
        world.Wait(Ledger.Window + 1000);
        primary.Kill();
        world.Faults.Heal();
        world.AssertNotWritable();
    }, seeds: 8);

    [Fact]
    public void A_new_replica_that_fails_before_its_primary_lists_it_is_not_promoted() =>
        Run([Sharded with { Shape = new(3, 0, 0) }], world =>
        {
            var primary = world.GetPrimary();
            world.Resize(Sharded.Shape);
            bool HasCopy(SimulatedNode node) => node.Disk.Find("record-v1")?.Content is string text && text.Contains($" {primary} ");
            world.Await(() => world.GetReplicas().Exists(HasCopy) ? null : "no replica has a copy", Recovery.Limit, interval: 1);
            var replica = world.GetReplicas()[0];
            replica.Kill();
            world.Quiesce();
            world.Ledger.IsWriting = true;
            world.Wait(Ledger.Window + 1000);
            primary.StopAndWait();
            replica.Start();
            world.AssertNotWritable();
        }, seeds: 8);

    [Fact]
    public void A_removed_replica_that_has_missed_writes_is_not_promoted_when_it_is_added_again() => Run([Sentinel], world =>
    {
        var (primary, member, removed) = (world.Nodes[0], world.Nodes[1], world.Nodes[2]);
        member.Kill();
        world.Wait(Ledger.Window);
        world.Resize(world.Shape with { Servers = 2 });
        world.Wait(LongWait);
        removed.Kill();
        world.Wait(Ledger.Window + 1000);
        primary.StopAndWait();
        world.Resize(Sentinel.Shape);
        world.AssertNotWritable();
    });

    [Fact]
    public void A_primary_that_crashes_just_after_its_stream_stalls_keeps_its_last_write() => Run([Replication, Sharded], world =>
    {
        var primary = world.GetPrimary();
        world.Quiesce();
        world.GetReplicas().ForEach(replica => world.Faults.Lag(replica, LongWait, Faults.UntilHealed));
        var (before, server) = (primary.Redis!.Data, primary.Redis);
        world.Ledger.IsWriting = true;
        Assert.True(world.Scheduler.RunUntil(() => server.Data != before, LongWait, 1), "no write");
        world.Ledger.IsWriting = false;

        // A cluster doesn't wait for a node that has exited. A master-replica topology does, and compares the copies when it returns.
        if (world.Options.Topology == NodeKind.Replication && world.Scheduler.Between(0, 1) == 0)
        {
            primary.Kill(restartAfter: 0);
        }
        else
        {
            primary.KillServer();
        }

        world.AwaitWritable(FailoverTime);
    }, seeds: 6);

    [Fact]
    public void A_replica_that_lags_waits_for_a_crashed_primary_to_restart() => Run(WithFailover, world =>
    {
        world.Faults.Lag(world.GetReplicas()[0], LongWait, Faults.UntilHealed);
        world.Wait(3000);
        world.GetPrimary().Kill(restartAfter: 2000);
        world.Wait(FailoverTime);
    });

    [Fact]
    public void A_replica_that_was_down_during_a_handover_is_not_promoted_after_the_next_crash() => Run(WithFailover, world =>
    {
        var former = world.GetPrimary();
        former.RunCommand("leave");
        world.Await(() => world.GetPrimary() == former ? "the primary hasn't changed" : null, FailoverTime, interval: 1);
        former.Kill();
        world.Wait(8000);
        world.GetPrimary().Kill();
        former.Start();
        world.AssertNotWritable();
    });

    [Fact]
    public void The_replica_with_the_most_writes_is_promoted() => RunLossy([Sentinel], world =>
    {
        var (lagging, current) = (world.GetReplicas()[0], world.GetReplicas()[1]);
        world.Faults.Lag(lagging, 60_000, Faults.UntilHealed);
        world.Wait(800);
        world.GetPrimary().Kill();
        world.AwaitWritable(FailoverTime);
        Assert.Equal(current, world.GetPrimary());
    });

    [Fact]
    public void A_replica_waits_for_another_one_that_is_slow_to_reply() => RunLossy([Sentinel], world =>
    {
        var (primary, lagging, slow) = (world.GetPrimary(), world.GetReplicas()[0], world.GetReplicas()[1]);
        world.Faults.Lag(lagging, 60_000, Faults.UntilHealed);

        // Let the writes arrive that were sent before the lag.
        world.Wait(20);
        world.Await(() => slow.Redis!.Data == lagging.Redis!.Data ? "no write has arrived" : null, LongWait, interval: 1);
        world.Faults.Pause(slow, agent: true, server: false, 4000);
        world.Scheduler.Pick<Action>(() => primary.Kill(), primary.KillServer)();
        world.AwaitWritable(FailoverTime);
        Assert.NotEqual(lagging, world.GetPrimary());
    }, seeds: 8);

    [Fact]
    public void New_sentinels_do_not_renew_the_lease_of_a_partitioned_primary() => RunLossy([SentinelPair], world =>
    {
        var primary = world.GetPrimary();
        var majority = world.Nodes.Except([primary, world.GetSentinels()[0]]).ToList();
        world.Faults.Partition([primary, world.GetSentinels()[0]], majority, Faults.UntilHealed);
        world.Wait(LongWait);
        world.Resize(world.Shape with { Sentinels = 5 });
        world.Faults.Partition(world.GetSentinels()[3..], majority, Faults.UntilHealed);
        world.Wait(LongWait);
    });

    [Fact]
    public void A_partitioned_primary_stops_accepting_writes() => RunLossy(WithFailover, world =>
    {
        var primary = world.GetPrimary();
        world.Faults.Isolate(primary, Faults.UntilHealed);
        world.Wait(FailoverTime);
        Assert.False(primary.Redis!.IsWritable || primary.IsReady);
        Assert.NotNull(world.FindWritable());
    });

    [Fact]
    public void A_primary_that_was_replaced_during_a_partition_disconnects_its_clients() => RunLossy([Sentinel], world =>
    {
        var former = world.GetPrimary();
        former.Redis!.HasDisconnectedClients = false;
        world.Faults.Isolate(former, LongWait);
        world.Wait(LongWait + FailoverTime);
        Assert.True(former.Redis.HasDisconnectedClients);
    });

    [Fact]
    public void A_primary_that_its_replicas_confirm_keeps_accepting_writes_without_sentinels() => Run([Sentinel], world =>
    {
        world.GetSentinels().ForEach(sentinel => sentinel.LosePower());
        world.Wait(LongWait);
        Assert.True(world.GetPrimary().Redis!.IsWritable);
    });

    [Fact]
    public void A_replica_that_is_cut_off_does_not_replace_the_primary() => Run(AllRedis, world =>
    {
        var primary = world.GetPrimary();
        world.Quiesce();
        world.Faults.Partition(world.GetReplicas(), [primary], Faults.UntilHealed);
        world.Wait(LongWait);
        Assert.Equal(primary, world.FindWritable());
    });

    [Fact]
    public void A_primary_that_resumes_after_a_pause_does_not_undo_the_failover() => RunLossy(WithFailover, world =>
    {
        var former = world.GetPrimary();
        world.Faults.Pause(former, agent: world.Scheduler.Chance(0.5), server: true, LongWait);
        world.Wait(FailoverTime);
        var successor = world.FindWritable();
        world.Wait(LongWait);
        Assert.NotEqual(former, successor);
        Assert.Equal(successor, world.FindWritable());
    }, seeds: 4);

    [Fact]
    public void A_primary_whose_agent_hangs_is_not_replaced_until_its_server_has_ended() => RunLossy(WithFailover, world =>
    {
        var primary = world.GetPrimary();
        world.Faults.Pause(primary, agent: true, server: false, Faults.UntilHealed);
        world.Wait(LongWait);
        Assert.Equal(primary, world.FindWritable());
        world.Wait(LongWait);
    });

    [Fact]
    public void A_forced_promotion_in_a_cluster_outlasts_the_return_of_the_old_primaries() => RunLossy([Sharded], world =>
    {
        var shard = world.Scheduler.Between(0, 2);
        var replica = world.GetReplicas(shard)[0];
        world.Quiesce();
        world.Nodes.FindAll(node => node.IsPrimary()).ForEach(node => node.LosePower());
        world.Wait(FailoverTime);
        Assert.True(replica.RunAndWait("promote").IsSuccess);
        world.Recover();
        Assert.Equal(replica, world.GetPrimary(shard));
    }, seeds: 4);

    [Fact]
    public void A_replica_that_does_not_know_the_slots_of_its_failed_primary_lets_another_take_over() =>
        Run([Sharded with { Shape = new(9, 0, 2) }], world =>
        {
            var (primary, replicas) = (world.GetPrimary(), world.GetReplicas());
            world.Quiesce();
            primary.Kill();
            replicas[0].Redis!.Cluster!.EraseSlotsOfMaster();
            world.AwaitWritable(FailoverTime);
            Assert.Equal(replicas[1], world.GetPrimary());
        });

    [Fact]
    public void Nodes_announce_an_address_that_changed_while_they_were_running() =>
        Run([Sentinel with { Addressing = Addressing.Fresh }], world =>
        {
            var (replica, sentinel) = (world.GetReplicas()[0], world.Nodes[^1]);
            replica.Reconnect();
            sentinel.Reconnect();
            world.Wait(LongWait);
            Assert.Equal(replica.Address, replica.Redis!.AnnouncedHost);
            Assert.Equal(sentinel.Address, ((SentinelServer)sentinel.Server!).AnnouncedHost);
        });

    [Fact]
    public void A_topology_that_prefers_availability_promotes_an_outdated_replica_after_the_wait() =>
        RunLossy([.. AllRedis.Select(options => options with { AvailabilityAfter = LongWait + FailoverTime })], world =>
        {
            var replicas = world.GetReplicas();
            replicas.ForEach(replica => replica.Kill());
            world.Wait(5000);
            world.GetPrimary().Kill();
            replicas.ForEach(replica => replica.Start());
            world.AssertNotWritable();
            world.Ledger.IsForced = true;
            world.AwaitWritable(LongWait);
        });

    [Fact]
    public void A_topology_that_prefers_availability_does_not_replace_a_running_primary_that_has_another_secret() =>
        Run([Replication with { AvailabilityAfter = FailoverTime }], world =>
        {
            var (primary, replicas) = (world.GetPrimary(), world.GetReplicas());
            world.StopTogether(replicas);
            primary.HasOtherSecret = true;
            replicas.ForEach(replica => replica.Start());
            world.Wait(LongWait);
            Assert.DoesNotContain(replicas, replica => replica.Redis!.IsWritable);
            primary.HasOtherSecret = false;
        });
}
