using NodeAgent.Tests.Simulation.Runtime;
using NodeAgent.Tests.Simulation.Servers;

namespace NodeAgent.Tests.Simulation.Platform;

/// <summary>Injects the faults that last for a time, in milliseconds.</summary>
internal sealed class Faults(World world)
{
    /// <summary>A duration that outlasts any run, so that only <see cref="Heal"/> ends the fault.</summary>
    public const int UntilHealed = 10_000_000;

    private readonly List<Action> _active = [];

    public bool IsAnyActive => _active.Count > 0;

    /// <summary>Gets the time at which the latest partition began.</summary>
    public long LastPartition { get; private set; }

    public void Pause(SimulatedNode node, bool agent, bool server, int duration)
    {
        var processes = new[] { agent ? node.Host?.Process : null, server ? node.Server?.Process : null }
            .OfType<Process>().Where(process => process.IsResponsive).ToList();
        processes.ForEach(process => process.Pause());
        Begin(node, $"pauses {string.Join(" and ", processes.Select(process => process.Name))}", duration, () =>
        {
            node.LastHang = world.Scheduler.Now;
            processes.ForEach(process => process.Resume());
        });
    }

    /// <summary>Drops the packets from some nodes to others, and those in the other direction unless the partition is one-way.</summary>
    public void Partition(IReadOnlyList<SimulatedNode> from, IReadOnlyList<SimulatedNode> to, int duration, bool isOneWay = false)
    {
        var links = from.SelectMany(_ => to, (source, target) => (source, target)).Where(link => link.source != link.target).ToList();
        links.AddRange(isOneWay ? [] : [.. links.Select(link => (link.target, link.source))]);
        LastPartition = world.Scheduler.Now;
        links.ForEach(link => world.Network.Cut(link.source, link.target));
        foreach (var node in from)
        {
            DisturbNetwork(node, duration);
            Begin(node, $"is cut {(isOneWay ? "one way " : "")}from {string.Join(", ", to)}", duration, () => DisturbNetwork(node, 0));
        }

        Begin(null, "", duration, () => links.ForEach(link => world.Network.Heal(link.source, link.target)));
    }

    public void Isolate(SimulatedNode node, int duration) => Partition([node], [.. world.Nodes.Where(other => other != node)], duration);

    public void LosePackets(SimulatedNode node, int duration)
    {
        node.PacketLoss = 0.2;
        DisturbNetwork(node, duration);
        Begin(node, "loses packets", duration, () => node.PacketLoss = 0);
    }

    public void Lag(SimulatedNode node, int lag, int duration)
    {
        node.ReplicationLag = lag;
        Begin(node, $"receives the replication stream {lag} ms late", duration, () => node.ReplicationLag = 0);
    }

    public void FillDisk(SimulatedNode node, int duration)
    {
        var disk = node.Disk;
        disk.IsFull = true;
        Begin(node, "has a full disk", duration, () => disk.IsFull = false);
    }

    public void SlowDisk(SimulatedNode node, int delay, int duration)
    {
        var disk = node.Disk;
        disk.Delay = delay;
        Begin(node, $"needs {delay} ms for each flush", duration, () => disk.Delay = 0);
    }

    /// <summary>Damages the data files of a node that isn't running.</summary>
    public void DamageFiles(SimulatedNode node)
    {
        node.Log("has damaged data files");
        foreach (var file in node.Disk.Files.Where(file => file.Content is Dataset))
        {
            file.Write(new Dataset(null, IsDamaged: true));
            file.Flush();
        }

        world.Ledger.OnCopyLost();
    }

    public void Heal() => _active.ToList().ForEach(end => end());

    private void DisturbNetwork(SimulatedNode node, int duration) => node.LastNetworkFault = world.Scheduler.Now + duration;

    private void Begin(SimulatedNode? node, string description, int duration, Action undo)
    {
        node?.Log($"{description} for {duration} ms");
        node?.Faults += 1;
        Action? end = null;
        end = () =>
        {
            if (_active.Contains(end!))
            {
                world.Ledger.Observe();
                _active.Remove(end!);
                node?.Log($"no longer {description}");
                node?.Faults -= 1;
                node?.LastFault = world.Scheduler.Now;
                undo();
            }
        };
        _active.Add(end);
        world.Scheduler.After(duration, end);
        world.Ledger.Observe();
    }
}
