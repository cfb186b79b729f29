using Simulation.World;

namespace Simulation.Nemeses;

/// <summary>
/// Injects network faults between nodes: full, partial and one-way partitions, and lost, duplicated, delayed and reordered messages.
/// </summary>
internal sealed class NetworkNemesis(Simulator simulator)
{
    private Random Random => simulator.Random;

    private ulong[] Ids => [.. simulator.Nodes.Select(node => node.Id).Where(id => id != 0)];

    public void Cut()
    {
        var ids = Ids;
        var one = ids[Random.Next(ids.Length)];
        switch (Random.Next(8))
        {
            case 0:
                Isolate(one);
                break;
            case 1 or 2 or 3:
                Isolate(simulator.Leader?.Id ?? one);
                break;
            case 4:
                Split([.. ids.Where(_ => Random.Next(2) == 0)]);
                break;
            case 5:
                CutOneWay(one, ids[Random.Next(ids.Length)]);
                break;
            case 6:
                CutOneWay(one, ids[^1]);
                CutOneWay(ids[^1], one);
                break;
            default:
                Bridge(one);
                break;
        }
    }

    public void ChangeFaults()
    {
        simulator.Network.Faults = new NetworkFaults
        {
            MaximumDelay = TimeSpan.FromMilliseconds(Random.Next(1, Random.Next(2) == 0 ? 10 : 100)),
            LossPercent = Random.Next(2) * Random.Next(20),
            DuplicatePercent = Random.Next(2) * Random.Next(20),
            SlowPercent = Random.Next(2) * Random.Next(20),
        };
        simulator.Trace($"{simulator.Network.Faults}");
    }

    /// <summary>Stops dropping, duplicating and delaying messages.</summary>
    public void EndFaults() => simulator.Network.Faults = NetworkFaults.None;

    private void Isolate(ulong id) => Split([id]);

    private void CutOneWay(ulong from, ulong to)
    {
        simulator.Trace($"{from} cannot reach {to}");
        simulator.Network.CutOneWay(from, to);
    }

    /// <summary>Heals all network partitions.</summary>
    public void Heal()
    {
        simulator.Trace("all partitions are healed");
        simulator.Network.Heal();
        simulator.Clients.Heal();
    }

    /// <summary>Partitions the specified nodes from the rest. Each client is assigned to one side of the partition.</summary>
    public void Split(ulong[] side)
    {
        simulator.Trace($"partition between {string.Join(", ", side)} and the rest");
        foreach (var id in side)
        {
            foreach (var other in Ids.Except(side))
            {
                simulator.Network.Cut(id, other);
            }
        }

        simulator.Clients.Split(node => side.Contains(node.Id));
    }

    /// <summary>Cuts most links between the other nodes, leaving only the specified node connected to all of them.</summary>
    private void Bridge(ulong bridge)
    {
        simulator.Trace($"only {bridge} can reach all nodes");
        var others = Ids.Where(id => id != bridge).ToArray();
        foreach (var id in others)
        {
            foreach (var other in others.Where(other => other != id && Random.Next(3) > 0))
            {
                simulator.Network.Cut(id, other);
            }
        }
    }
}
