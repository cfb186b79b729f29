using NodeAgent.Core.Settings;
using NodeAgent.Tests.Simulation.Checks;
using NodeAgent.Tests.Simulation.Platform;
using NodeAgent.Tests.Simulation.Runs;

namespace NodeAgent.Tests.Lifecycle;

public sealed class PasswordTests
{
    private const string Old = "password";
    private const string New = "changed";

    /// <summary>The time for a revocation, which includes the intervals between the nodes' polls.</summary>
    private const int RevocationTime = World.PasswordOverlap + 5000;
    private const int AbsenceTimeout = 300_000;

    [Fact]
    public void All_nodes_accept_both_passwords_until_the_last_one_is_updated() => Run(world =>
    {
        Update(world, New, world.Nodes[2]);
        world.Wait(RevocationTime);
        Assert.Equal((3, 3), Count(world));
        Update(world, New, world.Nodes[1], world.Nodes[0]);
        Assert.Equal((3, 3), Count(world));
        world.Wait(RevocationTime);
        Assert.Equal((0, 3), Count(world));
    });

    [Fact]
    public void A_completed_change_can_be_rolled_back() => Run(world =>
    {
        Update(world, New, world.Nodes);
        world.Wait(RevocationTime);
        Update(world, Old, world.Nodes[2]);
        Assert.Equal((3, 3), Count(world));
        Update(world, Old, world.Nodes[1], world.Nodes[0]);
        world.Wait(RevocationTime);
        Assert.Equal((3, 0), Count(world));
    });

    [Fact]
    public void An_abandoned_change_revokes_the_new_password() => Run(world =>
    {
        Update(world, New, world.Nodes[2]);
        Update(world, Old, world.Nodes[2]);
        world.Wait(RevocationTime);
        Assert.Equal((3, 0), Count(world));
    });

    [Theory]
    [InlineData(Old, 1, 2)]
    [InlineData(New, 0, 3)]
    public void A_node_that_misses_a_change_neither_blocks_it_nor_undoes_it(string password, int old, int changed) => Run(world =>
    {
        world.StopTogether([world.Nodes[2]]);
        world.Password = New;
        world.RestartTogether([world.Nodes[0], world.Nodes[1]]);
        world.Wait(RevocationTime);
        Assert.Equal((2, 2), Count(world));
        world.Wait(AbsenceTimeout);
        Assert.Equal((0, 2), Count(world));
        world.Password = password;
        world.Nodes[2].Start();
        world.Wait(World.PasswordOverlap / 2);
        Assert.Equal((old, changed), Count(world));
    });

    [Fact]
    public void An_updated_node_that_is_cut_off_keeps_the_old_password() => Run(world =>
    {
        Update(world, New, world.Nodes[2]);
        world.Faults.Isolate(world.Nodes[2], Faults.UntilHealed);
        world.Wait(AbsenceTimeout + RevocationTime);
        Assert.Equal((3, 1), Count(world));
    });

    [Fact]
    public void The_plaintext_password_of_an_early_release_is_accepted_and_deleted() => Run(world =>
    {
        world.StopTogether(world.Nodes);
        foreach (var node in world.Nodes)
        {
            node.Disk.Delete("password.sha256");
            node.Disk.Save("password", $"{Old}\n");
        }

        world.Password = New;
        world.Nodes.ForEach(node => node.Start());
        world.Wait(World.PasswordOverlap / 2);
        Assert.Equal((3, 3), Count(world));
        Assert.All(world.Nodes, node => Assert.Null(node.Disk.Find("password")));
    });

    private static void Run(Action<World> script) => Simulator.Run(new(NodeKind.Replication, new(3, 0, 0)), seeds: 1, script);

    private static void Update(World world, string password, params IReadOnlyList<SimulatedNode> nodes)
    {
        world.Password = password;
        foreach (var node in nodes)
        {
            world.RestartTogether([node]);
            world.AwaitHealthy();
        }
    }

    /// <summary>Returns the number of servers that accept each password.</summary>
    private static (int Old, int New) Count(World world) => (Count(world, Old), Count(world, New));

    private static int Count(World world, string password) =>
        world.Nodes.Count(node => node.Server?.Users.Accepts("default", password) == true);
}
