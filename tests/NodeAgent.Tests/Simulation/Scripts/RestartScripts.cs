using NodeAgent.Core.Messages;
using NodeAgent.Core.Nodes;
using NodeAgent.Core.Shards;
using NodeAgent.Tests.Simulation.Checks;
using NodeAgent.Tests.Simulation.Runs;
using static NodeAgent.Tests.Simulation.Scripts.Script;

namespace NodeAgent.Tests.Simulation.Scripts;

/// <summary>Restarts nodes in the orders in which an outdated copy could replace a newer one.</summary>
public sealed class RestartScripts
{
    [Fact]
    public void Restarting_all_nodes_at_once_loses_nothing() => Run([.. AllRedis, Raft], world =>
    {
        world.RestartTogether(world.Nodes);
        world.AwaitWritable(FailoverTime);
        world.RestartTogether(world.Nodes);
    });

    [Fact]
    public void A_sentinel_does_not_linger_after_its_primary_has_stopped() => Run([SentinelPair], world =>
    {
        world.GetReplicas().Append(world.GetPrimary()).ToList().ForEach(node => node.StopAndWait());
        var sentinel = world.GetSentinels()[0];
        sentinel.Stop();
        Assert.True(world.Scheduler.RunUntil(() => !sentinel.IsRunning, (int)ReplicaStop.Linger.TotalMilliseconds));
    });

    [Fact]
    public void A_rolling_update_loses_nothing() => Run([.. AllRedis, Raft], world => world.RollingUpdate());

    [Fact]
    public void A_replica_that_stopped_first_waits_for_the_primary() => Run(AllRedis, world =>
    {
        var primary = world.GetPrimary();
        foreach (var node in world.GetReplicas().Concat(world.GetSentinels()).Append(primary).ToList())
        {
            node.StopAndWait();
            world.Wait(3000);
        }

        world.Nodes.Where(node => node != primary).ToList().ForEach(node => node.Start());
        world.AssertNotWritable();
    });

    [Fact]
    public void A_replica_that_stopped_early_waits_if_the_voters_missed_the_last_writes() => Run([SentinelPair], world =>
    {
        var (primary, others) = (world.GetPrimary(), world.GetReplicas().Concat(world.GetSentinels()).ToList());
        world.StopTogether(others);
        world.Wait(1000);
        primary.StopAndWait();
        others.ForEach(node => node.Start());
        world.AssertNotWritable();
    });

    [Fact]
    public void A_replica_that_was_partitioned_while_all_nodes_stopped_waits_for_the_primary() => Run([SentinelPair], world =>
    {
        var (primary, replica) = (world.GetPrimary(), world.GetReplicas()[0]);
        world.Faults.Isolate(replica, LongWait);
        world.StopTogether(world.Nodes);
        world.Wait(LongWait);
        world.GetSentinels().Append(replica).ToList().ForEach(node => node.Start());
        world.AssertNotWritable();
    });

    [Fact]
    public void A_former_primary_waits_for_its_successor_if_the_voters_missed_the_last_writes() => Run([SentinelPair], world =>
    {
        var (former, successor) = (world.GetPrimary(), world.GetReplicas()[0]);
        world.Ledger.IsWriting = false;
        former.StopAndWait();
        world.StopTogether(world.GetSentinels());
        world.Ledger.IsWriting = true;
        world.Wait(1000);
        successor.StopAndWait();
        world.GetSentinels().Append(former).ToList().ForEach(node => node.Start());
        world.AssertNotWritable();
    });

    [Fact]
    public void A_replica_that_was_killed_just_before_the_primary_stopped_waits_for_it() => Run(WithFailover, world =>
    {
        var (primary, replica) = (world.GetPrimary(), world.GetReplicas()[0]);
        replica.Kill();
        primary.StopAndWait();
        replica.Start();
        world.AssertNotWritable();
    });

    [Fact]
    public void A_replica_waits_for_a_primary_that_stopped_after_a_failed_claim_had_deposed_it() => Run([SentinelPair], world =>
    {
        var (primary, replica) = (world.GetPrimary(), world.GetReplicas()[0]);
        var claim = new Request(RequestKind.Claim, replica.Name)
        {
            Shard = ShardRules.OnlyShard,
            Ballot = Ballot.Empty with { Epoch = world.Scheduler.GetUtcNow().ToUnixTimeMilliseconds() + 2, Primary = replica.Name },
            IsForced = true,
        };
        replica.Kill();
        world.Wait(300);
        _ = world.GetSentinels()[0].Host!.AskAsync(primary.Name, claim, Node.ReplyTimeout);
        Assert.True(world.Scheduler.RunUntil(() => !primary.Redis!.Replication.IsMaster, FailoverTime));
        primary.StopAndWait();
        replica.Start();
        world.AssertNotWritable();
    });

    [Fact]
    public void A_replica_does_not_copy_a_primary_that_has_taken_the_address_of_its_own() => Run([Sharded], world =>
    {
        // A node that starts gets the lowest free address.
        var shards = Enumerable.Range(0, 3).OrderBy(shard => world.GetPrimary(shard).Address, StringComparer.Ordinal).ToList();
        var (primary, stranger, replica) = (world.GetPrimary(shards[0]), world.GetPrimary(shards[1]), world.GetReplicas(shards[0])[0]);
        world.Quiesce();
        world.Faults.Pause(world.GetReplicas(shards[1])[0], agent: true, server: false, LongWait);
        world.Faults.Pause(replica, agent: true, server: false, LongWait);
        primary.Kill();
        stranger.Kill(restartAfter: 0);
        world.Wait(FailoverTime);
        Assert.Equal(stranger.Address, replica.Redis!.Replication.MasterHost);
        Assert.Equal(shards[0], replica.Redis.Data!.Shard);
    });

    [Fact]
    public void New_empty_replicas_are_not_promoted_while_the_old_servers_load() => Run([SentinelPair, Replication], world =>
    {
        world.StopTogether(world.Nodes);
        world.Nodes.ForEach(node => node.LoadTime = 2 * LongWait);
        world.Resize(world.Shape with { Servers = world.Shape.Servers + 2 });
        world.Nodes.ForEach(node => node.Start());
        world.AssertNotWritable();
        world.Nodes.ForEach(node => node.LoadTime = 0);
    });

    [Fact]
    public void A_former_primary_that_starts_alone_does_not_overwrite_its_successor() => RunLossy([Replication], world =>
    {
        var (former, successor) = (world.GetPrimary(), world.GetReplicas()[0]);
        world.Quiesce();
        former.Kill();
        Assert.True(successor.RunAndWait("promote").IsSuccess);
        world.Ledger.IsWriting = true;
        world.Wait(3000);
        world.StopTogether(world.Nodes);
        former.Start();
        world.AssertNotWritable();
    });

    [Fact]
    public void A_replaced_primary_that_restarts_names_the_command_that_discards_its_writes() => RunLossy([Replication], world =>
    {
        var (former, successor) = (world.GetPrimary(), world.GetReplicas()[0]);
        world.Quiesce();
        world.Faults.Isolate(former, LongWait);
        Assert.True(successor.RunAndWait("promote").IsSuccess);
        world.Wait(2 * LongWait);
        world.RestartTogether([former]);
        world.Wait(LongWait);
        Assert.EndsWith($"promote' on {successor}.", former.Host!.Problem);

        Assert.True(successor.RunAndWait("promote").IsSuccess);
        world.Recover();
        Assert.Equal(successor, world.GetPrimary());
    });

    [Fact]
    public void A_restarted_primary_stays_closed_until_it_knows_that_it_was_not_replaced() => RunLossy(WithFailover, world =>
    {
        var former = world.GetPrimary();
        former.Kill();
        world.AwaitWritable(FailoverTime);
        world.Wait(1000);
        world.StopTogether(world.Nodes);
        former.Start();
        world.AssertNotWritable();
    });

    [Fact]
    public void A_primary_stays_closed_although_the_user_has_turned_off_the_lag_limit() =>
        Run([Sentinel with { UserConfiguration = ["min-replicas-max-lag 0"] }], world => world.RollingUpdate());

    [Fact]
    public void A_server_that_refuses_to_exit_during_its_first_rewrite_is_asked_again() =>
        Run([Replication with { RewriteTime = 3000 }], world =>
        {
            var replica = world.GetReplicas()[0];
            replica.StopAndWait();
            replica.Start();
            world.Await(() => replica.Redis?.Storage.AwaitsFirstRewrite == true ? null : "no rewrite has started", LongWait);
            replica.Stop();
            world.Await(() => replica.IsRunning ? "the replica is still running" : null, LongWait);
        });

    [Fact]
    public void Volumes_without_ballots_wait_for_every_copy() => Run([SentinelPair], world =>
    {
        var (primary, replica) = (world.GetPrimary(), world.GetReplicas()[0]);
        replica.Kill();
        world.Wait(3000);
        world.StopTogether(world.Nodes);
        world.Nodes.ForEach(node => node.Disk.Delete("ballots-v1"));
        world.Nodes.Where(node => node != primary).ToList().ForEach(node => node.Start());
        world.AssertNotWritable();
    });

    [Fact]
    public void The_nodes_that_remain_after_a_shrink_wait_for_a_removed_primary() => Run([Sentinel], world =>
    {
        var (shape, remaining) = (world.Shape, new[] { world.Find("cache-1")!, world.Find("cache-2")! });
        world.Quiesce();
        Array.ForEach(remaining, node => node.Kill());
        world.Ledger.IsWriting = true;
        world.Wait(LongWait);
        Assert.Equal("cache-3", world.FindWritable()?.Name);
        world.StopTogether(world.Nodes);
        world.Resize(shape with { Servers = 2 });
        Array.ForEach(remaining, node => node.Start());
        world.AssertNotWritable();
        world.Resize(shape);
    });

    [Fact]
    public void The_old_password_stops_working_after_a_rolling_update() => Run(AllRedis, world =>
    {
        var old = world.Password;
        world.Password = "new";
        world.Nodes[0].Stop(restartAfter: 0);
        world.Wait(LongWait);
        Assert.All(world.Nodes, node => Assert.True(node.Server!.Users.Accepts("default", old)));
        Assert.All(world.Nodes, node => Assert.True(node.Server!.Users.Accepts("default", "new")));
        world.RollingUpdate();
        world.Wait(LongWait);
        Assert.All(world.Nodes, node => Assert.False(node.Server!.Users.Accepts("default", old)));
    });
}
