using Simulation.Nodes;

namespace Simulation.Nemeses;

/// <summary>Injects random faults into a Raft group. Faults are repaired after a while so that the group keeps making progress.</summary>
internal sealed class Nemesis
{
    private readonly Life _life;
    private readonly (int Weight, Action Action)[] _actions;
    private readonly NetworkNemesis _network;
    private readonly DiskNemesis _disk;
    private readonly RestoreNemesis _restores;
    private readonly MomentNemesis _moments;
    private readonly OperatorNemesis _operators;
    private readonly HashSet<SimulatedNode> _starting = [];
    private bool _isCut;

    public Nemesis(Life life)
    {
        _life = life;
        _network = new NetworkNemesis(life);
        var isUnrest = Chance(25);
        _moments = new MomentNemesis(life)
        {
            VoterPercent = isUnrest ? 60 : Chance(30) ? Random.Next(60) : 0,
            LeaderPercent = isUnrest ? 40 : Chance(30) ? Random.Next(60) : 0,
        };
        _disk = new DiskNemesis(life);
        _restores = new RestoreNemesis(life, _network);
        _operators = new OperatorNemesis(life, _network);
        (int Weight, Action Action)[] all =
        [
            (8, () => Stop(node => node.IsUp, node => node.Crash(Chance(50)))),
            (4, () => Stop(node => node.IsLeader, node => node.Crash(Chance(50)))),
            (1, CrashAll),
            (5, () => Stop(node => node.IsRunning, node => ForAWhile(node.Pause, node.Resume))),
            (3, () => Stop(node => node.IsLeader, node => ForAWhile(node.Pause, node.Resume))),
            (2, HangAll),
            (8, () => Cut(_network.Cut)),
            (4, () => ForAWhile(_network.ChangeFaults, _network.EndFaults)),
            (3, () => With(node => node.IsUp, node => ForAWhile(() => _disk.Slow(node), () => DiskNemesis.Hurry(node)))),
            (2, () => With(node => node.IsUp, node => ForAWhile(() => _disk.Fill(node), () => DiskNemesis.Empty(node)))),
            (2, _disk.FailSync),
            (4, _disk.Decay),
            (4, _restores.Begin),
            (5, _operators.Transfer),
            (5, _operators.TakeSnapshot),
            (4, _operators.Add),
            (3, _operators.Remove),
            (2, () => Cut(_operators.RemoveAcross)),
            (3, _operators.StepClock),
        ];

        // Vary the mix of faults between runs. Some bugs appear only in an otherwise quiet group, and others only when one fault repeats.
        // Some runs have back-to-back elections, which tests the durability of votes and log entries.
        _actions = isUnrest ? [(1, HangAll), (2, () => { })] : [.. all.Select(action => (action.Weight * Prominence(), action.Action))];
    }

    private Random Random => _life.Random;

    /// <summary>Injects a random sequence of faults for the specified duration.</summary>
    public void Act(TimeSpan time)
    {
        _moments.Begin();
        var until = _life.Agenda.Now + time;
        new CacheNemesis(_life, _operators).Begin(until);
        var pause = _life.ElectionTime * (0.1 + (1.6 * Random.NextDouble()));
        while (_life.Agenda.Now < until)
        {
            _life.Run(2 * pause * Random.NextDouble());
            var number = Random.Next(Math.Max(1, _actions.Sum(action => action.Weight)));
            foreach (var (weight, action) in _actions)
            {
                if ((number -= weight) < 0)
                {
                    action();
                    break;
                }
            }

            Mend();
        }
    }

    /// <summary>Stops injecting faults and repairs the active ones.</summary>
    public void Rest()
    {
        _life.Trace("fault injection stops");
        _moments.Rest();
        _restores.IsStopped = true;
        _network.Heal();
        _network.EndFaults();
        _life.Network.TransferDelay = TimeSpan.Zero;
        foreach (var node in _life.Nodes.Where(node => node.Id != 0))
        {
            node.Clock.Correct();
            node.Disk.SyncsLeft = null;
            DiskNemesis.Empty(node);
            node.Resume();
            node.StartAgain();
            DiskNemesis.Hurry(node);
        }
    }

    private bool Chance(int percent) => Random.Next(100) < percent;

    private int Prominence() => Random.Next(8) switch
    {
        < 2 => 0,
        < 7 => 1,
        _ => 5,
    };

    /// <summary>Runs an action on a random node that matches the predicate, if there is one.</summary>
    private void With(Func<SimulatedNode, bool> which, Action<SimulatedNode> action)
    {
        var nodes = _life.Nodes.Where(which).ToArray();
        if (nodes.Length > 0)
        {
            action(nodes[Random.Next(nodes.Length)]);
        }
    }

    /// <summary>
    /// Crashes or pauses a random node. This is usually skipped if the group would lose quorum, because the run would then make little
    /// progress.
    /// </summary>
    private void Stop(Func<SimulatedNode, bool> which, Action<SimulatedNode> stop)
    {
        if (_life.Nodes.Count(node => node.IsRunning) > _life.Members.Quorum || Chance(10))
        {
            With(which, stop);
        }
    }

    /// <summary>Schedules an action after a random delay. Half of the delays are too short for other nodes to notice the fault.</summary>
    private void AfterAWhile(Action action) => _life.Agenda.In(_life.ElectionTime * (Chance(50) ? 0.2 : 3) * Random.NextDouble(), action);

    /// <summary>
    /// Partitions the network for a random duration, often long enough for a new leader to be elected. Overlapping partitions are rare.
    /// </summary>
    private void Cut(Action cut)
    {
        if (!_isCut || Chance(10))
        {
            _isCut = true;
            cut();
            _life.Agenda.In(8 * _life.ElectionTime * Random.NextDouble(), () =>
            {
                _isCut = false;
                _network.Heal();
            });
        }
    }

    private void ForAWhile(Action begin, Action end)
    {
        begin();
        AfterAWhile(end);
    }

    /// <summary>Simulates a power failure on all nodes at once.</summary>
    private void CrashAll()
    {
        _life.Trace("all nodes lose power");
        foreach (var node in _life.Nodes)
        {
            node.Crash(losesPower: true);
        }
    }

    /// <summary>
    /// Pauses all nodes for longer than the election timeout, as happens to VMs on one host. The nodes resume almost simultaneously and all
    /// start an election.
    /// </summary>
    private void HangAll()
    {
        var pause = _life.ElectionTime * (2 + Random.NextDouble());
        foreach (var node in _life.Nodes.Where(node => node.IsRunning))
        {
            node.Pause();
            _life.Agenda.In(pause + TimeSpan.FromMilliseconds(10 * Random.NextDouble()), node.Resume);
        }
    }

    /// <summary>Schedules a restart of every node that is down, and replaces nodes that can't be restarted.</summary>
    private void Mend()
    {
        if (_life.Nodes.Exists(node => node.IsLost))
        {
            _operators.ReplaceLost();
        }

        foreach (var node in _life.Nodes.Where(node => node.MayStart && _starting.Add(node)))
        {
            AfterAWhile(() =>
            {
                _starting.Remove(node);
                node.StartAgain();
            });
        }
    }
}
