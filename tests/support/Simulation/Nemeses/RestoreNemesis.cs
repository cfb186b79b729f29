using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Membership;
using Simulation.Disks;
using Simulation.Nodes;

namespace Simulation.Nemeses;

/// <summary>Copies a node's disk and later restores the copy, simulating a rollback to a volume snapshot.</summary>
/// <remarks>
/// No consensus protocol can survive losing every copy of an acknowledged entry. A disk is therefore restored only when the other nodes
/// have all of its entries and the membership hasn't changed since the copy was made.
/// </remarks>
internal sealed class RestoreNemesis(Simulator simulator, NetworkNemesis network)
{
    private const int MaxAttempts = 200;

    public bool IsStopped { get; set; }

    /// <summary>
    /// Schedules a disk copy and restore. The leader is often isolated first so that the copy contains entries that are never committed.
    /// </summary>
    public void Begin()
    {
        var running = simulator.Nodes.Where(node => node is { IsRunning: true, Core: not null }).ToArray();
        if (simulator.Random.Next(3) > 0 && simulator.Leader is { } leader)
        {
            network.Split([leader.Id]);
            simulator.Scheduler.Schedule(simulator.ElectionTime, () => Copy(leader));
            simulator.Scheduler.Schedule(simulator.ElectionTime * 3, network.Heal);
        }
        else if (running.Length > 0)
        {
            Copy(running[simulator.Random.Next(running.Length)]);
        }
    }

    private void Copy(SimulatedNode node)
    {
        if (node is { IsDamaged: false, Core: { AreMembersCommitted: true } core })
        {
            simulator.Trace($"the disk of {node.Name} is copied");
            var copy = new DiskCopy(node.Disk.Copy(), node.Id, core.Members);
            simulator.Scheduler.Schedule(
                simulator.ElectionTime * 4 * simulator.Random.NextDouble(), () => Restore(node, copy, MaxAttempts));
        }
    }

    private void Restore(SimulatedNode node, DiskCopy copy, int attempts)
    {
        if (IsStopped || node.Id != copy.Id || attempts == 0)
        {
            return;
        }

        if (simulator.Nodes.Exists(other => other.IsDamaged) || node.Core is not { } core || !IsRedundant(core, copy.Members))
        {
            simulator.Scheduler.Schedule(TimeSpan.FromMilliseconds(7), () => Restore(node, copy, attempts - 1));
            return;
        }

        node.Restore(copy.Disk);
        node.Restart();
    }

    private bool IsRedundant(RaftCore core, MemberSet members) =>
        members.VoterCount > 2 && core.Last.Term == core.Term && members.Members.All(member =>
            simulator.Nodes.Find(node => node.Id == member.Id)?.Core is { } other
            && other.Members.Equals(members) && other.Term == core.Term && other.Has(core.Last) && other.PersistedIndex >= core.Last.Index);

    private sealed record DiskCopy(FaultyDisk Disk, ulong Id, MemberSet Members);
}
