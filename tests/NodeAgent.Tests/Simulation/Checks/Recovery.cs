using NodeAgent.Core.Settings;
using NodeAgent.Tests.Simulation.Platform;
using NodeAgent.Tests.Simulation.Runtime;
using NodeAgent.Tests.Simulation.Servers;

namespace NodeAgent.Tests.Simulation.Checks;

/// <summary>Checks that a topology becomes writable and healthy in time.</summary>
internal static class Recovery
{
    /// <summary>The time for a topology to recover. It allows for a graceful stop, a restart and a full synchronization.</summary>
    public const int Limit = 120_000;

    private const int SlotCount = 16_384;

    /// <summary>Returns the node that clients can write to, or null. The clients of a Sentinel topology ask the sentinels.</summary>
    public static SimulatedNode? FindWritable(this World world, int shard = 0) => world.Options.Topology switch
    {
        NodeKind.Raft => world.Nodes.Find(node => node.Server is RaftServer { IsLeader: true }),
        _ => world.Ledger[shard].Primary is { IsWritable: true } primary && primary.Serves(shard) && IsAnnounced(world, primary.Node)
            ? primary.Node
            : null,
    };

    public static void AwaitWritable(this World world, int limit = Limit) => world.Await(() => DescribeOutage(world), limit, interval: 20);

    /// <summary>Waits until every shard is writable, every member is ready and has the data, and the other nodes have stopped.</summary>
    public static void AwaitHealthy(this World world, int limit = Limit) =>
        world.Await(() => DescribeOutage(world) ?? world.Nodes.Select(DescribeProblem).OfType<string>().FirstOrDefault(), limit);

    /// <summary>Checks that the primaries have every write that no exception excuses.</summary>
    public static void CheckData(this World world)
    {
        for (var shard = 0; shard < world.ShardCount; shard++)
        {
            var server = world.FindWritable(shard)?.Server;
            var data = (server as RedisServer)?.Data ?? (server as RaftServer)?.Group?.Data;
            if (world.Ledger[shard].FindMissing(data).FirstOrDefault() is { } lost)
            {
                throw new SimulationException($"{lost} was lost");
            }
        }
    }

    /// <summary>Waits until a function reports no problem, and fails with the last problem if that doesn't happen in time.</summary>
    public static void Await(this World world, Func<string?> findProblem, int limit, int interval = 200)
    {
        if (!world.Scheduler.RunUntil(() => findProblem() is null, limit, interval))
        {
            var states = world.Nodes.Select(node => $"\n  {node}: {(node.IsRunning ? node.Host!.Problem ?? "ready" : "down")}");
            throw new SimulationException($"after {limit} ms, {findProblem()}{string.Concat(states)}");
        }
    }

    private static string? DescribeOutage(World world) =>
        world.Options.Topology == NodeKind.Cluster && world.SlotRanges.Sum(range => range.Last - range.First + 1) < SlotCount
            ? "some slots aren't assigned"
            : Enumerable.Range(0, world.ShardCount).Any(shard => world.FindWritable(shard) is null) ? "a shard isn't writable" : null;

    private static string? DescribeProblem(SimulatedNode node) => node switch
    {
        _ when !node.World.IsMember(node) => node.IsRunning ? "a surplus node is still running" : null,
        { IsReady: false } or { Host.IsStopping: true } => "a node isn't ready",
        { Redis.Replication: { IsMaster: false, State: not LinkState.Up } } => "a replica isn't connected",
        { Redis: { Replication.IsMaster: true } server } when !Enumerable.Range(0, node.World.ShardCount)
            .Any(shard => node.World.Ledger[shard].Primary == server) => "a master is neither a primary nor a replica",
        { Server: SentinelServer sentinel } when sentinel.Monitor?.Announced.Host != node.World.FindWritable()?.Address =>
            "a sentinel names another node",
        { Server: RaftServer { Group.Members: var members } } when !members.Values.ToHashSet().SetEquals(node.World.Members) =>
            "the Raft group doesn't have the declared members",
        _ => null,
    };

    private static bool IsAnnounced(World world, SimulatedNode primary) => world.Shape.Sentinels == 0
        || world.Members.Count(node => node.Server is SentinelServer { Process.IsAlive: true, Monitor: { } monitor }
            && monitor.Announced.Host == primary.Address) * 2 > world.Shape.Sentinels;
}
