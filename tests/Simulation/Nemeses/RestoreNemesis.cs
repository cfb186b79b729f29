using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Membership;
using Simulation.Disks;
using Simulation.Nodes;

namespace Simulation.Nemeses;

/// <summary>Copies a node's disk and later restores the copy, as a volume snapshot does.</summary>
/// <remarks>
/// No consensus protocol survives the loss of an acknowledged entry's only other copy. So a disk is restored only while the other members
/// have all of its entries, and its member list is still current.
/// </remarks>
internal sealed class RestoreNemesis(Life life, NetworkNemesis network)
{
    private const int MaxAttempts = 200;

    public bool IsStopped { get; set; }

    /// <summary>Often isolates the leader first, so that the copy ends with entries that never commit.</summary>
    public void Begin()
    {
        var running = life.Nodes.Where(node => node is { IsRunning: true, Core: not null }).ToArray();
        if (life.Random.Next(3) > 0 && life.Leader is { } leader)
        {
            network.Split([leader.Id]);
            life.Agenda.In(life.ElectionTime, () => Copy(leader));
            life.Agenda.In(life.ElectionTime * 3, network.Heal);
        }
        else if (running.Length > 0)
        {
            Copy(running[life.Random.Next(running.Length)]);
        }
    }

    private void Copy(SimulatedNode node)
    {
        if (node is { IsDamaged: false, Core: { AreMembersCommitted: true } core })
        {
            life.Trace($"the disk of {node.Name} is copied");
            var copy = new DiskCopy(node.Disk.Copy(), node.Id, core.Members);
            life.Agenda.In(life.ElectionTime * 4 * life.Random.NextDouble(), () => Restore(node, copy, MaxAttempts));
        }
    }

    private void Restore(SimulatedNode node, DiskCopy copy, int attempts)
    {
        if (IsStopped || node.Id != copy.Id || attempts == 0)
        {
            return;
        }

        if (life.Nodes.Exists(other => other.IsDamaged) || node.Core is not { } core || !IsRedundant(core, copy.Members))
        {
            life.Agenda.In(TimeSpan.FromMilliseconds(7), () => Restore(node, copy, attempts - 1));
            return;
        }

        node.Restore(copy.Disk);
        node.StartAgain();
    }

    private bool IsRedundant(RaftMember core, MemberSet members) =>
        members.VoterCount > 2 && core.Last.Term == core.Term && members.Members.All(member =>
            life.Nodes.Find(node => node.Id == member.Id)?.Core is { } other
            && other.Members.Equals(members) && other.Term == core.Term && other.Has(core.Last) && other.PersistedIndex >= core.Last.Index);

    private sealed record DiskCopy(FaultyDisk Disk, ulong Id, MemberSet Members);
}
