using System.Buffers.Binary;
using System.Text;
using RaftNode.Store.Keys;
using RaftNode.Store.Scripts;

namespace RaftNode.Persistence.Rdb;

/// <summary>Loads an RDB file into databases incrementally, a batch of keys at a time.</summary>
/// <remarks>
/// If loading throws an <see cref="RdbException"/>, the databases are cleared so that a partially loaded dataset is never used.
/// </remarks>
internal sealed class RdbLoader
{
    /// <summary>The minimum size of an entry: a type byte, a one-byte key with its length prefix, and an empty value.</summary>
    private const int MinEntryBytes = 4;

    private readonly IReadOnlyList<Keyspace> _databases;
    private readonly StoreState _state;
    private readonly RdbSettings _settings;
    private readonly RdbReader _reader;
    private readonly RdbValueReader _values;
    private readonly Dictionary<string, string> _auxiliary = [];
    private readonly long _maxKeys;
    private byte[] _key = new byte[256];
    private Keyspace _database;
    private int _version;
    private long? _expiresAt;
    private long? _idleSeconds;
    private int? _frequency;

    /// <summary>Initializes a loader that reads from the start of an RDB file.</summary>
    /// <param name="source">The stream to read. Bytes after the RDB data are ignored, but they may be consumed from the stream.</param>
    /// <param name="databases">The databases to load the keys into.</param>
    /// <param name="state">The state shared by the databases.</param>
    /// <param name="storeSettings">The settings that control value encodings.</param>
    /// <param name="settings">The settings that control whether the checksum is verified.</param>
    public RdbLoader(Stream source, IReadOnlyList<Keyspace> databases, StoreState state, StoreSettings storeSettings, RdbSettings settings)
    {
        _databases = databases;
        _database = databases[0];
        _state = state;
        Libraries = state.Libraries;
        _settings = settings;
        _reader = new RdbReader(source);
        _values = new RdbValueReader(_reader, state, storeSettings);
        _maxKeys = source.CanSeek ? source.Length / MinEntryBytes : 0;
    }

    /// <summary>
    /// Gets a value indicating whether expired keys are loaded too. This is needed for an AOF base file, because later commands may depend
    /// on those keys.
    /// </summary>
    public bool KeepsExpired { get; init; }

    /// <summary>Gets a value indicating whether a loaded key or function library can replace an existing one.</summary>
    public bool ReplacesKeys { get; init; }

    /// <summary>
    /// Gets an optional callback that receives each loaded key and its database number. If it is set, keys are not kept in the databases.
    /// </summary>
    public Action<int, Entry>? Consumer { get; init; }

    /// <summary>Gets the collection that loaded function libraries are added to.</summary>
    public ScriptSources Libraries { get; init; }

    /// <summary>Gets the offset of the next entry, or of the first byte after the RDB data once loading is complete.</summary>
    public long Position => _reader.Position;

    /// <summary>Gets the auxiliary fields read from the file.</summary>
    public IReadOnlyDictionary<string, string> Auxiliary => _auxiliary;

    /// <inheritdoc cref="RdbValueReader.Corrections"/>
    public IReadOnlyCollection<string> Corrections => _values.Corrections;

    public long LoadedKeys { get; private set; }

    /// <summary>Gets the number of keys that were skipped because they had expired.</summary>
    public long ExpiredKeys { get; private set; }

    /// <summary>
    /// Gets the number of keys that were skipped because they were empty collections, which old Redis versions could write.
    /// </summary>
    public long EmptyKeys { get; private set; }

    /// <summary>Loads the entire file.</summary>
    /// <exception cref="RdbException">The file is corrupt or truncated.</exception>
    /// <exception cref="IOException">The file can't be read.</exception>
    public void LoadAll()
    {
        while (Load(int.MaxValue))
        {
        }
    }

    /// <summary>Loads up to the specified number of entries.</summary>
    /// <returns><see langword="false"/> if the end of the file has been reached.</returns>
    /// <exception cref="RdbException">The file is corrupt or truncated.</exception>
    /// <exception cref="IOException">The file can't be read.</exception>
    public bool Load(int entries)
    {
        try
        {
            if (_version == 0)
            {
                ReadHeader();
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
        catch (Exception exception) when (exception is RdbException or IOException)
        {
            foreach (var database in _databases)
            {
                database.Clear();
            }

            throw;
        }
    }

    private void ReadHeader()
    {
        var head = _reader.Read(RdbFormat.HeaderBytes);
        if (RdbFormat.IsCompressed(head))
        {
            throw new RdbException(RdbErrors.Compressed, offset: 0);
        }

        var version = RdbFormat.ParseVersion(head) ?? throw new RdbException("The file is not an RDB file", offset: 0);
        _version = RdbFormat.IsSupported(version) ? version : throw new RdbException(RdbErrors.UnsupportedVersion(version), offset: 0);
    }

    /// <summary>Reads the next key or opcode record. Returns <see langword="false"/> at the end of the file.</summary>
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
                _database.Reserve(ClampKeyCount(_reader.ReadLength()), ClampKeyCount(_reader.ReadLength()));
                break;
            case RdbOpcode.Auxiliary:
                ReadAuxiliary();
                break;
            case RdbOpcode.Function2:
                if (!Libraries.Add(_reader.ReadString().ToArray()) && !ReplacesKeys)
                {
                    throw _reader.Error("The file contains a duplicate function library");
                }

                break;
            case RdbOpcode.FunctionPreGa:
                throw _reader.Unsupported("The file contains a function library in the unsupported Redis 7.0 release candidate format");
            case RdbOpcode.ModuleAuxiliary:
                RdbModules.SkipAuxiliary(_reader);
                break;
            case RdbOpcode.SlotSize:
                // Skip the slot number, key count, and expiring key count. These sizing hints are only useful in cluster mode.
                _reader.ReadLength();
                _reader.ReadLength();
                _reader.ReadLength();
                break;
            case RdbOpcode.HashTemplate when _version < RdbFormat.FirstValkeyVersion:
                _values.Templates.ReadTemplate();
                break;
            case RdbOpcode.End:
                VerifyChecksum();
                return false;
            case >= RdbOpcode.First:
                throw _reader.Unsupported(RdbErrors.UnsupportedRecord((RdbOpcode)type, _version));
            default:
                LoadEntry(RdbFormat.GetValueType(type, _version));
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
            throw _reader.Error($"Duplicate key '{FormatKey(key)}' in database {_database.Number}");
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
        catch (RdbException exception)
        {
            throw new RdbException(
                $"Can't load key '{FormatKey(key)}' in database {_database.Number} (type {(byte)type}): {exception.Reason}",
                exception.Offset);
        }
    }

    private void Finish(Entry entry)
    {
        if (_expiresAt is { } expiresAt)
        {
            // An expiration time of 0 means no expiration, so use 1, which is also in the past.
            _database.SetExpiry(entry, expiresAt == 0 ? 1 : expiresAt);
        }

        entry.Access = _state.AccessTracker.Restore(_idleSeconds, _frequency, _state.Now);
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

    private static string FormatKey(ReadOnlySpan<byte> key) => Encoding.UTF8.GetString(key);

    /// <summary>
    /// Returns the number of keys to preallocate. The count is capped by the file size, because a corrupt file can declare more keys than
    /// it could contain.
    /// </summary>
    private int ClampKeyCount(ulong count) => Consumer is null ? (int)Math.Min(count, (ulong)Math.Min(_maxKeys, int.MaxValue)) : 0;

    private void Select(ulong number) => _database = number < (ulong)_databases.Count
        ? _databases[(int)number]
        : throw _reader.Error($"The file contains keys in database {number}, but the 'databases' setting is only {_databases.Count}");

    private void VerifyChecksum()
    {
        if (_version < RdbFormat.FirstVersionWithChecksum)
        {
            return;
        }

        var actual = _settings.HasChecksum ? _reader.Checksum() : 0;
        var expected = BinaryPrimitives.ReadUInt64LittleEndian(_reader.Read(RdbFormat.ChecksumBytes));
        if (_settings.HasChecksum && expected != 0 && expected != actual)
        {
            throw _reader.Error($"The checksum is {actual:x16}, but {expected:x16} was expected");
        }
    }
}
