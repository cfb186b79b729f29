using Microsoft.Extensions.Logging;
using RaftNode.Network;
using RaftNode.Persistence.Snapshots;
using RaftNode.Raft.Core;
using RaftNode.Raft.Host;
using RaftNode.Raft.Transport;
using RaftNode.Raft.Wal;
using RaftNode.Raft.Wal.Disks;
using RaftNode.Server.Core;
using Simulation.Disks;

namespace Simulation.World;

/// <summary>
/// The environment of a simulated server from startup until it crashes. A crash cancels all of the server's pending work.
/// </summary>
internal sealed class SimulatedMachine : IMachine, IGroupEnvironment
{
    private static readonly TimeSpan ThreadPause = TimeSpan.FromMilliseconds(2);

    private readonly Agenda _agenda;
    private readonly Random _random;
    private readonly FaultyDisk _disk;
    private readonly Machinery _machinery;
    private readonly List<Action> _frozen = [];
    private SimulatedLog? _log;
    private bool _isPaused;

    public SimulatedMachine(Agenda agenda, Random random, SimulatedClock clock, FaultyDisk disk, Machinery machinery)
    {
        _agenda = agenda;
        _random = random;
        _disk = disk;
        _machinery = machinery;
        Time = clock;
        Poller = new SimulatedPoller(Wake);
        Network = new SimulatedSockets(Poller, endpoint => machinery.Connect(this, endpoint));
    }

    public TimeProvider Time { get; }

    public INetwork Network { get; }

    public SimulatedPoller Poller { get; }

    public StartThread? SnapshotThread => StartSnapshot;

    public LogLimits LogLimits => _machinery.Tuning.Log;

    public RaftSettings CoreLimits => _machinery.Tuning.Core with { Rules = _machinery.Mutant.Rules, Leases = _machinery.Mutant.Leases };

    public bool IsAlive { get; private set; } = true;

    /// <summary>Gets the inbox for messages from other nodes, or <see langword="null"/> if the server hasn't joined a group.</summary>
    public PeerInbox? Inbox { get; private set; }

    /// <summary>Gets or sets the maximum latency of a disk write.</summary>
    public TimeSpan SlowestWrite { get; set; } = TimeSpan.FromMilliseconds(2);

    /// <summary>
    /// Gets or sets a callback that returns whether the current snapshot is still waiting for its entries to commit. The simulated snapshot
    /// thread is delayed until then.
    /// </summary>
    public Func<bool> IsSnapshotUndecided { get; set; } = () => false;

    /// <summary>
    /// Gets or sets a value indicating whether the machine is paused. Events that occur during a pause are deferred until the machine
    /// resumes.
    /// </summary>
    public bool IsPaused
    {
        get => _isPaused;
        set
        {
            _isPaused = value;
            if (!value)
            {
                var frozen = _frozen.ToArray();
                _frozen.Clear();
                Array.ForEach(frozen, action => action());
            }
        }
    }

    public Random CreateRandom() => new(_random.Next());

    public IGroupEnvironment EnvironmentOf(IPoller poller, ILogger log) => this;

    public IDisk OpenDisk(string folder) => _machinery.Mutant.Around(_disk);

    public IGroupLog BeginLog(RecoveredLog recovered)
    {
        _log = new SimulatedLog(recovered, this);
        return new WatchedLog(_machinery.Mutant.Around(_log, this), _machinery, recovered.State);
    }

    public IPeers OpenPeers(LogIdentity identity, MemberEndpoints endpoints, string secret, PeerInbox inbox)
    {
        Inbox = inbox;
        return _machinery.Mutant.Around(new SimulatedPeers(this, _machinery.Tuning, _machinery.Send), inbox, this);
    }

    public IGroupData Around(IGroupData data) => _machinery.Mutant.Around(data, this);

    public int Draw() => _random.Next();

    public void RunInBackground(Action action) => Later(DiskDelay(), () =>
    {
        action();
        Wake();
    });

    public void Wake() => _machinery.Wake(this);

    /// <summary>Returns a random latency for the next disk operation.</summary>
    public TimeSpan DiskDelay() => SlowestWrite * _random.NextDouble();

    /// <summary>Randomly decides whether the disk is fast enough for a write to complete synchronously.</summary>
    public bool IsDiskFast() => SlowestWrite.TotalMilliseconds < 5 && _random.Next(2) == 0;

    /// <summary>Schedules an action to run after a delay, unless the machine has been turned off by then.</summary>
    public void Later(TimeSpan delay, Action action)
    {
        _agenda.In(delay, Try);

        void Try()
        {
            if (!IsAlive)
            {
                return;
            }

            if (IsPaused)
            {
                _frozen.Add(Try);
                return;
            }

            action();
        }
    }

    /// <summary>Turns the machine off abruptly.</summary>
    /// <param name="steps">The number of disk modifications from the in-progress write that still succeed.</param>
    public void TurnOff(int steps)
    {
        _disk.ChangesLeft = steps;
        _log?.Tear();
        IsAlive = false;
        _frozen.Clear();
    }

    private Action StartSnapshot(Action run)
    {
        var isOver = false;
        Later(ThreadPause, Try);
        return End;

        void Try()
        {
            if (isOver)
            {
                return;
            }

            if (IsSnapshotUndecided())
            {
                Later(ThreadPause, Try);
                return;
            }

            End();
            Wake();
        }

        void End()
        {
            if (!isOver && IsAlive)
            {
                isOver = true;
                run();
            }
        }
    }
}
