using Simulation.Nodes;

namespace Simulation.Nemeses;

/// <summary>Injects random faults into a Raft group. Faults are repaired after a while so that the group keeps making progress.</summary>
internal sealed class Nemesis
{
    private readonly Simulator _simulator;
    private readonly (int Weight, Action Action)[] _actions;
    private readonly NetworkNemesis _network;
    private readonly DiskNemesis _disk;
    private readonly RestoreNemesis _restores;
    private readonly CrashPointNemesis _crashPoints;
    private readonly OperatorNemesis _operators;
    private readonly HashSet<SimulatedNode> _starting = [];
    private bool _isCut;

    public Nemesis(Simulator simulator)
    {
        _simulator = simulator;
        _network = new NetworkNemesis(simulator);
        var isElectionStorm = Chance(25);
        _crashPoints = new CrashPointNemesis(simulator)
        {
            VoterPercent = isElectionStorm ? 60 : Chance(30) ? Random.Next(60) : 0,
            LeaderPercent = isElectionStorm ? 40 : Chance(30) ? Random.Next(60) : 0,
        };
        _disk = new DiskNemesis(simulator);
        _restores = new RestoreNemesis(simulator, _network);
        _operators = new OperatorNemesis(simulator, _network);
        (int Weight, Action Action)[] all =
        [
            (8, () => Stop(node => node.IsUp, node => node.Crash(Chance(50)))),
            (4, () => Stop(node => node.IsLeader, node => node.Crash(Chance(50)))),
            (1, CrashAll),
            (5, () => Stop(node => node.IsRunning, node => Temporarily(node.Pause, node.Resume))),
            (3, () => Stop(node => node.IsLeader, node => Temporarily(node.Pause, node.Resume))),
            (2, PauseAll),
            (8, () => Cut(_network.Cut)),
            (4, () => Temporarily(_network.ChangeFaults, _network.EndFaults)),
            (3, () => WithRandomNode(node => node.IsUp, node => Temporarily(() => _disk.Slow(node), () => DiskNemesis.ResetLatency(node)))),
            (2, () => WithRandomNode(node => node.IsUp, node => Temporarily(() => _disk.Fill(node), () => DiskNemesis.FreeSpace(node)))),
            (2, _disk.FailSync),
            (4, _disk.Corrupt),
            (4, _restores.Begin),
            (5, _operators.Transfer),
            (5, _operators.TakeSnapshot),
            (4, _operators.Add),
            (3, _operators.Remove),
            (2, () => Cut(_operators.RemoveAcrossPartition)),
            (3, _operators.StepClock),
        ];

        // Vary the mix of faults between runs. Some bugs appear only in an otherwise quiet group, and others only when one fault repeats.
        // Some runs have back-to-back elections, which tests the durability of votes and log entries.
        _actions = isElectionStorm
            ? [(1, PauseAll), (2, () => { })]
            : [.. all.Select(action => (action.Weight * RandomWeight(), action.Action))];
    }

    private Random Random => _simulator.Random;

    /// <summary>Injects a random sequence of faults for the specified duration.</summary>
    public void Run(TimeSpan time)
    {
        _crashPoints.Begin();
        var until = _simulator.Scheduler.Now + time;
        new CacheNemesis(_simulator, _operators).Begin(until);
        var pause = _simulator.ElectionTime * (0.1 + (1.6 * Random.NextDouble()));
        while (_simulator.Scheduler.Now < until)
        {
            _simulator.Run(2 * pause * Random.NextDouble());
            var number = Random.Next(Math.Max(1, _actions.Sum(action => action.Weight)));
            foreach (var (weight, action) in _actions)
            {
                if ((number -= weight) < 0)
                {
                    action();
                    break;
                }
            }

            RecoverNodes();
        }
    }

    /// <summary>Stops injecting faults and repairs the active ones.</summary>
    public void HealAll()
    {
        _simulator.Trace("fault injection stops");
        _crashPoints.Stop();
        _restores.IsStopped = true;
        _network.Heal();
        _network.EndFaults();
        _simulator.Network.TransferDelay = TimeSpan.Zero;
        foreach (var node in _simulator.Nodes.Where(node => node.Id != 0))
        {
            node.Clock.Correct();
            node.Disk.SyncsLeft = null;
            DiskNemesis.FreeSpace(node);
            node.Resume();
            node.Restart();
            DiskNemesis.ResetLatency(node);
        }
    }

    private bool Chance(int percent) => Random.Next(100) < percent;

    private int RandomWeight() => Random.Next(8) switch
    {
        < 2 => 0,
        < 7 => 1,
        _ => 5,
    };

    /// <summary>Runs an action on a random node that matches the predicate, if there is one.</summary>
    private void WithRandomNode(Func<SimulatedNode, bool> predicate, Action<SimulatedNode> action)
    {
        var nodes = _simulator.Nodes.Where(predicate).ToArray();
        if (nodes.Length > 0)
        {
            action(nodes[Random.Next(nodes.Length)]);
        }
    }

    /// <summary>
    /// Crashes or pauses a random node. This is usually skipped if the group would lose quorum, because the run would then make little
    /// progress.
    /// </summary>
    private void Stop(Func<SimulatedNode, bool> predicate, Action<SimulatedNode> stop)
    {
        if (_simulator.Nodes.Count(node => node.IsRunning) > _simulator.Members.Quorum || Chance(10))
        {
            WithRandomNode(predicate, stop);
        }
    }

    /// <summary>Schedules an action after a random delay. Half of the delays are too short for other nodes to notice the fault.</summary>
    private void AfterRandomDelay(Action action) =>
        _simulator.Scheduler.Schedule(_simulator.ElectionTime * (Chance(50) ? 0.2 : 3) * Random.NextDouble(), action);

    /// <summary>
    /// Partitions the network for a random duration, often long enough for a new leader to be elected. Overlapping partitions are rare.
    /// </summary>
    private void Cut(Action cut)
    {
        if (!_isCut || Chance(10))
        {
            _isCut = true;
            cut();
            _simulator.Scheduler.Schedule(8 * _simulator.ElectionTime * Random.NextDouble(), () =>
            {
                _isCut = false;
                _network.Heal();
            });
        }
    }

    private void Temporarily(Action begin, Action end)
    {
        begin();
        AfterRandomDelay(end);
    }

    /// <summary>Simulates a power failure on all nodes at once.</summary>
    private void CrashAll()
    {
        _simulator.Trace("all nodes lose power");
        foreach (var node in _simulator.Nodes)
        {
            node.Crash(losesPower: true);
        }
    }

    /// <summary>
    /// Pauses all nodes for longer than the election timeout, as happens to VMs on one host. The nodes resume almost simultaneously and all
    /// start an election.
    /// </summary>
    private void PauseAll()
    {
        var pause = _simulator.ElectionTime * (2 + Random.NextDouble());
        foreach (var node in _simulator.Nodes.Where(node => node.IsRunning))
        {
            node.Pause();
            _simulator.Scheduler.Schedule(pause + TimeSpan.FromMilliseconds(10 * Random.NextDouble()), node.Resume);
        }
    }

    /// <summary>Schedules a restart of every node that is down, and replaces nodes that can't be restarted.</summary>
    private void RecoverNodes()
    {
        if (_simulator.Nodes.Exists(node => node.IsLost))
        {
            _operators.ReplaceLost();
        }

        foreach (var node in _simulator.Nodes.Where(node => node.CanStart && _starting.Add(node)))
        {
            AfterRandomDelay(() =>
            {
                _starting.Remove(node);
                node.Restart();
            });
        }
    }
}
