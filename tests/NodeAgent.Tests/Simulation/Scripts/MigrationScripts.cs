using NodeAgent.Tests.Simulation.Checks;
using NodeAgent.Tests.Simulation.Platform;
using NodeAgent.Tests.Simulation.Runs;
using static NodeAgent.Tests.Simulation.Scripts.Script;

namespace NodeAgent.Tests.Simulation.Scripts;

/// <summary>Retires a master-replica topology as a migration does, and restarts its nodes.</summary>
public sealed class MigrationScripts
{
    [Fact]
    public void A_retired_topology_stays_read_only_after_a_restart() => RetireAndRestart(primaryLosesDisk: false);

    [Fact]
    public void A_retired_topology_stays_read_only_if_its_primary_loses_its_disk() => RetireAndRestart(primaryLosesDisk: true);

    private static void RetireAndRestart(bool primaryLosesDisk) => Run([Replication], world =>
    {
        var primary = world.GetPrimary();
        world.Quiesce();
        SendReplicaOf(primary, "127.0.0.1", "0");
        world.StopTogether(world.Nodes);
        if (primaryLosesDisk)
        {
            primary.LoseDisk();
        }

        world.Nodes.ForEach(node => node.Start());
        world.AssertNotWritable();

        SendReplicaOf(Assert.Single(world.Nodes, node => node.Redis!.Replication.MasterPort == 0), "NO", "ONE");
        world.Settle();
        world.RestartTogether(world.Nodes);
        world.AwaitWritable(FailoverTime);
    });

    private static void SendReplicaOf(SimulatedNode node, string host, string port)
    {
        node.Server!.Process.After(0, () => node.Server.Execute(["REPLICAOF", host, port]));
        node.World.Wait(3000);
    }
}
