using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Wal;
using RaftNode.Raft.Wal.Disks;
using RaftNode.Raft.Wal.Format;
using Simulation.Disks;

namespace RaftNode.Tests.Raft.Wal;

/// <summary>
/// Runs a random sequence of appends, truncations, compactions and resets against a write-ahead log, crashing and reopening the log at
/// random points.
/// </summary>
internal sealed class LogHistory(int seed)
{
    /// <summary>
    /// Small limits, so that a run spans many segments and often uses up its preallocated space. Every third seed disables preallocation.
    /// </summary>
    private readonly LogLimits _limits = new()
    {
        SegmentBytes = seed % 2 == 0 ? 3000 : 1000,
        IndexSpacingBytes = 300,
        PreallocatedBytes = (seed % 3) switch { 0 => 0, 1 => 600, _ => 2500 },
    };

    private readonly Random _random = new(seed);
    private readonly FaultyDisk _disk = new();
    private readonly Dictionary<LogPosition, LogEntry> _written = [];
    private RecoveredLog? _log;
    private LogModel _acknowledged = LogModel.Empty;
    private List<LogModel> _possible = [];
    private LogPosition _snapshot;
    private long _term = 1;

    /// <summary>Gets the number of times that recovery reported data loss.</summary>
    public int DamageCount { get; private set; }

    /// <summary>Gets the number of times that recovery truncated extra bytes after the end of the log.</summary>
    public int Tails { get; private set; }

    /// <summary>Gets how often a compacted segment was kept as a spare, and how often a spare existed when the log was opened.</summary>
    public (int Kept, int Found) Spares { get; private set; }

    /// <summary>Gets the number of times that the log was opened.</summary>
    public int Starts { get; private set; }

    /// <summary>
    /// Runs random steps with crashes, fsync failures and full disks, but no corruption. Every acknowledged write must survive.
    /// </summary>
    public void Run(int steps)
    {
        Start();
        for (var i = 0; i < steps; i++)
        {
            // Occasionally inject a fault in the middle of an operation.
            _disk.ChangesLeft = _random.Next(6) == 0 ? _random.Next(12) : null;
            _disk.SyncsLeft = _random.Next(15) == 0 ? _random.Next(4) : null;
            _disk.FreeBytes = _random.Next(25) == 0 ? _random.Next(2000) : null;
            _disk.IsFullAtSync = _random.Next(2) == 0;
            try
            {
                Step();
            }
            catch (DiskException)
            {
                Crash();
                Start();
                continue;
            }

            if (_random.Next(6) == 0)
            {
                Crash();
                Start();
            }
        }
    }

    /// <summary>Runs random steps, corrupts a file on the disk, and then reopens the log.</summary>
    /// <returns>Whether recovery reported the corruption.</returns>
    public bool RunWithCorruption(int steps, bool afterPowerLoss)
    {
        Run(steps);
        _disk.ChangesLeft = null;
        _disk.FreeBytes = null;
        _log!.Log.Mark();
        Crash(isPowerLost: afterPowerLoss);
        var before = Candidates();
        var repairTarget = before[0].HardState.RepairTarget;
        Corrupt();
        try
        {
            _log = Open();
        }
        catch (LogException)
        {
            return true;
        }

        var found = _log.Model();
        Assert.All(found.Entries, entry => Assert.Equal(_written[entry.Position], entry));
        Assert.All(found.Entries.Index(), entry => Assert.Equal(found.Base.Index + 1 + entry.Index, entry.Item.Index));
        if (_log.Damage is null && !afterPowerLoss)
        {
            Assert.Contains(before, candidate => candidate.IsSame(found));
        }
        else if (!afterPowerLoss)
        {
            Assert.True(found.HardState.Term >= before[0].HardState.Term);
            Assert.True(found.Entries.SequenceEqual(before[0].Entries) || found.HardState.RepairTarget > found.Last);
            Assert.True(found.HardState.RepairTarget >= repairTarget || found.Last >= repairTarget);
        }

        var wasReported = _log.Damage is not null;
        ContinueAfterRecovery(found);
        return wasReported;
    }

    /// <summary>Checks that the log keeps working normally after it has recovered from corruption.</summary>
    private void ContinueAfterRecovery(LogModel found)
    {
        _acknowledged = found;
        _term = Math.Max(_term, found.HardState.Term);
        _possible = [];
        for (var i = 0; i < 3; i++)
        {
            Step();
        }

        Crash(isPowerLost: true);
        Start();
        Step();
    }

    private bool HasSpare => _disk.List().Contains(SegmentName.Spare);

    private void Step()
    {
        switch (_random.Next(10))
        {
            case 0:
                Compact();
                break;
            case 1:
                Read();
                break;
            default:
                Write(_random.Next(1, 4));
                break;
        }
    }

    private void Write(int count)
    {
        var model = _acknowledged;
        var writes = new List<LogWrite>();
        _possible = [];
        for (var i = 0; i < count; i++)
        {
            var write = RandomWrite(model);
            foreach (var entry in write.Entries)
            {
                _written[entry.Position] = entry;
            }

            if (write.Reset is { } position)
            {
                // The writes before a reset may reach the disk without the rest of the batch.
                _possible.Add(model);
                _possible.Add(model with { Base = position, Entries = [] });
                _snapshot = position;
            }

            model = model.After(write);
            writes.Add(write);
        }

        var written = model;
        _possible.Add(written);
        _log!.Log.Write(writes);
        if (_random.Next(2) == 0)
        {
            _log.Log.Mark();
        }

        _acknowledged = written;
        _possible = [];
    }

    private LogWrite RandomWrite(LogModel model)
    {
        var kind = _random.Next(25);
        _term += kind < 5 ? 1 : 0;
        var hardState = model.HardState;
        if (_term > hardState.Term || _random.Next(8) == 0)
        {
            hardState = hardState with { Term = Math.Max(_term, hardState.Term), Vote = (ulong)_random.Next(5) };
        }

        HardState? changed = hardState != model.HardState ? hardState : null;
        if (kind == 0)
        {
            var position = new LogPosition(_term, Math.Max(1, _snapshot.Index + _random.Next(40)));
            return new LogWrite { Number = 0, Reset = position, Entries = RandomEntries(position), HardState = changed };
        }

        if (kind < 5 && model.Last.Index > _snapshot.Index)
        {
            var from = _random.NextInt64(_snapshot.Index + 1, model.Last.Index + 2);
            return new LogWrite { Number = 0, TruncateFrom = from, Entries = RandomEntries(
                model.GetPosition(from - 1)!.Value), HardState = changed };
        }

        return new LogWrite { Number = 0, Entries = RandomEntries(model.Last), HardState = changed };
    }

    private LogEntry[] RandomEntries(LogPosition last)
    {
        var term = Math.Max(_term, last.Term);
        return [.. Enumerable.Range(1, _random.Next(6))
            .Select(i => new LogEntry(new LogPosition(term, last.Index + i), EntryKind.Data, RandomPayload()))];
    }

    private byte[] RandomPayload()
    {
        var payload = new byte[_random.Next(40) == 0 ? _random.Next(100_000) : _random.Next(200)];
        _random.NextBytes(payload);
        return payload;
    }

    private void Compact()
    {
        var index = _random.NextInt64(_snapshot.Index, _acknowledged.Last.Index + 1);
        _snapshot = _acknowledged.GetPosition(index) ?? _snapshot;
        var hadSpare = HasSpare;
        _log!.Log.Compact(index);
        Spares = (Spares.Kept + (HasSpare && !hadSpare ? 1 : 0), Spares.Found);
    }

    private void Read()
    {
        var places = _log!.Log.Index;
        var first = _random.NextInt64(places.Base.Index, _acknowledged.Last.Index + 2);
        var last = first + _random.Next(20);
        var entries = new List<LogEntry>();
        var isThere = _log.Reader.TryRead(first, last, _random.Next(5000), entries);
        Assert.Equal(first > places.Base.Index && first <= _acknowledged.Last.Index, isThere);
        Assert.All(entries.Index(), entry => Assert.Equal(_written[new LogPosition(entry.Item.Term, first + entry.Index)], entry.Item));
        Assert.All(
            entries.Where(entry => entry.Index > _acknowledged.Base.Index),
            entry => Assert.Equal(_acknowledged.GetPosition(entry.Index), entry.Position));
    }

    private void Crash() => Crash(isPowerLost: _random.Next(2) == 0);

    private void Crash(bool isPowerLost)
    {
        _log?.Dispose();
        _log = null;
        if (isPowerLost)
        {
            _disk.CutPower(_random, _random.Next(4) / 3.0);
        }
        else
        {
            _disk.Kill();
        }
    }

    /// <summary>Returns every state that recovery may validly produce at this point.</summary>
    private LogModel[] Candidates() =>
    [
        .. _possible.Prepend(_acknowledged).SelectMany(log => new[] { log, log with { HardState = _acknowledged.HardState } })
            .Concat(_possible.Select(log => _acknowledged with { HardState = log.HardState }))
            .Select(log => log.From(_snapshot)),
    ];

    private void Start()
    {
        while (true)
        {
            // The node may also crash during recovery.
            _disk.ChangesLeft = _random.Next(4) == 0 ? _random.Next(20) : null;
            try
            {
                _log = Open();
                break;
            }
            catch (DiskException)
            {
                Crash();
            }
        }

        _disk.ChangesLeft = null;
        var found = _log.Model();
        Assert.True(
            found.HardState.RepairTarget != LogPosition.Origin == _log.Damage is not null,
            $"{found.HardState}, {found.Last}, {_log.Damage}");
        Assert.True(
            Candidates().Any(candidate => candidate.IsSame(found)),
            $"found {found}, not {string.Join(" or ", Candidates().AsEnumerable())}");
        _acknowledged = found;
        _possible = [];
    }

    private RecoveredLog Open()
    {
        Starts++;
        Spares = (Spares.Kept, Spares.Found + (HasSpare ? 1 : 0));
        var last = _disk.List().Where(name => SegmentName.TryParse(name, out _)).Max(StringComparer.Ordinal);
        var length = last is null ? 0 : _disk.Read(last).Length;
        var log = LogWrites.Open(_disk, _snapshot, _limits);
        Tails += last is not null && _disk.List().Contains(last) && _disk.Read(last).Length < length ? 1 : 0;
        DamageCount += log.Damage is null ? 0 : 1;
        return log;
    }

    private void Corrupt()
    {
        var names = _disk.List().Where(name => _disk.Read(name).Length > 0).Order(StringComparer.Ordinal).ToArray();
        var name = names[_random.Next(names.Length)];
        var length = _disk.Read(name).Length;
        switch (_random.Next(4))
        {
            case 0:
                _disk.Overwrite(name, _disk.Read(name)[.._random.Next(length)]);
                break;
            case 1:
                _disk.Lose(name);
                break;
            default:
                _disk.Flip(name, _random.Next(length), _random.Next(8));
                break;
        }
    }
}
