using System.Buffers.Binary;
using System.Text;
using RaftNode.Store.Keys;
using RaftNode.Store.Scripts;

namespace RaftNode.Persistence.Rdb;

/// <summary>Reads an RDB file into databases, some keys at a time.</summary>
/// <remarks>
/// Where it throws an <see cref="RdbException"/> the databases are empty again: a part of a file is nothing to go on with.
/// </remarks>
internal sealed class RdbLoader
{
    /// <summary>No entry is shorter: a type, a key of one byte with its length, a value of none.</summary>
    private const int LeastEntryBytes = 4;

    private readonly IReadOnlyList<Keyspace> _databases;
    private readonly StoreState _state;
    private readonly RdbSettings _settings;
    private readonly RdbReader _reader;
    private readonly RdbValueReader _values;
    private readonly Dictionary<string, string> _auxiliary = [];
    private readonly long _mostKeys;
    private byte[] _key = new byte[256];
    private Keyspace _database;
    private int _version;
    private long? _expiresAt;
    private long? _idleSeconds;
    private int? _frequency;

    /// <summary>Begins at the start of a file.</summary>
    /// <param name="source">The file. Bytes after the RDB are ignored, though they may have been read from the stream.</param>
    /// <param name="databases">The databases that take the keys.</param>
    /// <param name="state">The state that the databases share.</param>
    /// <param name="storeSettings">The settings for how values are held.</param>
    /// <param name="settings">Whether the checksum is looked at.</param>
    public RdbLoader(Stream source, IReadOnlyList<Keyspace> databases, StoreState state, StoreSettings storeSettings, RdbSettings settings)
    {
        _databases = databases;
        _database = databases[0];
        _state = state;
        Libraries = state.Libraries;
        _settings = settings;
        _reader = new RdbReader(source);
        _values = new RdbValueReader(_reader, state, storeSettings);
        _mostKeys = source.CanSeek ? source.Length / LeastEntryBytes : 0;
    }

    /// <summary>Whether expired keys are loaded too. The later requests of an append-only file depend on them.</summary>
    public bool KeepsExpired { get; init; }

    /// <summary>Whether a loaded key or library may replace an existing one.</summary>
    public bool ReplacesKeys { get; init; }

    /// <summary>Takes each key with the number of its database. The databases then keep none.</summary>
    public Action<int, Entry>? Consumer { get; init; }

    /// <summary>Takes the libraries of functions.</summary>
    public ProgramTexts Libraries { get; init; }

    /// <summary>The offset of the next entry, or of the first byte after the RDB.</summary>
    public long Position => _reader.Position;

    /// <summary>The auxiliary fields of the file.</summary>
    public IReadOnlyDictionary<string, string> Auxiliary => _auxiliary;

    /// <inheritdoc cref="RdbValueReader.Adaptations"/>
    public IReadOnlyCollection<string> Adaptations => _values.Adaptations;

    public long LoadedKeys { get; private set; }

    /// <summary>Keys that were left out because their time was over.</summary>
    public long ExpiredKeys { get; private set; }

    /// <summary>Keys that were left out because they held nothing, which servers of old have written.</summary>
    public long EmptyKeys { get; private set; }

    /// <summary>Reads the whole file.</summary>
    /// <exception cref="RdbException">The file is damaged or ends too early.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public void LoadAll()
    {
        while (Load(int.MaxValue))
        {
        }
    }

    /// <summary>Reads some more entries.</summary>
    /// <returns>False at the end of the file.</returns>
    /// <exception cref="RdbException">The file is damaged or ends too early.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public bool Load(int entries)
    {
        try
        {
            if (_version == 0)
            {
                ReadHead();
            }

            for (; entries > 0; entries--)
            {
                if (!LoadNext())
                {
                    return false;
                }
            }

            return true;
        }
        catch (Exception problem) when (problem is RdbException or IOException)
        {
            foreach (var database in _databases)
            {
                database.Clear();
            }

            throw;
        }
    }

    private void ReadHead()
    {
        var head = _reader.Read(RdbFormat.HeaderBytes);
        if (RdbFormat.IsCompressed(head))
        {
            throw new RdbException(RdbRefusals.Compressed, offset: 0);
        }

        var version = RdbFormat.VersionOf(head) ?? throw new RdbException("This is no RDB file", offset: 0);
        _version = RdbFormat.IsRead(version) ? version : throw new RdbException(RdbRefusals.OfVersion(version), offset: 0);
    }

    /// <summary>Reads an entry, or something else that stands where one would.</summary>
    private bool LoadNext()
    {
        var type = _reader.ReadByte();
        switch ((RdbOpcode)type)
        {
            case RdbOpcode.ExpireTime:
                _expiresAt = BinaryPrimitives.ReadInt32LittleEndian(_reader.Read(sizeof(int))) * 1000L;
                break;
            case RdbOpcode.ExpireTimeMilliseconds:
                _expiresAt = _reader.ReadInt64();
                break;
            case RdbOpcode.Idle:
                _idleSeconds = (long)Math.Min(_reader.ReadLength(), uint.MaxValue);
                break;
            case RdbOpcode.Frequency:
                _frequency = _reader.ReadByte();
                break;
            case RdbOpcode.SelectDatabase:
                Select(_reader.ReadLength());
                break;
            case RdbOpcode.ResizeDatabase:
                _database.Reserve(KeysOf(_reader.ReadLength()), KeysOf(_reader.ReadLength()));
                break;
            case RdbOpcode.Auxiliary:
                ReadAuxiliary();
                break;
            case RdbOpcode.Function2:
                if (!Libraries.Add(_reader.ReadString().ToArray()) && !ReplacesKeys)
                {
                    throw _reader.Problem("A library of functions is there twice");
                }

                break;
            case RdbOpcode.FunctionOfCandidate:
                throw _reader.Unsupported("It has a library of functions as only a release candidate of Redis 7.0 has written them");
            case RdbOpcode.ModuleAuxiliary:
                RdbModules.PassOver(_reader);
                break;
            case RdbOpcode.SlotSize:
                // The slot, its keys, and those that expire: there is no cluster here that would make room for them.
                _reader.ReadLength();
                _reader.ReadLength();
                _reader.ReadLength();
                break;
            case RdbOpcode.HashTemplate when _version < RdbFormat.FirstOfValkey:
                _values.Templates.ReadTemplate();
                break;
            case RdbOpcode.End:
                CheckEnd();
                return false;
            case >= RdbOpcode.First:
                throw _reader.Unsupported(RdbRefusals.OfRecord((RdbOpcode)type, _version));
            default:
                LoadEntry(RdbFormat.TypeOf(type, _version));
                break;
        }

        return true;
    }

    private void ReadAuxiliary()
    {
        var name = _reader.ReadString();
        if (name.SequenceEqual(RdbFormat.ScriptField))
        {
            _state.Scripts.Add(_reader.ReadString().ToArray());
            return;
        }

        var field = Encoding.UTF8.GetString(name);
        _auxiliary[field] = Encoding.UTF8.GetString(_reader.ReadString());
    }

    private void LoadEntry(RdbType type)
    {
        var key = ReadKey();
        if (!_database.Peek(key).IsNone && !(ReplacesKeys && _database.Remove(key)))
        {
            throw _reader.Problem($"Key '{NameOf(key)}' of database {_database.Number} is there twice");
        }

        var entry = ReadValue(type, key);
        if (entry.IsNone)
        {
            EmptyKeys++;
        }
        else if (_expiresAt < _state.Now && !KeepsExpired)
        {
            _database.Remove(key);
            ExpiredKeys++;
        }
        else
        {
            Finish(entry);
            LoadedKeys++;
            if (Consumer is not null)
            {
                Consumer(_database.Number, entry);
                _database.Remove(key);
            }
        }

        _expiresAt = null;
        _idleSeconds = null;
        _frequency = null;
    }

    private Entry ReadValue(RdbType type, ReadOnlySpan<byte> key)
    {
        try
        {
            return _values.Read(type, _database, key);
        }
        catch (RdbException problem)
        {
            throw new RdbException(
                $"The value of key '{NameOf(key)}' of database {_database.Number}, type {(byte)type}: {problem.Problem}", problem.Offset);
        }
    }

    private void Finish(Entry entry)
    {
        if (_expiresAt is { } expiresAt)
        {
            // 0 would be never; it is long over either way.
            _database.SetExpiry(entry, expiresAt == 0 ? 1 : expiresAt);
        }

        entry.Access = _state.Uses.Restored(_idleSeconds, _frequency, _state.Now);
    }

    private ReadOnlySpan<byte> ReadKey()
    {
        var key = _reader.ReadString();
        if (key.Length > _key.Length)
        {
            _key = new byte[key.Length];
        }

        key.CopyTo(_key);
        return _key.AsSpan(0, key.Length);
    }

    private static string NameOf(ReadOnlySpan<byte> key) => Encoding.UTF8.GetString(key);

    /// <summary>A damaged file may promise more keys than it has bytes for.</summary>
    private int KeysOf(ulong count) => Consumer is null ? (int)Math.Min(count, (ulong)Math.Min(_mostKeys, int.MaxValue)) : 0;

    private void Select(ulong number) => _database = number < (ulong)_databases.Count
        ? _databases[(int)number]
        : throw _reader.Problem($"It has keys of database {number}, and this server has only {_databases.Count} (setting databases)");

    private void CheckEnd()
    {
        if (_version < RdbFormat.FirstVersionWithChecksum)
        {
            return;
        }

        var actual = _settings.HasChecksum ? _reader.Checksum() : 0;
        var expected = BinaryPrimitives.ReadUInt64LittleEndian(_reader.Read(RdbFormat.ChecksumBytes));
        if (_settings.HasChecksum && expected != 0 && expected != actual)
        {
            throw _reader.Problem($"The checksum is {actual:x16}, and should be {expected:x16}");
        }
    }
}
