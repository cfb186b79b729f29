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
internal sealed class SimulatedMachine : IMachine, IRaftEnvironment
{
    private static readonly TimeSpan ThreadPause = TimeSpan.FromMilliseconds(2);

    private readonly EventScheduler _scheduler;
    private readonly Random _random;
    private readonly FaultyDisk _disk;
    private readonly MachineContext _context;
    private readonly List<Action> _deferred = [];
    private SimulatedLog? _log;
    private bool _isPaused;

    public SimulatedMachine(EventScheduler scheduler, Random random, SimulatedClock clock, FaultyDisk disk, MachineContext context)
    {
        _scheduler = scheduler;
        _random = random;
        _disk = disk;
        _context = context;
        Time = clock;
        Poller = new SimulatedPoller(Wake);
        Network = new SimulatedSockets(Poller, endpoint => context.Connect(this, endpoint));
    }

    public TimeProvider Time { get; }

    public INetwork Network { get; }

    public SimulatedPoller Poller { get; }

    public StartThread? SnapshotThread => StartSnapshot;

    public LogLimits LogLimits => _context.Tuning.Log;

    public RaftSettings CoreLimits => _context.Tuning.Core with { Rules = _context.Mutant.Rules, Leases = _context.Mutant.Leases };

    public bool IsAlive { get; private set; } = true;

    /// <summary>Gets the inbox for messages from other nodes, or <see langword="null"/> if the server hasn't joined a group.</summary>
    public PeerInbox? Inbox { get; private set; }

    /// <summary>Gets or sets the maximum latency of a disk write.</summary>
    public TimeSpan MaxWriteLatency { get; set; } = TimeSpan.FromMilliseconds(2);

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
                var deferred = _deferred.ToArray();
                _deferred.Clear();
                Array.ForEach(deferred, action => action());
            }
        }
    }

    public Random CreateRandom() => new(_random.Next());

    public IRaftEnvironment CreateRaftEnvironment(IPoller poller, ILogger log) => this;

    public IDisk OpenDisk(string directory) => _context.Mutant.Wrap(_disk);

    public IRaftLogWriter BeginLog(RecoveredLog recovered)
    {
        _log = new SimulatedLog(recovered, this);
        return new ObservedLog(_context.Mutant.Wrap(_log, this), _context, recovered.State);
    }

    public IPeers OpenPeers(LogIdentity identity, NodeEndpoints endpoints, string secret, PeerInbox inbox)
    {
        Inbox = inbox;
        return _context.Mutant.Wrap(new SimulatedPeers(this, _context.Send), inbox, this);
    }

    public IStateMachine Wrap(IStateMachine data) => _context.Mutant.Wrap(data, this);

    public int NextSeed() => _random.Next();

    public void RunInBackground(Action action) => Schedule(DiskDelay(), () =>
    {
        action();
        Wake();
    });

    public void Wake() => _context.Wake(this);

    /// <summary>Returns a random latency for the next disk operation.</summary>
    public TimeSpan DiskDelay() => MaxWriteLatency * _random.NextDouble();

    /// <summary>Randomly decides whether the disk is fast enough for a write to complete synchronously.</summary>
    public bool IsDiskFast() => MaxWriteLatency.TotalMilliseconds < 5 && _random.Next(2) == 0;

    /// <summary>Schedules an action to run after a delay, unless the machine has been turned off by then.</summary>
    public void Schedule(TimeSpan delay, Action action)
    {
        _scheduler.Schedule(delay, Try);

        void Try()
        {
            if (!IsAlive)
            {
                return;
            }

            if (IsPaused)
            {
                _deferred.Add(Try);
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
        _deferred.Clear();
    }

    private Action StartSnapshot(Action run)
    {
        var isDone = false;
        Schedule(ThreadPause, Try);
        return End;

        void Try()
        {
            if (isDone)
            {
                return;
            }

            if (IsSnapshotUndecided())
            {
                Schedule(ThreadPause, Try);
                return;
            }

            End();
            Wake();
        }

        void End()
        {
            if (!isDone && IsAlive)
            {
                isDone = true;
                run();
            }
        }
    }
}
