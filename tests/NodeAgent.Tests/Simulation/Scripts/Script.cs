using NodeAgent.Core.Messages;
using NodeAgent.Core.Settings;
using NodeAgent.Tests.Simulation.Checks;
using NodeAgent.Tests.Simulation.Platform;
using NodeAgent.Tests.Simulation.Runs;

namespace NodeAgent.Tests.Simulation.Scripts;

/// <summary>Runs scripted scenarios. The checks of a random run apply to them too, and each ends with a full recovery.</summary>
internal static class Script
{
    /// <summary>The time in which a primary that has vanished must be replaced, with the default detection time.</summary>
    public const int FailoverTime = 12_000;

    /// <summary>The time in which a node that wasn't going to wait would have been promoted.</summary>
    public const int LongWait = 20_000;

    public static WorldOptions Replication { get; } = new(NodeKind.Replication, new(3, 0, 0));

    public static WorldOptions Sentinel { get; } = new(NodeKind.Monitored, new(3, 3, 0));

    public static WorldOptions SentinelPair { get; } = new(NodeKind.Monitored, new(2, 3, 0));

    public static WorldOptions Sharded { get; } = new(NodeKind.Cluster, new(6, 0, 1));

    public static WorldOptions Raft { get; } = new(NodeKind.Raft, new(3, 0, 0));

    public static WorldOptions[] AllRedis { get; } = [Replication, Sentinel, Sharded];

    public static WorldOptions[] WithFailover { get; } = [SentinelPair, Sharded];

    /// <summary>Runs a script on each topology after it has become healthy and has data. No write may be lost.</summary>
    public static void Run(IEnumerable<WorldOptions> topologies, Action<World> script, int seeds = 2) => RunLossy(
        topologies,
        world =>
        {
            script(world);
            world.Recover();
            Assert.Equal(0, world.Ledger.LostWrites);
        },
        seeds);

    /// <summary>Runs a script in which writes can be lost under a documented exception.</summary>
    public static void RunLossy(IEnumerable<WorldOptions> topologies, Action<World> script, int seeds = 2)
    {
        foreach (var options in topologies)
        {
            Simulator.Run(options, seeds, script);
        }
    }

    /// <summary>Stops the clients, and waits until every copy has all writes on its disk.</summary>
    public static void Quiesce(this World world)
    {
        world.Ledger.IsWriting = false;
        world.Wait(Ledger.Window + 1000);
    }

    public static void StopAndWait(this SimulatedNode node) => node.World.StopTogether([node]);

    public static void AssertNotWritable(this World world) =>
        Assert.False(world.Scheduler.RunUntil(() => world.FindWritable() is not null, LongWait), "the shard accepts writes");

    public static CommandResult RunAndWait(this SimulatedNode node, string command)
    {
        CommandResult? result = null;
        node.RunCommand(command, reply => result = reply);
        node.World.Await(() => result is null ? $"'{command}' hasn't returned" : null, Recovery.Limit);
        return result!;
    }
}
