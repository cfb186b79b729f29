using RaftNode.Persistence.Rdb;
using RaftNode.Persistence.Rdb.Types;
using RaftNode.Store.Keys;
using RaftNode.Store.Streams;
using RaftNode.Store.Tables;
using RaftNode.Store.Values;

namespace RaftNode.Persistence.Snapshots;

/// <summary>Writes the data as it is when this is created, step by step, while commands go on between the steps.</summary>
/// <remarks>
/// A walk visits all keys. An entry ahead of the walk is written at once before it changes or goes. A large value is opened instead, and
/// written in steps. Each entry records the last snapshot that has it, so none is written twice.
/// </remarks>
internal sealed class Snapshot : ISnapshot
{
    /// <summary>The number of snapshots that may be given up in a row before the numbers that entries keep of them would repeat.</summary>
    private const int MaxGivenUp = byte.MaxValue - 1;

    private readonly StoreState _state;
    private readonly SnapshotLimits _limits;
    private readonly SnapshotSections _output;
    private readonly Queue<DatabaseWalk> _walks = new();
    private readonly Queue<IOpenValue> _open = new();

    // The open values, each with its memory once the snapshot is its only owner, and 0 before.
    private readonly Dictionary<IStoredValue, long> _keptBytes = [];

    /// <summary>Begins: the data of this moment will be written.</summary>
    /// <param name="state">Has no snapshot under way.</param>
    /// <param name="databases">The databases that are written.</param>
    /// <param name="settings">The settings for RDB files.</param>
    /// <param name="limits">The limits of one step.</param>
    /// <param name="auxiliary">The auxiliary fields of the file.</param>
    /// <param name="rent">Returns empty buffers.</param>
    /// <param name="hasScripts">Whether a group's loaded scripts are written.</param>
    /// <param name="version">The RDB version, or null for the oldest one that stores the data.</param>
    public Snapshot(
        StoreState state,
        IReadOnlyList<Keyspace> databases,
        RdbSettings settings,
        SnapshotLimits limits,
        IEnumerable<(string Name, string Value)> auxiliary,
        Func<RdbBuffer> rent,
        bool hasScripts = true,
        int? version = null)
    {
        if (state.Snapshot is not null)
        {
            throw new InvalidOperationException("A snapshot was begun while another one was being taken: this is a defect of the server.");
        }

        _state = state;
        _limits = limits;
        _output = new SnapshotSections(rent, settings.Compresses, state, limits.PieceBytes, version ?? RdbFormat.NewestOfRedis);
        BeginEpoch(databases);
        _output.Entries.File.WriteHead(auxiliary, databases, hasScripts, version);
        foreach (var database in databases.Where(database => database.Count > 0))
        {
            _walks.Enqueue(new DatabaseWalk(database.Keys, database.Number));
        }

        state.Snapshot = this;
    }

    /// <summary>The number of keys that were written, or begun to be.</summary>
    public long WrittenKeys { get; private set; }

    public long KeptBytes { get; private set; }

    public bool IsDone { get; private set; }

    /// <summary>Writes a little more: some entries, or a part of a large value.</summary>
    public void Step()
    {
        if (_open.TryPeek(out var open))
        {
            if (!open.Step())
            {
                open.Section.Complete();
                Close(_open.Dequeue());
            }
        }
        else if (!_walks.TryPeek(out var walk))
        {
            Finish();
        }
        else if (!walk.IsDone)
        {
            Visit(walk);
        }
        else
        {
            Leave(_walks.Dequeue());
        }
    }

    /// <summary>The next piece of the file, if there is one already.</summary>
    public bool TryTake(out RdbBuffer piece) => _output.TryTake(out piece);

    /// <summary>Aborts the snapshot. Its output is useless.</summary>
    public void Abort()
    {
        _state.Snapshot = null;
        while (_open.TryDequeue(out var open))
        {
            Close(open);
        }

        while (_walks.TryDequeue(out var walk))
        {
            Leave(walk);
        }
    }

    public void BeforeChange(HashIndex<EntryLayout> keys, Entry entry)
    {
        var walk = _walks.FirstOrDefault(walk => walk.Keys == keys)
            ?? throw new InvalidOperationException("An entry changes that its snapshot has passed over: this is a defect of the server.");
        Write(walk.Number, entry);
    }

    public bool Keeps(HashIndex<EntryLayout> keys)
    {
        var walk = _walks.FirstOrDefault(walk => walk.Keys == keys);
        if (walk is not null)
        {
            walk.KeptBytes = Math.Max(1, DetachedKeys.BytesOf(keys, _state.Objects, IStoredObject.FewSamples));
            KeptBytes += walk.KeptBytes;
        }

        return walk is not null;
    }

    public bool Keeps(IStoredValue value)
    {
        var isOpen = _keptBytes.ContainsKey(value);
        if (isOpen)
        {
            var bytes = Math.Max(1, value.BytesTaken(IStoredObject.FewSamples));
            _keptBytes[value] = bytes;
            KeptBytes += bytes;
        }

        return isOpen;
    }

    /// <summary>After many snapshots that were given up entries may still have the number that is next: then all get that of now.</summary>
    private void BeginEpoch(IReadOnlyList<Keyspace> databases)
    {
        if (_state.GivenUpEpochs == MaxGivenUp)
        {
            foreach (var database in databases)
            {
                Blocks.ForEach(database.Scan, block => new Entry(block).Epoch = _state.Epoch);
            }

            _state.GivenUpEpochs = 0;
        }

        _state.Epoch++;
        _state.GivenUpEpochs++;
    }

    private void Visit(DatabaseWalk walk)
    {
        foreach (var block in walk.Next())
        {
            var entry = new Entry(block);
            if (entry.Epoch != _state.Epoch)
            {
                Write(walk.Number, entry);
                entry.Epoch = _state.Epoch;
            }
        }
    }

    private void Write(int database, Entry entry)
    {
        WrittenKeys++;
        if (entry.IsObject && IsLarge(_state.Objects[entry.ObjectNumber]))
        {
            Open(database, entry, _state.Objects[entry.ObjectNumber]);
        }
        else if (entry.Encoding == DataEncoding.Raw && entry.ValueLength > _limits.StringBytesAtOnce)
        {
            Open(database, entry);
        }
        else
        {
            _output.Entries.File.WriteEntry(database, entry);
        }
    }

    /// <summary>All of a value that has few pieces is looked at: some of them may be long.</summary>
    private bool IsLarge(IStoredValue value) =>
        value.Pieces > (value is Quicklist ? _limits.NodesAtOnce : _limits.ElementsAtOnce)
            || value.BytesTaken(samples: value.Pieces) > _limits.BytesAtOnce;

    private void Open(int database, Entry entry, IStoredValue value)
    {
        var section = _output.Open();
        section.File.WriteKey(database, entry);
        _open.Enqueue(value switch
        {
            Quicklist list => new OpenList(section, list),
            StreamValue stream => new OpenStream(section, stream, _output.Open, _limits.ElementsAtOnce, _state.Observer),
            _ => new OpenTable(section, (ITableDescription)TypeTable.Of(entry), (IStoredTable)value),
        });
        _keptBytes.Add(value, 0);
    }

    private void Open(int database, Entry entry)
    {
        var section = _output.Open();
        section.File.WriteKey(database, entry);
        _open.Enqueue(new OpenString(section, entry, _limits.PieceBytes, _state.OpenStrings));
    }

    private void Close(IOpenValue open)
    {
        open.Close();
        if (open.Value is { } value && _keptBytes.Remove(value, out var bytes) && bytes > 0)
        {
            KeptBytes -= bytes;
            _state.Observer.Discarded(value);
        }
    }

    private void Leave(DatabaseWalk walk)
    {
        if (walk.KeptBytes > 0)
        {
            KeptBytes -= walk.KeptBytes;
            _state.Observer.Discarded(new DetachedKeys(walk.Keys, _state));
        }
    }

    private void Finish()
    {
        _output.Entries.File.WriteEnd();
        _output.Complete();
        _state.Snapshot = null;
        _state.GivenUpEpochs = 0;
        IsDone = true;
    }
}
