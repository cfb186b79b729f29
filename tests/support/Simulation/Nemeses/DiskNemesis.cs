using Simulation.Nodes;

namespace Simulation.Nemeses;

/// <summary>Injects disk faults: slow writes, full disks, failed syncs and bit rot. Only one node's disk is corrupted at a time.</summary>
internal sealed class DiskNemesis(Simulator simulator)
{
    private Random Random => simulator.Random;

    public void Slow(SimulatedNode node) => node.MaxWriteLatency = TimeSpan.FromMilliseconds(Random.Next(2, 300));

    public static void ResetLatency(SimulatedNode node) => node.MaxWriteLatency = TimeSpan.FromMilliseconds(2);

    /// <summary>Leaves a node's disk with almost no free space.</summary>
    public void Fill(SimulatedNode node)
    {
        node.HasDiskFault = true;
        node.Disk.FreeBytes = Random.Next(2000);
        simulator.Trace($"{node.Name} has {node.Disk.FreeBytes} bytes of free disk space");
    }

    /// <summary>Removes the free space limit from a node's disk.</summary>
    public static void FreeSpace(SimulatedNode node) => node.Disk.FreeBytes = null;

    /// <summary>Makes one of the next few syncs fail on a random node.</summary>
    public void FailSync() => WithRandomNode(node => node.IsUp, node =>
    {
        node.HasDiskFault = true;
        node.Disk.SyncsLeft = Random.Next(4);
        simulator.Trace($"{node.Name} will fail to sync after {node.Disk.SyncsLeft} more syncs");
    });

    /// <summary>Kills a random node and flips one bit on its disk.</summary>
    /// <remarks>
    /// Only one disk is corrupted at a time, because corrupting a second could destroy every copy of an entry. Power isn't cut at the same
    /// time either. That could erase the evidence that the last write completed, making the corruption look like a torn write (see
    /// docs/design/raft.md).
    /// </remarks>
    public void Corrupt()
    {
        if (simulator.Nodes.Exists(node => node.IsDamaged))
        {
            return;
        }

        WithRandomNode(node => node.IsUp && node.Disk.List().Count > 0, node =>
        {
            node.Crash(losesPower: false);
            var names = node.Disk.List().Order(StringComparer.Ordinal).Where(name => node.Disk.Read(name).Length > 0).ToArray();
            var name = names[Random.Next(names.Length)];
            var offset = Random.Next(node.Disk.Read(name).Length);
            node.Disk.Flip(name, offset, Random.Next(8));
            node.Damage();
            simulator.Trace($"flipped a bit on {node.Name} in {name} at offset {offset}");
        });
    }

    private void WithRandomNode(Func<SimulatedNode, bool> predicate, Action<SimulatedNode> action)
    {
        var nodes = simulator.Nodes.Where(predicate).ToArray();
        if (nodes.Length > 0)
        {
            action(nodes[Random.Next(nodes.Length)]);
        }
    }
}
