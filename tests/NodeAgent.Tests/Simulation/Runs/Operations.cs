using NodeAgent.Core.Settings;
using NodeAgent.Tests.Simulation.Checks;
using NodeAgent.Tests.Simulation.Platform;
using NodeAgent.Tests.Simulation.Servers;

namespace NodeAgent.Tests.Simulation.Runs;

/// <summary>Performs what an operator or a platform does to a topology.</summary>
internal static class Operations
{
    /// <summary>The time for which a rolling update waits for a node before the operator moves on.</summary>
    private const int UpdateTimeout = 20_000;

    /// <summary>The time after which the primaries have told the voters about a change of role or address.</summary>
    private const int SettlingTime = Ledger.Window + 1000;

    public static void Settle(this World world)
    {
        world.AwaitHealthy();
        world.Wait(SettlingTime);
    }

    public static void Wait(this World world, int duration) => world.Scheduler.Run(duration);

    /// <summary>Ends all faults, starts all members, and checks that the topology becomes healthy with its data.</summary>
    public static void Recover(this World world)
    {
        world.Scheduler.Log("platform", $"* everything heals");
        world.CancelAim();
        world.Faults.Heal();
        world.Ledger.IsWriting = true;
        world.Members.ToList().ForEach(node => node.StartAfter(world.Scheduler.Between(0, 2000)));
        world.AwaitHealthy();
        world.CheckData();
    }

    /// <summary>Stops nodes at nearly the same time, and starts them when all have exited, as <c>docker compose restart</c> does.</summary>
    public static void RestartTogether(this World world, IReadOnlyList<SimulatedNode> nodes, int maxStartDelay = 1000)
    {
        world.StopTogether(nodes);
        foreach (var node in nodes)
        {
            node.StartAfter(world.Scheduler.Between(0, maxStartDelay));
        }
    }

    public static void StopTogether(this World world, IReadOnlyList<SimulatedNode> nodes)
    {
        var hosts = nodes.Select(node => node.Host).OfType<SimulatedHost>().ToList();
        foreach (var node in nodes)
        {
            world.Scheduler.After(world.Scheduler.Between(0, 100), () => node.Stop());
        }

        world.Wait(100);
        world.Scheduler.RunUntil(() => !hosts.Exists(host => host.Process.IsAlive), 2 * SimulatedNode.GracePeriod);
    }

    /// <summary>Restarts each member when the previous one is ready again.</summary>
    public static void RollingUpdate(this World world)
    {
        foreach (var node in world.Members.Reverse().ToList().Where(node => node.IsRunning))
        {
            var host = node.Host;
            node.Stop(restartAfter: world.Scheduler.Between(0, 500));
            world.Scheduler.RunUntil(() => node.Host != host && node.IsReady, UpdateTimeout);
        }
    }

    /// <summary>Sends <c>SENTINEL FAILOVER</c> as a user would.</summary>
    public static void RequestFailover(this SimulatedNode sentinel) =>
        sentinel.Server?.Process.After(0, () => sentinel.Server.Execute(["SENTINEL", "FAILOVER", World.ServiceName]));

    /// <summary>Returns the node that last served a shard.</summary>
    public static SimulatedNode GetPrimary(this World world, int shard = 0) =>
        world.Ledger[shard].Primary?.Node ?? world.FindWritable() ?? world.Nodes[0];

    /// <summary>Returns the nodes that replicate from a shard's primary.</summary>
    public static List<SimulatedNode> GetReplicas(this World world, int shard = 0) =>
        world.Nodes.FindAll(node => node.Redis?.Replication.MasterHost == world.GetPrimary(shard).Address);

    public static List<SimulatedNode> GetSentinels(this World world) => [.. world.Members.Where(node => node.Kind == NodeKind.Sentinel)];

    public static List<SimulatedNode> GetMachine(this World world, int machine) => world.Nodes.FindAll(node => node.Machine == machine);

    public static bool IsPrimary(this SimulatedNode node) => node.Server is RaftServer { IsLeader: true }
        || node.Redis is { Replication.IsMaster: true }
        || Enumerable.Range(0, node.World.ShardCount).Any(shard => node.World.Ledger[shard].Primary?.Node == node);
}
