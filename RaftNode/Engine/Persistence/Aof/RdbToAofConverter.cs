using RaftNode.Persistence.Rdb;
using RaftNode.Persistence.Rdb.Types;
using RaftNode.Store.Keys;
using RaftNode.Store.Tables;
using RedisLib.Resp;

namespace RaftNode.Persistence.Aof;

/// <summary>Converts an RDB file to commands, to produce a human-readable AOF base file.</summary>
/// <remarks>
/// Keys are converted one at a time, so at most one value is in memory. The conversion doesn't access the server's dataset and can run on
/// any thread.
/// </remarks>
internal sealed class RdbToAofConverter : IStoreObserver, ICommandWriter
{
    /// <summary>
    /// The buffer size, in bytes, above which buffered commands are flushed to the output stream. Flushing between commands avoids holding
    /// a large value in memory twice.
    /// </summary>
    private const int ChunkBytes = 256 * 1024;

    private readonly Stream _target;
    private readonly StoreState _state;
    private readonly Keyspace[] _databases;
    private readonly RdbLoader _loader;
    private readonly RespWriter _requests = new(RespVersion.Resp2);
    private int _selected;

    private RdbToAofConverter(Stream rdb, Stream target, int databases, StoreSettings storeSettings, RdbSettings rdbSettings)
    {
        _target = target;
        _state = new StoreState(this);
        _databases = [.. Enumerable.Range(0, databases).Select(number => new Keyspace(_state, number))];
        _loader = new RdbLoader(rdb, _databases, _state, storeSettings, rdbSettings) { KeepsExpired = true };
    }

    /// <summary>Converts all keys in an RDB file to commands.</summary>
    /// <param name="rdb">The RDB file to read.</param>
    /// <param name="target">The stream to write the commands to.</param>
    /// <param name="databases">The number of databases.</param>
    /// <param name="storeSettings">The settings that control value encodings.</param>
    /// <param name="rdbSettings">The settings that control whether the checksum is verified.</param>
    /// <exception cref="RdbException">The RDB file is corrupt.</exception>
    /// <exception cref="IOException">The RDB file can't be read, the output can't be written, or a command would exceed 2 GB.</exception>
    public static void Write(Stream rdb, Stream target, int databases, StoreSettings storeSettings, RdbSettings rdbSettings)
    {
        var requests = new RdbToAofConverter(rdb, target, databases, storeSettings, rdbSettings);
        try
        {
            requests.Write();
        }
        finally
        {
            Array.ForEach(requests._databases, database => database.Free());
        }
    }

    public void Expired(Keyspace keyspace, ReadOnlySpan<byte> key)
    {
        // The conversion doesn't look up keys, so no key expires.
    }

    public void Discarded(IStoredObject value) => value.Free();

    public void Begin(int count)
    {
        if (_requests.WrittenCount > ChunkBytes || _requests.IsOverflowed)
        {
            Flush();
        }

        _requests.WriteArrayHeader(count);
    }

    public void Write(ReadOnlySpan<byte> text) => _requests.WriteBulkString(text);

    public void Write(long number) => _requests.WriteBulkInteger(number);

    private void Write()
    {
        while (_loader.Load(entries: 1))
        {
            foreach (var database in _databases)
            {
                if (database.Count > 0)
                {
                    Blocks.ForEach(database.Scan, block => Write(database.Number, new Entry(block)));
                    database.Clear();
                }
            }
        }

        foreach (var library in _state.Libraries.All)
        {
            _requests.WriteArrayHeader(3);
            _requests.WriteBulkString("FUNCTION"u8);
            _requests.WriteBulkString("LOAD"u8);
            _requests.WriteBulkString(library);
        }

        Flush();
    }

    private void Flush()
    {
        if (_requests.IsOverflowed)
        {
            throw new IOException("A key can't be written to the AOF because a command for its elements would exceed 2 GB");
        }

        _target.Write(_requests.Written.Span);
        _requests.Clear();
    }

    private void Write(int database, Entry entry)
    {
        if (_selected != database)
        {
            _selected = database;
            _requests.WriteArrayHeader(2);
            _requests.WriteBulkString("SELECT"u8);
            _requests.WriteBulkInteger(database);
        }

        TypeTable.Get(entry).WriteCommands(this, entry, _state.Objects);
        if (entry.ExpiresAt != 0)
        {
            Begin(3);
            Write("PEXPIREAT"u8);
            Write(entry.Key);
            Write(entry.ExpiresAt);
        }
    }
}
