using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Core.Messages;
using Simulation.World;

namespace RaftNode.Tests.Raft.Core.Simulation;

/// <summary>Runs a random workload against a simulated Raft group and injects faults. The group's seed determines every action.</summary>
internal sealed class Nemesis
{
    private const int MostMembers = 6;

    private readonly RaftGroup _group;
    private readonly (int Weight, Action Action)[] _actions;
    private readonly int _sumOfWeights;
    private ulong _lastId;

    public Nemesis(RaftGroup group)
    {
        _group = group;
        _lastId = (ulong)group.Members.Count;
        _actions =
        [
            (60, Propose),
            (40, Read),
            (4, () => With(member => member.Raft is not null, member => member.Crash())),
            (2, () => With(member => member == _group.Leader, member => member.Crash())),
            (14, () => With(member => member.Raft is null, member => member.Start())),
            (3, () => With(member => member.IsUp, member => member.Pause())),
            (2, () => With(member => member == _group.Leader, member => member.Pause())),
            (10, () => With(member => member.IsPaused, member => member.Resume())),
            (2, () => _group.Isolate(Some().Id)),
            (2, () => With(member => member == _group.Leader, member => _group.Isolate(member.Id))),
            (2, () => _group.Split([.. _group.Members.Where(_ => Chance(50)).Select(member => member.Id)])),
            (3, () => _group.Network.CutOneWay(Some().Id, Some().Id)),
            (12, () => _group.Network.Heal()),
            (4, ChangeMembers),
            (4, () => _group.Leader?.TransferTo(Some().Id)),
            (8, () => With(member => member.IsUp, member => member.TakeSnapshot(kept: Random.Next(8)))),
            (2, () => Some().DeleteOldSnapshots()),
            (2, () => With(member => member.IsUp, member => member.Unreachable(Some().Id))),
            (2, () => _group.Network.Faults = RandomFaults()),
            (4, ChangeDisk),
            (1, PowerCut),
        ];
        _sumOfWeights = _actions.Sum(action => action.Weight);
    }

    private Random Random => _group.Random;

    /// <summary>Returns random settings with limits small enough for a simulation run to reach them.</summary>
    public static RaftSettings RandomSettings(int seed)
    {
        var random = new Random(seed);
        return TestMember.Impatient with
        {
            AppendBytes = random.Next(1, 1000),
            WindowBytes = random.Next(1, 4000),
            WindowMessages = random.Next(1, 6),
            UncommittedBytes = random.Next(500, 5000),
            CachedBytes = random.Next(0, 2000),
            SnapshotPartBytes = random.Next(1, 80),
            MaxReadRounds = random.Next(1, 5),
            MaxWaitingReads = random.Next(5, 100),
        };
    }

    /// <summary>Performs the given number of random actions, advancing the simulation after each one.</summary>
    public void Act(int times)
    {
        foreach (var member in _group.Members)
        {
            Begin(member);
        }

        _group.Network.Filter = Watch;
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
    public void Rest()
    {
        _group.Network.Heal();
        _group.Network.Faults = NetworkFaults.None;
        _group.Network.Filter = _ => true;
        foreach (var member in _group.Members)
        {
            Begin(member);
            member.IsDiskStuck = false;
            member.FailsToLoad = false;
            if (member.IsPaused)
            {
                member.Resume();
            }

            if (member.Raft is null)
            {
                member.Start();
            }
        }
    }

    private void Begin(SimulatedMember member)
    {
        // Keep clock drift within the lease margin: the fastest and slowest clocks differ by less than 20%.
        member.ClockRate = member.ClockRate == 1 ? 0.95 + (Random.NextDouble() * 0.1) : member.ClockRate;
        member.SlowestWrite = TimeSpan.FromMilliseconds(2);
    }

    /// <summary>Occasionally crashes a node right after it sends a vote or append reply, and restarts it shortly afterward.</summary>
    private bool Watch(RaftMessage message)
    {
        if ((message is VoteReply && Chance(10)) || (message is AppendReply && Random.Next(1000) < 3))
        {
            _group.Agenda.In(TimeSpan.Zero, () => _group[message.From].Crash());
            _group.Agenda.In(TimeSpan.FromMilliseconds(Random.Next(1, 50)), () =>
            {
                if (_group[message.From].Raft is null)
                {
                    _group[message.From].Start();
                }
            });
        }

        return true;
    }

    private void PowerCut()
    {
        foreach (var member in _group.Members)
        {
            member.Crash();
        }

        foreach (var member in _group.Members.Where(_ => Chance(70)))
        {
            member.Start();
        }
    }

    private bool Chance(int percent) => Random.Next(100) < percent;

    private SimulatedMember Some() => _group.Members.ElementAt(Random.Next(_group.Members.Count));

    /// <summary>Runs the action on a random node that matches the predicate, if there is one.</summary>
    private void With(Func<SimulatedMember, bool> which, Action<SimulatedMember> action)
    {
        var members = _group.Members.Where(which).ToArray();
        if (members.Length > 0)
        {
            action(members[Random.Next(members.Length)]);
        }
    }

    /// <summary>Proposes entries on the leader, or sometimes on another node, which may be a deposed leader.</summary>
    private void Propose() => With(member => member.IsUp && (Chance(20) || member == _group.Leader), member =>
    {
        for (var count = Random.Next(1, 4); count > 0; count--)
        {
            member.Propose(_group.NextPayload(Random.Next(60)));
        }
    });

    private void Read()
    {
        var isAnybody = Chance(40);
        With(member => member.IsUp && (isAnybody || member.Raft!.Role == RaftRole.Leader), member => member.Read(mayUseLease: Chance(50)));
    }

    private void ChangeMembers()
    {
        if (_group.Leader is not { } leader)
        {
            return;
        }

        if (Chance(50) && _group.Members.Count < MostMembers)
        {
            var added = RaftGroup.Member(++_lastId);
            if (leader.Change(new AddMember(added)) == ChangeRefusal.None)
            {
                _group.Add(added.Id);
            }
        }
        else if (leader.Raft!.Members.VoterCount > 2)
        {
            leader.Change(new RemoveMember(Some().Id));
        }
    }

    private void ChangeDisk()
    {
        var member = Some();
        member.SlowestWrite = TimeSpan.FromMilliseconds(Chance(40) ? 2 : Random.Next(5, 300));
        member.FailsToLoad = Chance(20);
    }

    private NetworkFaults RandomFaults() => new()
    {
        MaximumDelay = TimeSpan.FromMilliseconds(Random.Next(1, 30)),
        LossPercent = Chance(50) ? Random.Next(20) : 0,
        DoublePercent = Chance(50) ? Random.Next(20) : 0,
        SlowPercent = Chance(50) ? Random.Next(20) : 0,
    };
}
