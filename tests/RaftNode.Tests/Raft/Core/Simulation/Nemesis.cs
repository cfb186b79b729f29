using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Core.Messages;
using Simulation.World;

namespace RaftNode.Tests.Raft.Core.Simulation;

/// <summary>Runs a random workload against a simulated Raft group and injects faults. The group's seed determines every action.</summary>
internal sealed class Nemesis
{
    private const int MaxNodes = 6;

    private readonly RaftGroup _group;
    private readonly (int Weight, Action Action)[] _actions;
    private readonly int _sumOfWeights;
    private ulong _lastId;

    public Nemesis(RaftGroup group)
    {
        _group = group;
        _lastId = (ulong)group.Nodes.Count;
        _actions =
        [
            (60, Propose),
            (40, Read),
            (4, () => WithRandomNode(node => node.Raft is not null, node => node.Crash())),
            (2, () => WithRandomNode(node => node == _group.Leader, node => node.Crash())),
            (14, () => WithRandomNode(node => node.Raft is null, node => node.Start())),
            (3, () => WithRandomNode(node => node.IsUp, node => node.Pause())),
            (2, () => WithRandomNode(node => node == _group.Leader, node => node.Pause())),
            (10, () => WithRandomNode(node => node.IsPaused, node => node.Resume())),
            (2, () => _group.Isolate(RandomNode().Id)),
            (2, () => WithRandomNode(node => node == _group.Leader, node => _group.Isolate(node.Id))),
            (2, () => _group.Split([.. _group.Nodes.Where(_ => Chance(50)).Select(node => node.Id)])),
            (3, () => _group.Network.CutOneWay(RandomNode().Id, RandomNode().Id)),
            (12, () => _group.Network.Heal()),
            (4, ChangeMembers),
            (4, () => _group.Leader?.TransferTo(RandomNode().Id)),
            (8, () => WithRandomNode(node => node.IsUp, node => node.TakeSnapshot(kept: Random.Next(8)))),
            (2, () => RandomNode().DeleteOldSnapshots()),
            (2, () => WithRandomNode(node => node.IsUp, node => node.ReportUnreachable(RandomNode().Id))),
            (2, () => _group.Network.Faults = RandomFaults()),
            (4, ChangeDisk),
            (1, CutPower),
        ];
        _sumOfWeights = _actions.Sum(action => action.Weight);
    }

    private Random Random => _group.Random;

    /// <summary>Returns random settings with limits small enough for a simulation run to reach them.</summary>
    public static RaftSettings RandomSettings(int seed)
    {
        var random = new Random(seed);
        return TestNode.FastSettings with
        {
            AppendBytes = random.Next(1, 1000),
            WindowBytes = random.Next(1, 4000),
            WindowMessages = random.Next(1, 6),
            UncommittedBytes = random.Next(500, 5000),
            CachedBytes = random.Next(0, 2000),
            SnapshotChunkBytes = random.Next(1, 80),
            MaxReadRounds = random.Next(1, 5),
            MaxWaitingReads = random.Next(5, 100),
        };
    }

    /// <summary>Performs the given number of random actions, advancing the simulation after each one.</summary>
    public void Act(int times)
    {
        foreach (var node in _group.Nodes)
        {
            InitializeNode(node);
        }

        _group.Network.Filter = MaybeCrashSender;
        for (var i = 0; i < times; i++)
        {
            var number = Random.Next(_sumOfWeights);
            foreach (var (weight, action) in _actions)
            {
                if ((number -= weight) < 0)
                {
                    action();
                    break;
                }
            }

            _group.Run(Random.Next(1, 40));
        }
    }

    /// <summary>Clears all injected faults, and restarts or resumes every stopped node.</summary>
    public void ClearFaults()
    {
        _group.Network.Heal();
        _group.Network.Faults = NetworkFaults.None;
        _group.Network.Filter = _ => true;
        foreach (var node in _group.Nodes)
        {
            InitializeNode(node);
            node.IsDiskStuck = false;
            node.FailsToLoad = false;
            if (node.IsPaused)
            {
                node.Resume();
            }

            if (node.Raft is null)
            {
                node.Start();
            }
        }
    }

    private void InitializeNode(SimulatedRaftNode node)
    {
        // Keep clock drift within the lease margin: the fastest and slowest clocks differ by less than 20%.
        node.ClockRate = node.ClockRate == 1 ? 0.95 + (Random.NextDouble() * 0.1) : node.ClockRate;
        node.MaxWriteLatency = TimeSpan.FromMilliseconds(2);
    }

    /// <summary>Occasionally crashes a node right after it sends a vote or append reply, and restarts it shortly afterward.</summary>
    private bool MaybeCrashSender(RaftMessage message)
    {
        if ((message is VoteReply && Chance(10)) || (message is AppendReply && Random.Next(1000) < 3))
        {
            _group.Agenda.Schedule(TimeSpan.Zero, () => _group[message.From].Crash());
            _group.Agenda.Schedule(TimeSpan.FromMilliseconds(Random.Next(1, 50)), () =>
            {
                if (_group[message.From].Raft is null)
                {
                    _group[message.From].Start();
                }
            });
        }

        return true;
    }

    private void CutPower()
    {
        foreach (var node in _group.Nodes)
        {
            node.Crash();
        }

        foreach (var node in _group.Nodes.Where(_ => Chance(70)))
        {
            node.Start();
        }
    }

    private bool Chance(int percent) => Random.Next(100) < percent;

    private SimulatedRaftNode RandomNode() => _group.Nodes.ElementAt(Random.Next(_group.Nodes.Count));

    /// <summary>Runs the action on a random node that matches the predicate, if there is one.</summary>
    private void WithRandomNode(Func<SimulatedRaftNode, bool> predicate, Action<SimulatedRaftNode> action)
    {
        var nodes = _group.Nodes.Where(predicate).ToArray();
        if (nodes.Length > 0)
        {
            action(nodes[Random.Next(nodes.Length)]);
        }
    }

    /// <summary>Proposes entries on the leader, or sometimes on another node, which may be a deposed leader.</summary>
    private void Propose() => WithRandomNode(node => node.IsUp && (Chance(20) || node == _group.Leader), node =>
    {
        for (var count = Random.Next(1, 4); count > 0; count--)
        {
            node.Propose(_group.NextPayload(Random.Next(60)));
        }
    });

    private void Read()
    {
        var isAnyNode = Chance(40);
        WithRandomNode(node => node.IsUp && (isAnyNode || node.Raft!.Role == RaftRole.Leader), node => node.Read(mayUseLease: Chance(50)));
    }

    private void ChangeMembers()
    {
        if (_group.Leader is not { } leader)
        {
            return;
        }

        if (Chance(50) && _group.Nodes.Count < MaxNodes)
        {
            var added = RaftGroup.Member(++_lastId);
            if (leader.Change(new AddMember(added)) == MembershipError.None)
            {
                _group.Add(added.Id);
            }
        }
        else if (leader.Raft!.Members.VoterCount > 2)
        {
            leader.Change(new RemoveMember(RandomNode().Id));
        }
    }

    private void ChangeDisk()
    {
        var node = RandomNode();
        node.MaxWriteLatency = TimeSpan.FromMilliseconds(Chance(40) ? 2 : Random.Next(5, 300));
        node.FailsToLoad = Chance(20);
    }

    private NetworkFaults RandomFaults() => new()
    {
        MaximumDelay = TimeSpan.FromMilliseconds(Random.Next(1, 30)),
        LossPercent = Chance(50) ? Random.Next(20) : 0,
        DuplicatePercent = Chance(50) ? Random.Next(20) : 0,
        SlowPercent = Chance(50) ? Random.Next(20) : 0,
    };
}
