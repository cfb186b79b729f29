using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Wal;
using RaftNode.Raft.Wal.Disks;
using RaftNode.Raft.Wal.Format;
using Simulation.Disks;

namespace RaftNode.Tests.Raft.Wal;

/// <summary>A life of a log, drawn by chance: it is written, cut, compacted and reset, ends at any moment, and is opened again.</summary>
internal sealed class LogHistory(int seed)
{
    /// <summary>Limits so small that histories go over many segments, and what is prepared runs out often; every third has none.</summary>
    private readonly LogLimits _limits = new()
    {
        SegmentBytes = seed % 2 == 0 ? 3000 : 1000,
        PlaceBytes = 300,
        PreparedBytes = (seed % 3) switch { 0 => 0, 1 => 600, _ => 2500 },
    };

    private readonly Random _random = new(seed);
    private readonly FaultyDisk _disk = new();
    private readonly Dictionary<LogPosition, LogEntry> _written = [];
    private RecoveredLog? _log;
    private LogModel _acknowledged = LogModel.Empty;
    private List<LogModel> _possible = [];
    private LogPosition _snapshot;
    private long _term = 1;

    /// <summary>The number of times that the disk was found to have lost something.</summary>
    public int Damages { get; private set; }

    /// <summary>The number of times that something lay behind the end of the log when it was opened.</summary>
    public int Tails { get; private set; }

    /// <summary>The number of times that a segment was not removed but kept for later, and that such a one was there at a start.</summary>
    public (int Kept, int Found) Spares { get; private set; }

    /// <summary>The number of times that the log was opened.</summary>
    public int Starts { get; private set; }

    /// <summary>Lives through honest faults: what was acknowledged is always there.</summary>
    public void Run(int steps)
    {
        Start();
        for (var i = 0; i < steps; i++)
        {
            // Now and then the end comes in the middle of something.
            _disk.ChangesLeft = _random.Next(6) == 0 ? _random.Next(12) : null;
            _disk.SyncsLeft = _random.Next(15) == 0 ? _random.Next(4) : null;
            _disk.Room = _random.Next(25) == 0 ? _random.Next(2000) : null;
            _disk.IsFullAtSync = _random.Next(2) == 0;
            try
            {
                Step();
            }
            catch (DiskException)
            {
                End();
                Start();
                continue;
            }

            if (_random.Next(6) == 0)
            {
                End();
                Start();
            }
        }
    }

    /// <summary>Lives for a while, and then finds a disk on which something has changed.</summary>
    /// <returns>Whether that was told.</returns>
    public bool RunIntoDecay(int steps, bool afterPowerLoss)
    {
        Run(steps);
        _disk.ChangesLeft = null;
        _disk.Room = null;
        _log!.Log.Mark();
        End(isPowerLost: afterPowerLoss);
        var before = Candidates();
        var mustReach = before[0].HardState.MustReach;
        Decay();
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
            Assert.True(found.Entries.SequenceEqual(before[0].Entries) || found.HardState.MustReach > found.Last);
            Assert.True(found.HardState.MustReach >= mustReach || found.Last >= mustReach);
        }

        var wasTold = _log.Damage is not null;
        GoOn(found);
        return wasTold;
    }

    /// <summary>After damage a log is one like any other.</summary>
    private void GoOn(LogModel found)
    {
        _acknowledged = found;
        _term = Math.Max(_term, found.HardState.Term);
        _possible = [];
        for (var i = 0; i < 3; i++)
        {
            Step();
        }

        End(isPowerLost: true);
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
            var write = Draw(model);
            foreach (var entry in write.Entries)
            {
                _written[entry.Position] = entry;
            }

            if (write.Reset is { } position)
            {
                // What was there before may come to the disk alone.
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

    private LogWrite Draw(LogModel model)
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
            return new LogWrite { Number = 0, Reset = position, Entries = DrawEntries(position), HardState = changed };
        }

        if (kind < 5 && model.Last.Index > _snapshot.Index)
        {
            var from = _random.NextInt64(_snapshot.Index + 1, model.Last.Index + 2);
            return new LogWrite { Number = 0, TruncateFrom = from, Entries = DrawEntries(model.PositionOf(from - 1)!.Value), HardState = changed };
        }

        return new LogWrite { Number = 0, Entries = DrawEntries(model.Last), HardState = changed };
    }

    private LogEntry[] DrawEntries(LogPosition last)
    {
        var term = Math.Max(_term, last.Term);
        return [.. Enumerable.Range(1, _random.Next(6)).Select(i => new LogEntry(new LogPosition(term, last.Index + i), EntryKind.Data, DrawPayload()))];
    }

    private byte[] DrawPayload()
    {
        var payload = new byte[_random.Next(40) == 0 ? _random.Next(100_000) : _random.Next(200)];
        _random.NextBytes(payload);
        return payload;
    }

    private void Compact()
    {
        var index = _random.NextInt64(_snapshot.Index, _acknowledged.Last.Index + 1);
        _snapshot = _acknowledged.PositionOf(index) ?? _snapshot;
        var hadSpare = HasSpare;
        _log!.Log.Compact(index);
        Spares = (Spares.Kept + (HasSpare && !hadSpare ? 1 : 0), Spares.Found);
    }

    private void Read()
    {
        var places = _log!.Log.Places;
        var first = _random.NextInt64(places.Base.Index, _acknowledged.Last.Index + 2);
        var last = first + _random.Next(20);
        var entries = new List<LogEntry>();
        var isThere = _log.Reader.TryRead(first, last, _random.Next(5000), entries);
        Assert.Equal(first > places.Base.Index && first <= _acknowledged.Last.Index, isThere);
        Assert.All(entries.Index(), entry => Assert.Equal(_written[new LogPosition(entry.Item.Term, first + entry.Index)], entry.Item));
        Assert.All(entries.Where(entry => entry.Index > _acknowledged.Base.Index), entry => Assert.Equal(_acknowledged.PositionOf(entry.Index), entry.Position));
    }

    private void End() => End(isPowerLost: _random.Next(2) == 0);

    private void End(bool isPowerLost)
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

    /// <summary>All that may be found now.</summary>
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
            // The power may go while it is opened, too.
            _disk.ChangesLeft = _random.Next(4) == 0 ? _random.Next(20) : null;
            try
            {
                _log = Open();
                break;
            }
            catch (DiskException)
            {
                End();
            }
        }

        _disk.ChangesLeft = null;
        var found = _log.Model();
        Assert.True(found.HardState.MustReach != LogPosition.Origin == _log.Damage is not null, $"{found.HardState}, {found.Last}, {_log.Damage}");
        Assert.True(Candidates().Any(candidate => candidate.IsSame(found)), $"found {found}, not {string.Join(" or ", Candidates().AsEnumerable())}");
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
        Damages += log.Damage is null ? 0 : 1;
        return log;
    }

    private void Decay()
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
