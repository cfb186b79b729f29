using NodeAgent.Core.Settings;
using NodeAgent.Tests.Simulation.Platform;
using NodeAgent.Tests.Simulation.Runtime;
using NodeAgent.Tests.Simulation.Servers;

namespace NodeAgent.Tests.Simulation.Runs;

/// <summary>Injects a random fault.</summary>
internal sealed class RandomFaults(World world, bool sparesPrimaries)
{
    private SimulatedNode? _damaged;
    private long _damagedAt;

    /// <summary>Gets a value indicating whether a node has lost its copy, so that the topology must not shrink to that node.</summary>
    public bool HasDestroyedDisk { get; private set; }

    private Scheduler Scheduler => world.Scheduler;

    private Faults Faults => world.Faults;

    public void Strike(SimulatedNode node)
    {
        if (!node.IsRunning || (sparesPrimaries && node.IsPrimary()))
        {
            return;
        }

        var duration = Scheduler.Between(0, Scheduler.Pick(1500, 8000, 25_000));
        int? restartAfter = world.IsMember(node) && Scheduler.Chance(0.85) ? duration : null;
        switch (Scheduler.Between(0, sparesPrimaries ? 12 : 15))
        {
            case 0 or 1:
                node.Kill(restartAfter);
                break;
            case 2:
                node.KillServer();
                break;
            case 3:
                node.LosePower(restartAfter);
                break;
            case 4:
                var parts = Scheduler.Between(1, 3);
                Faults.Pause(node, agent: parts != 1, server: parts != 2, duration);
                break;
            case 5:
                Faults.Isolate(node, duration);
                break;
            case 6:
                Faults.Partition([node], [.. world.Nodes.Where(_ => Scheduler.Chance(0.5))], duration, isOneWay: Scheduler.Chance(0.5));
                break;
            case 7:
                Faults.FillDisk(node, duration);
                break;
            case 8:
                Faults.SlowDisk(node, Scheduler.Between(50, 1000), duration);
                break;
            case 9:
                Faults.Lag(node, Scheduler.Between(50, 8000), duration);
                break;
            case 10:
                Faults.LosePackets(node, duration);
                break;
            case 11 or 12:
                DestroyDisk(node, restartAfter);
                break;
            case 13:
                var machine = world.GetMachine(node.Machine);
                Faults.Partition(machine, [.. world.Nodes.Except(machine)], duration);
                break;
            default:
                foreach (var other in Scheduler.Chance(0.3) ? world.Nodes : world.GetMachine(node.Machine))
                {
                    other.LosePower(world.IsMember(other) ? duration + Scheduler.Between(0, 5000) : null);
                }

                break;
        }
    }

    /// <summary>Deletes damaged files as an operator would, if another copy has crashed since and can't prove that it's current.</summary>
    public void GiveUpDamagedFiles()
    {
        if (_damaged is { } node && node.Disk.Find(RedisStorage.AofPath)?.Content is Dataset { IsDamaged: true }
            && world.Nodes.Exists(other => other != node && other.LastCrash >= _damagedAt))
        {
            node.Kill();
            node.LoseDisk();
        }
    }

    /// <summary>Empties or damages a node's disk. That happens only once in a run, because a quorum needs its members' promises.</summary>
    private void DestroyDisk(SimulatedNode node, int? restartAfter)
    {
        // A Raft group can't replace a member unless the others are a majority.
        var isDispensable = node.Kind == NodeKind.Raft
            ? node.Server is RaftServer { Group.Members.Count: >= 3 } && world.Nodes.TrueForAll(one => world.IsMember(one) && one.IsReady)
            : world.Shape.Servers > 1 || world.Nodes.Count == 1;
        var hasOtherCopy = node.Redis is { Storage.IsAofOn: true, Replication: { State: LinkState.Up } or { Replicas.Count: > 0 } }
            && !Faults.IsAnyActive && world.Nodes.TrueForAll(other => other.IsReady)
            && world.Ledger.IsEveryWriteOn(world.Nodes.Except([node]));
        node.Kill(restartAfter);
        if (!HasDestroyedDisk && isDispensable)
        {
            // Damaged files wait for an operator's repair unless another node can replace them.
            HasDestroyedDisk = true;
            if (hasOtherCopy && Scheduler.Chance(0.3))
            {
                (_damaged, _damagedAt) = (node, Scheduler.Now);
                Faults.DamageFiles(node);
            }
            else
            {
                node.LoseDisk();
            }
        }
    }
}
