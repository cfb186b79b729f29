using NodeAgent.Core.Settings;
using NodeAgent.Tests.Simulation.Checks;
using NodeAgent.Tests.Simulation.Platform;
using NodeAgent.Tests.Simulation.Runtime;

namespace NodeAgent.Tests.Simulation.Runs;

/// <summary>Specifies what can happen in a random run, which determines what it must achieve.</summary>
internal enum Profile
{
    /// <summary>There are no faults, so nothing may be lost.</summary>
    Graceful,

    /// <summary>Faults strike only replicas and sentinels, so nothing may be lost.</summary>
    SecondaryFaults,
    AnyFaults,

    /// <summary>One machine of three never returns, and the topology must become writable without an operator.</summary>
    MachineLoss,

    /// <summary>A healthy topology's primary crashes, and writes must resume in a fraction of the detection time.</summary>
    Crash,
}

/// <summary>Chooses a topology, applies random operations and faults to it, and checks that it recovers.</summary>
internal sealed class RandomRun
{
    private const int MaxSteps = 6;

    /// <summary>The number of effects within which an aimed fault strikes. It covers a handover or an election.</summary>
    private const int MaxAim = 250;

    /// <summary>The time, in milliseconds, for a crashed primary's in-flight writes to reach its replicas.</summary>
    private const int DeliveryTime = 5;

    private readonly Scheduler _scheduler;
    private readonly Profile _profile;
    private readonly World _world;
    private readonly RandomFaults _faults;
    private readonly List<string> _revokedPasswords = [];
    private TopologyShape _largest;

    private RandomRun(Scheduler scheduler)
    {
        _scheduler = scheduler;
        var kind = scheduler.Pick(NodeKind.Replication, NodeKind.Replication, NodeKind.Monitored, NodeKind.Monitored, NodeKind.Monitored,
            NodeKind.Monitored, NodeKind.Cluster, NodeKind.Cluster, NodeKind.Raft);
        var failover = kind is NodeKind.Monitored or NodeKind.Cluster
            ? scheduler.Pick(Profile.MachineLoss, Profile.MachineLoss, Profile.Crash)
            : Profile.AnyFaults;
        _profile = scheduler.Pick(
            Profile.Graceful, Profile.SecondaryFaults, Profile.AnyFaults, Profile.AnyFaults, Profile.AnyFaults, failover);
        var options = ChooseOptions(kind);
        scheduler.Log("run", $"{_profile} {options}");
        (_world, _largest) = (new(scheduler, options), options.Shape);
        _faults = new(_world, sparesPrimaries: _profile == Profile.SecondaryFaults);
    }

    private bool HasFaults => _profile is Profile.SecondaryFaults or Profile.AnyFaults;

    private bool NeedsFailover => _profile is Profile.MachineLoss or Profile.Crash;

    public static void Run(Scheduler scheduler)
    {
        var run = new RandomRun(scheduler);
        try
        {
            run.Run();
        }
        catch (SimulationException exception)
        {
            var options = run._world.Options;
            throw new SimulationException(
                $"[{options.Topology} {options.Shape}, {options.Durability}, {run._profile}] {exception.Message}");
        }
    }

    private void Run()
    {
        // Some runs are interrupted while the topology forms.
        if (NeedsFailover || _scheduler.Chance(0.85))
        {
            _world.AwaitHealthy();
        }

        _world.Wait(_scheduler.Between(0, 2000));
        for (var steps = _scheduler.Between(NeedsFailover ? 0 : 1, NeedsFailover ? 2 : MaxSteps); steps > 0; steps--)
        {
            Step();
        }

        if (NeedsFailover)
        {
            _world.Recover();
            _world.Settle();
            (_profile == Profile.Crash ? CrashPrimary : (Action)LoseMachine)();
        }

        Finish();
    }

    private WorldOptions ChooseOptions(NodeKind kind)
    {
        var isSlow = _profile != Profile.Crash && _scheduler.Chance(0.2);
        return new(kind, ChooseShape(kind))
        {
            Durability = NeedsFailover || _scheduler.Chance(0.6) ? Durability.Aof : _scheduler.Pick(Enum.GetValues<Durability>()),
            DetectionTime = _profile == Profile.Crash ? 5000 : _scheduler.Pick(2000, 5000, 5000),
            IsRedis7 = _scheduler.Chance(0.5),
            Addressing = _scheduler.Pick(Enum.GetValues<Addressing>()),
            FailsFast = _scheduler.Chance(0.5),
            MaxLatency = _profile == Profile.Crash ? 2 : _scheduler.Pick(1, 2, 20),
            LoadTime = isSlow ? _scheduler.Between(0, 5000) : 20,
            TransferTime = isSlow ? _scheduler.Between(0, 3000) : 20,
            RewriteTime = isSlow ? _scheduler.Between(0, 5000) : 50,
            BacklogSize = _scheduler.Pick(500, 1_000_000),
        };
    }

    private TopologyShape ChooseShape(NodeKind kind) => kind switch
    {
        NodeKind.Cluster when NeedsFailover => new(6, 0, 1),
        NodeKind.Cluster => _scheduler.Pick<TopologyShape>(new(3, 0, 0), new(6, 0, 1), new(6, 0, 1), new(9, 0, 2)),
        NodeKind.Monitored when NeedsFailover => new(_scheduler.Between(2, 3), 3, 0),
        NodeKind.Monitored => new(_scheduler.Pick(2, 2, 3, 3, 4), _scheduler.Pick(3, 3, 3, 3, 5), 0),
        NodeKind.Raft => new(_scheduler.Pick(1, 3, 3, 5), 0, 0),
        _ => new(_scheduler.Pick(1, 2, 2, 3, 3, 3, 4), 0, 0),
    };

    private void Step()
    {
        _world.Ledger.IsWriting = _scheduler.Chance(0.85);
        if (HasFaults && _scheduler.Chance(0.5))
        {
            var effect = _scheduler.Between(1, _scheduler.Pick(MaxAim / 5, MaxAim));
            _world.Aim(effect, node => _faults.Strike(_scheduler.Chance(0.6) ? node : PickNode()));
        }

        if (HasFaults && _scheduler.Chance(0.55))
        {
            _faults.Strike(PickNode());
        }
        else
        {
            Operate();
        }

        _world.Wait(_scheduler.Between(0, _scheduler.Pick(300, 3000, 10_000)));
    }

    private SimulatedNode PickNode() => _scheduler.Chance(0.35)
        ? _world.GetPrimary(_scheduler.Between(0, Math.Max(0, _world.ShardCount - 1)))
        : _scheduler.Pick(_world.Members.ToList());

    private void Operate()
    {
        var node = PickNode();
        switch (_scheduler.Between(0, 11))
        {
            case 0 or 1 or 2:
                node.Stop(restartAfter: _scheduler.Between(0, _scheduler.Pick(500, 15_000)));
                break;
            case 3:
                node.Stop();
                break;
            case 4:
                _world.RestartTogether([.. _world.Members], _scheduler.Pick(1000, 15_000));
                break;
            case 5:
                _world.RestartTogether([.. _world.Members.Where(_ => _scheduler.Chance(0.5))], _scheduler.Pick(1000, 15_000));
                break;
            case 6 when node.Kind == NodeKind.Sentinel:
                node.RequestFailover();
                break;
            case 6 or 7:
                node.RunCommand("leave");
                break;
            case 8 or 9 when !NeedsFailover:
                var shape = ChooseShape(_world.Options.Topology);
                shape = shape.Servers == 1 && _faults.HasDestroyedDisk ? _world.Shape : shape;
                _largest = (shape.Servers > _largest.Servers ? shape : _largest) with
                {
                    Sentinels = Math.Max(shape.Sentinels, _largest.Sentinels),
                };
                _world.Resize(shape);
                break;
            case 10 when _revokedPasswords.Count == 0:
                _revokedPasswords.Add(_world.Password);
                _world.Password = "changed";
                Redeploy();
                break;
            default:
                _world.Durability = NeedsFailover
                    ? _world.Durability
                    : _scheduler.Pick(Durability.Aof, Durability.AofAlways, Durability.Snapshots);
                Redeploy();
                break;
        }
    }

    private void Redeploy()
    {
        if (_scheduler.Chance(0.5))
        {
            _world.RollingUpdate();
        }
        else
        {
            _world.RestartTogether([.. _world.Members]);
        }
    }

    private void CrashPrimary()
    {
        var primary = _world.GetPrimary(_scheduler.Between(0, _world.ShardCount - 1));
        _scheduler.Pick<Action>(primary.KillServer, () => primary.Kill(), () => primary.Kill(_scheduler.Between(0, 3000)))();

        // If no replica got the last writes, the primary can resume with them. A cluster's master then rejects writes for 2 s.
        _world.Wait(DeliveryTime);
        var isReplicated = _world.Ledger.IsEveryWriteOn(_world.Nodes.Except([primary]));
        _world.AwaitWritable((isReplicated ? _world.Options.DetectionTime / 3 : _world.Options.DetectionTime) - DeliveryTime);
    }

    private void LoseMachine()
    {
        var lost = _world.GetMachine(_scheduler.Between(1, 3));
        var others = _world.Nodes.Except(lost).ToList();
        switch (_scheduler.Between(0, 3))
        {
            case 0:
                _world.StopTogether(_world.Nodes);
                others.ForEach(node => node.StartAfter(_scheduler.Between(0, 3000)));
                break;
            case 1:
                _world.Nodes.ForEach(node => node.LosePower(lost.Contains(node) ? null : _scheduler.Between(0, 3000)));
                break;
            default:
                lost.ForEach(node => node.LosePower());
                break;
        }

        for (var restarts = _scheduler.Between(0, 2); restarts > 0; restarts--)
        {
            _world.Wait(_scheduler.Between(0, 10_000));
            var node = _scheduler.Pick(others);
            _scheduler.Pick<Action>(() => node.Stop(restartAfter: 500), () => node.Kill(restartAfter: 500), node.KillServer)();
        }

        // A cluster's voters are its primaries, and one machine can have two of them.
        if (_world.Ledger.IsAllDataOn(others) && (_world.Options.Topology != NodeKind.Cluster || lost.Count(node => node.IsPrimary()) <= 1))
        {
            _world.AwaitWritable();
        }
    }

    private void Finish()
    {
        // A surplus node that is down isn't restarted, so the operator restores the previous size before trying again.
        var shape = _world.Shape;
        _world.CancelAim();
        _faults.GiveUpDamagedFiles();
        if (_world.Nodes.Exists(node => !_world.IsMember(node)
            && (node.LastFault + node.Faults > 0 || !node.IsRunning || node.WasRemovedWhileStopping)))
        {
            _world.Resize(_largest);
            _world.Recover();
            _world.Resize(shape);
        }

        _world.Recover();
        if (_revokedPasswords is [var revoked] && _world.Options.Topology != NodeKind.Raft)
        {
            CheckPasswords(revoked);
        }

        if (_world.Ledger is { LostWrites: > 0, HasPrimaryFailed: false } && _world.Options.Durability != Durability.None)
        {
            throw new SimulationException($"{_world.Ledger.LostWrites} writes were lost, although no primary had a fault");
        }
    }

    private void CheckPasswords(string revoked)
    {
        _world.RestartTogether([.. _world.Members.Where(node => node.Host!.Password == revoked)]);
        _world.Recover();
        _world.Await(
            () => _world.Members.All(node => node.Server?.Users is { } users && users.Accepts("default", _world.Password)
                && !users.Accepts("default", revoked)) ? null : "a server accepts the old password, or rejects the new one",
            World.PasswordOverlap + 15_000);
    }
}
