using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Core.Messages;
using Simulation.Checkers;

namespace RaftNode.Tests.Raft.Core.Simulation;

/// <summary>Hosts the Raft core with a simulated disk, clock and state machine, in place of the real server.</summary>
internal sealed class SimulatedRaftNode(ulong id, RaftGroup group, RecoveredState first)
{
    private readonly SimulatedDisk _disk = new(first);
    private readonly Dictionary<long, long> _reads = [];
    private readonly List<(long Floor, long Index)> _confirmed = [];
    private readonly List<byte> _received = [];
    private readonly List<RaftMessage> _unread = [];
    private HashChain _state;
    private bool _isSynchronizing;
    private int _run;
    private long _nextToken;

    public ulong Id => id;

    /// <summary>Gets the Raft core, or null while the node is down.</summary>
    public RaftCore? Raft { get; private set; }

    public bool IsPaused { get; private set; }

    public bool IsUp => Raft is not null && !IsPaused;

    /// <summary>Gets or sets the speed of the node's clock relative to simulation time.</summary>
    public double ClockRate { get; set; } = 1;

    /// <summary>Gets or sets the maximum latency of a disk write.</summary>
    public TimeSpan MaxWriteLatency { get; set; } = TimeSpan.FromMilliseconds(2);

    /// <summary>Gets or sets a value indicating whether loading a received snapshot fails.</summary>
    public bool FailsToLoad { get; set; }

    /// <summary>Gets or sets a value indicating whether loading a received snapshot hangs forever.</summary>
    public bool LoadsForever { get; set; }

    /// <summary>Gets or sets a value indicating whether the disk has stopped completing writes.</summary>
    public bool IsDiskStuck { get; set; }

    /// <summary>Gets the number of snapshot chunks that the node has received.</summary>
    public long SnapshotChunksReceived { get; private set; }

    public long SnapshotsInstalled { get; private set; }

    public List<TransferResult> Transfers { get; } = [];

    /// <summary>Gets the number of reads that completed successfully.</summary>
    public int ReadsCompleted { get; private set; }

    public int ReadsRejected { get; private set; }

    public HashChain State => _state;

    private TimeSpan Clock => (group.Agenda.Now * ClockRate) + TimeSpan.FromHours(id);

    public void Start()
    {
        _run++;
        IsPaused = false;
        var recovered = _disk.Recover();
        _state = _disk.Snapshot.Data.Length > 0 ? HashChain.FromBytes(_disk.Snapshot.Data) : default;
        Raft = new RaftCore(id, group.Settings, new Random(group.Random.Next()), _disk, recovered, Clock);
        ProcessEffects();
    }

    public void Crash()
    {
        _run++;
        Raft = null;
        IsPaused = false;
        _isSynchronizing = false;
        _disk.LosePower(group.Random);
        ReadsRejected += _reads.Count + _confirmed.Count;
        _reads.Clear();
        _confirmed.Clear();
        _received.Clear();
        _unread.Clear();
    }

    public void DeleteOldSnapshots() => _disk.DeleteOldSnapshots();

    public void Damage(long index) => _disk.Damage(index);

    public void Pause() => IsPaused = Raft is not null;

    public void Resume()
    {
        IsPaused = false;
        Tick();
        var unread = _unread.ToArray();
        _unread.Clear();
        Array.ForEach(unread, Receive);
        Synchronize();
    }

    public void Tick()
    {
        if (IsUp)
        {
            Raft!.Tick(Clock);
            ProcessEffects();
        }
    }

    public void Receive(RaftMessage message)
    {
        if (IsPaused)
        {
            _unread.Add(message);
        }
        else if (IsUp)
        {
            Raft!.Receive(message, Clock);
            ProcessEffects();
        }
    }

    public Proposal Propose(byte[] payload)
    {
        var proposal = Raft!.Propose(payload);
        ProcessEffects();
        return proposal;
    }

    public MembershipError Change(MembershipChange change)
    {
        var error = Raft!.ChangeMembers(change, out _);
        ProcessEffects();
        return error;
    }

    public TransferError TransferTo(ulong target)
    {
        var error = Raft!.TransferTo(target, Clock);
        ProcessEffects();
        return error;
    }

    public void Read(bool mayUseLease)
    {
        _reads.Add(_nextToken, group.Logs.Committed);
        Raft!.Read(_nextToken++, mayUseLease, Clock);
        ProcessEffects();
    }

    public void ReportUnreachable(ulong other)
    {
        Raft!.ReportUnreachable(other);
        ProcessEffects();
    }

    /// <summary>Takes a snapshot of the state machine and compacts the log.</summary>
    /// <param name="kept">The number of entries covered by the snapshot to keep in the log.</param>
    public void TakeSnapshot(long kept)
    {
        if (_state.Index > Raft!.Snapshot.Position.Index && !Raft.IsLoading)
        {
            Raft.SnapshotTaken(_state.Index);
            _disk.Save(Raft.Snapshot, _state.ToBytes(id));
            _disk.Compact(Raft.Compact(_state.Index - kept));
            ProcessEffects();
        }
    }

    /// <summary>Executes the Raft core's pending effects, such as disk writes, outgoing messages and committed entries.</summary>
    private void ProcessEffects()
    {
        while (Raft is { } raft && !IsPaused)
        {
            var effects = raft.TakeEffects();
            if (effects.IsEmpty)
            {
                return;
            }

            CheckInvariants(raft, effects);
            _disk.Post(effects);
            Synchronize();
            effects.Messages.ForEach(group.Network.Send);
            Transfers.AddRange(effects.Transfer is { } end ? [end] : []);
            Apply(raft, effects.Committed);
            HandleReads(effects.Reads);
            effects.SnapshotChunkRequests.ForEach(request => Schedule(() => ReadChunk(request)));
            effects.ReceivedSnapshotChunks.ForEach(ReceiveChunk);
        }
    }

    private void CheckInvariants(RaftCore raft, RaftEffects effects)
    {
        if (effects.HasNewRole && raft.Role == RaftRole.Leader)
        {
            group.Leaders.OnElected(raft.Term, id);
            group.Logs.OnElected(raft);
        }

        for (var i = 0; i < effects.Entries.Count; i++)
        {
            var entry = effects.Entries[i];
            var previous = i > 0 ? effects.Entries[i - 1].Position : raft.GetPosition(entry.Index - 1);
            if (previous is { } position)
            {
                group.Logs.OnAppend(position, entry);
            }
        }
    }

    private void Apply(RaftCore raft, List<LogEntry> committed)
    {
        foreach (var entry in committed)
        {
            Assert.True(entry.Index == _state.Index + 1, $"Node {id} applied {entry.Position} out of order, after {_state.Index}.");
            group.Logs.OnCommit(id, raft.Term, entry.Position);
            _state = _state.Apply(entry);
            group.States.Record(id, entry.Position, $"{_state}");
            raft.ReportApplied(entry.Index);
        }

        CompleteConfirmedReads();
    }

    private void HandleReads(List<ReadOutcome> reads)
    {
        foreach (var read in reads)
        {
            Assert.True(_reads.Remove(read.Token, out var floor), "A read must complete only once.");
            if (read.IsConfirmed)
            {
                _confirmed.Add((floor, read.Index));
            }
            else
            {
                ReadsRejected++;
            }
        }

        CompleteConfirmedReads();
    }

    private void CompleteConfirmedReads() => ReadsCompleted += _confirmed.RemoveAll(read =>
    {
        if (read.Index > _state.Index)
        {
            return false;
        }

        ViolationException.Require(
            _state.Index >= read.Floor,
            "I2",
            $"a read on node {id} sees {_state.Index} entries, but {read.Floor} were committed before it began");
        return true;
    });

    private void Synchronize()
    {
        if (_isSynchronizing || _disk.PendingWrites == 0 || IsDiskStuck || Raft is null)
        {
            return;
        }

        _isSynchronizing = true;
        var count = _disk.PendingWrites;
        Schedule(() =>
        {
            _isSynchronizing = false;
            var last = _disk.Synchronize(count);
            Raft!.ReportPersisted(last);
            ProcessEffects();
            Synchronize();
        });
    }

    private void ReadChunk(SnapshotChunkRequest request)
    {
        if (_disk.Read(request.Position) is not { } data)
        {
            Raft!.SnapshotUnavailable(request.To);
        }
        else
        {
            var length = (int)Math.Min(request.MaxBytes, data.Length - request.Offset);
            var chunk = data.AsMemory((int)request.Offset, length);
            Raft!.SendSnapshotChunk(new SnapshotChunk(request.To, request.Position, request.Offset, data.Length, chunk));
        }

        ProcessEffects();
    }

    private void ReceiveChunk(ReceivedSnapshotChunk chunk)
    {
        SnapshotChunksReceived++;
        if (chunk.Offset == 0)
        {
            _received.Clear();
        }

        Assert.True(_received.Count == chunk.Offset, "Snapshot chunks must arrive without gaps.");
        _received.AddRange(chunk.Data.ToArray());
        if (chunk.IsLast && !LoadsForever)
        {
            Schedule(() => Load(chunk.Content, [.. _received]));
        }
    }

    private void Load(SnapshotMetadata content, byte[] data)
    {
        var state = HashChain.FromBytes(data);
        if (FailsToLoad)
        {
            Raft!.SnapshotFailed(content.Position);
        }
        else
        {
            Assert.Equal(content.Position.Index, state.Index);
            _disk.Save(content, data);
            _state = state;
            group.States.Record(id, content.Position, $"{_state}");
            SnapshotsInstalled++;
            Raft!.SnapshotInstalled(content.Position);
            CompleteConfirmedReads();
        }

        ProcessEffects();
    }

    /// <summary>
    /// Schedules an action after a random delay. The action is dropped if the node crashes, and postponed while the node is paused.
    /// </summary>
    private void Schedule(Action action)
    {
        var run = _run;
        group.Agenda.Schedule(MaxWriteLatency * group.Random.NextDouble(), Try);

        void Try()
        {
            if (run != _run)
            {
                return;
            }

            if (IsPaused)
            {
                group.Agenda.Schedule(TimeSpan.FromMilliseconds(10), Try);
                return;
            }

            action();
        }
    }
}
