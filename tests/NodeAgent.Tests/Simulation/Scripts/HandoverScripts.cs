using NodeAgent.Tests.Simulation.Checks;
using NodeAgent.Tests.Simulation.Platform;
using NodeAgent.Tests.Simulation.Runs;
using static NodeAgent.Tests.Simulation.Scripts.Script;

namespace NodeAgent.Tests.Simulation.Scripts;

/// <summary>Disturbs planned changes of the primary and of the topology's size.</summary>
public sealed class HandoverScripts
{
    /// <summary>The number of effects that a handover takes at most.</summary>
    private const int HandoverEffects = 150;

    [Fact]
    public void A_handover_pauses_writes_for_less_than_a_second() => Run([.. AllRedis, Sentinel with { Shape = new(3, 9, 0) }], world =>
    {
        var primary = world.GetPrimary();
        primary.Stop();
        world.Await(() => world.FindWritable() == primary ? "the primary still accepts writes" : null, LongWait, interval: 5);
        world.AwaitWritable(1000);
        Assert.NotEqual(primary, world.GetPrimary());
    });

    [Fact]
    public void A_failover_that_a_user_requests_from_a_sentinel_loses_nothing() => Run([Sentinel], world =>
    {
        var primary = world.GetPrimary();
        world.GetReplicas().ForEach(replica => world.Faults.Lag(replica, 500, Faults.UntilHealed));
        world.GetSentinels()[0].RequestFailover();
        world.Await(() => world.GetPrimary() == primary ? "the primary hasn't changed" : null, FailoverTime);
        var successor = world.GetPrimary();
        world.Wait(LongWait);
        Assert.Equal(successor, world.FindWritable());
    });

    [Fact]
    public void A_primary_that_stops_while_its_replicas_lag_loses_nothing() => Run(AllRedis, world =>
    {
        world.GetReplicas().ForEach(replica => world.Faults.Lag(replica, world.Scheduler.Pick(800, 40_000), Faults.UntilHealed));
        world.Wait(500);
        world.GetPrimary().StopAndWait();
        world.Faults.Heal();
        world.Wait(LongWait);
    }, seeds: 3);

    [Fact]
    public void A_sentinel_can_fail_at_any_step_of_the_handover_that_it_leads() => Run([Sentinel], world =>
    {
        var (primary, leader) = (world.GetPrimary(), world.GetSentinels()[0]);
        primary.Stop();
        world.Aim(world.Scheduler.Between(1, HandoverEffects), _ => world.Scheduler.Pick<Action>(
            () => leader.Kill(), () => leader.Stop(), () => world.Faults.Pause(leader, agent: true, server: true, LongWait))());
        world.Wait(FailoverTime);
        Assert.NotEqual(primary, world.FindWritable() ?? primary);
    }, seeds: 15);

    [Fact]
    public void The_successor_can_crash_at_any_step_of_a_handover() => RunLossy([Replication, .. WithFailover], world =>
    {
        var replica = world.GetReplicas()[0];
        world.GetPrimary().Stop();
        world.Aim(world.Scheduler.Between(1, HandoverEffects), _ => replica.Kill());
        world.Wait(8000);
    }, seeds: 10);

    [Fact]
    public void A_server_that_stalls_during_its_handover_loses_nothing() => Run(AllRedis, world =>
    {
        var primary = world.GetPrimary();
        primary.Stop();
        world.Aim(world.Scheduler.Between(1, HandoverEffects / 3), _ => world.Faults.Pause(primary, agent: false, server: true, 2500));
        world.Wait(FailoverTime);
    }, seeds: 6);

    [Fact]
    public void The_promote_command_does_not_replace_a_running_primary() => Run(AllRedis, world =>
    {
        var (primary, replica) = (world.GetPrimary(), world.GetReplicas()[0]);
        world.Faults.Lag(replica, LongWait, Faults.UntilHealed);
        Assert.False(replica.RunAndWait("promote").IsSuccess);
        Assert.Equal(primary, world.FindWritable());
    });

    [Fact]
    public void The_promote_command_keeps_a_healthy_primary_in_its_role() => Run(AllRedis, world =>
    {
        var (primary, termStart) = (world.GetPrimary(), world.Ledger[0].TermStart);
        Assert.True(primary.RunAndWait("promote").IsSuccess);
        Assert.False(world.Scheduler.RunUntil(() => world.FindWritable() != primary, FailoverTime, interval: 1), "writes were paused");
        Assert.Equal(termStart, world.Ledger[0].TermStart);
    }, seeds: 4);

    [Fact]
    public void A_primary_that_is_being_removed_hands_over_first() => Run([Replication, Sentinel, Sharded, Raft], world =>
    {
        world.Nodes.Take(world.ShardCount == 1 ? 2 : 3).ToList().ForEach(node => node.Stop(restartAfter: 3000));
        world.Settle();
        world.Resize(world.ShardCount == 1 ? world.Shape with { Servers = 1 } : new(3, 0, 0));
    });

    [Fact]
    public void A_resize_continues_after_all_nodes_restart() => Run([Sentinel, Sharded, Raft], world =>
    {
        var shape = world.Shape;
        world.Resize(world.ShardCount == 1 ? shape with { Servers = 5 } : new(9, 0, 2));
        world.Wait(world.Scheduler.Between(0, 1500));
        world.RestartTogether(world.Nodes);
        world.Settle();
        world.Resize(shape);
    });

    [Fact]
    public void A_replica_that_was_removed_and_added_again_is_not_promoted_with_its_old_copy() => Run([Sentinel], world =>
    {
        var shape = world.Shape;
        world.Nodes[2].Kill();
        world.Resize(shape with { Servers = 2 });
        world.GetPrimary().RunAndWait("leave");
        world.Wait(8000);
        world.Nodes.GetRange(0, 2).ForEach(node => node.Kill());
        world.Resize(shape);
        world.AssertNotWritable();
    });

    [Fact]
    public void A_surplus_replica_is_not_promoted_behind_the_backs_of_the_members() => Run([Sentinel], world =>
    {
        var members = world.Nodes.GetRange(0, 2);
        members[1].Kill();
        world.Resize(world.Shape with { Servers = 2 });
        world.Wait(2000);
        members[0].StopAndWait();
        world.AssertNotWritable();
        world.StopTogether(world.GetSentinels());
        world.Faults.Isolate(world.Nodes[2], Faults.UntilHealed);
        members.ForEach(node => node.Start());
        world.Wait(3000);
    });
}
