using NodeAgent.Core.Settings;
using NodeAgent.Tests.Simulation.Checks;
using NodeAgent.Tests.Simulation.Platform;
using NodeAgent.Tests.Simulation.Runs;
using NodeAgent.Tests.Simulation.Servers;

namespace NodeAgent.Tests.Lifecycle;

public sealed class RaftTests
{
    private const int Seeds = 3;

    /// <summary>The time within which the agents would have acted.</summary>
    private const int ObservationTime = 30_000;

    [Fact]
    public void A_first_node_without_data_creates_no_group_while_the_others_are_down() => Run(3, world =>
    {
        world.StopTogether(world.Nodes);
        world.Nodes[0].LoseDisk();
        world.Nodes[0].Start();
        world.Wait(ObservationTime);
        Assert.Null(Assert.IsType<RaftServer>(world.Nodes[0].Server).Group);
        Assert.False(world.Nodes[0].IsReady);
    });

    [Fact]
    public void No_running_member_is_removed_while_a_remaining_one_is_down() => Run(5, world =>
    {
        world.StopTogether([world.Nodes[1]]);
        world.Resize(new(3, 0, 0));
        world.Wait(ObservationTime);
        Assert.Equal(5, Assert.IsType<RaftServer>(world.Nodes[0].Server).Group!.Members.Count);
        Assert.True(world.Nodes[4].IsRunning);
    });

    [Fact]
    public void A_member_that_is_down_is_removed_while_a_remaining_one_is_down() => Run(5, world =>
    {
        world.StopTogether([world.Nodes[1], world.Nodes[4]]);
        world.Resize(new(4, 0, 0));
        world.Wait(ObservationTime);
        Assert.Equal(4, Assert.IsType<RaftServer>(world.Nodes[0].Server).Group!.Members.Count);
    });

    [Fact]
    public void A_node_without_data_joins_a_group_whose_leader_is_being_removed() => Run(5, world =>
    {
        var group = Assert.IsType<RaftServer>(world.Nodes[0].Server).Group!;
        group.Leader = Assert.IsType<RaftServer>(world.Nodes[4].Server);
        world.Nodes[0].Kill(restartAfter: 0);
        world.Nodes[0].LoseDisk();
        world.Resize(new(3, 0, 0));
        world.AwaitHealthy();
    });

    [Fact]
    public void A_removed_node_starts_empty_and_keeps_its_old_files() => Run(4, world =>
    {
        var disk = world.Nodes[3].Disk;
        string[] files = ["data", ".revisions/first", "revisions", "lost+found/1"];
        Array.ForEach(files, file => disk.Save(file, ""));
        world.Resize(new(3, 0, 0));
        world.AwaitHealthy();
        Assert.NotNull(disk.Find("is-removed"));
        world.Resize(new(4, 0, 0));
        world.AwaitHealthy();
        Assert.Equal(files[1..], files.Where(file => disk.Find(file) is not null));
        Assert.NotNull(disk.Find("removed/data"));
        Assert.Null(disk.Find("is-removed"));
    });

    [Fact]
    public void A_node_that_was_removed_while_it_was_down_joins_again() => Run(4, world =>
    {
        world.StopTogether([world.Nodes[3]]);
        world.Resize(new(3, 0, 0));
        world.AwaitHealthy();
        world.Resize(new(4, 0, 0));
        world.AwaitHealthy();
        Assert.NotEmpty(world.Nodes[3].Disk.GetTree("removed"));
    });

    [Fact]
    public void Nodes_that_try_to_give_way_at_once_take_turns() => Run(3, world =>
    {
        var hosts = world.Nodes.ConvertAll(node => node.Host!);
        hosts.ForEach(host => host.Process.After(0, () => _ = GiveWayAsync(host)));
        world.Await(
            () =>
            {
                Assert.InRange(world.Nodes.Count(node => !node.IsRunning || node.Host!.IsStopping), 0, 1);
                return hosts.Exists(host => host.Process.IsAlive) ? "a node hasn't given way" : null;
            },
            Recovery.Limit,
            interval: 10);
    });

    [Fact]
    public void A_node_doesnt_give_way_while_another_one_is_down() => Run(3, world =>
    {
        world.StopTogether([world.Nodes[2]]);
        var host = world.Nodes[0].Host!;
        host.Process.After(0, () => _ = GiveWayAsync(host));
        world.Wait(ObservationTime);
        Assert.False(host.IsStopping);
    });

    [Fact]
    public void A_server_that_hangs_isnt_ready() => Run(3, world =>
    {
        world.Faults.Pause(world.Nodes[1], agent: false, server: true, Faults.UntilHealed);
        world.Wait(6000);
        Assert.Contains("hasn't replied", world.Nodes[1].Host!.Problem, StringComparison.Ordinal);
    });

    [Fact]
    public void A_server_that_crashes_restarts_in_place_until_it_crashes_too_often() => Run(3, world =>
    {
        var (node, host, crashes) = (world.Nodes[1], world.Nodes[1].Host, 0);
        for (; node.Host == host && crashes < 10; crashes++)
        {
            node.KillServer();
            world.Wait(2000);
        }

        Assert.Equal(6, crashes);
    });

    private static void Run(int size, Action<World> script) => Simulator.Run(new(NodeKind.Raft, new(size, 0, 0)), Seeds, script);

    private static async Task GiveWayAsync(SimulatedHost host)
    {
        while (!await host.Agent.GiveWayAsync())
        {
            await host.DelayAsync(TimeSpan.FromSeconds(1));
        }

        host.Stop(restartDelay: 1000);
    }
}
