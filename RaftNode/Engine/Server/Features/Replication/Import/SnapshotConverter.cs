using RaftNode.Persistence.Rdb;
using RaftNode.Persistence.Rdb.Types;
using RaftNode.Server.Configuration;
using RaftNode.Store.Keys;
using RaftNode.Store.Streams;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Replication.Import;

/// <summary>
/// Converts an RDB file into length-prefixed batches of small commands. Only one key is held in memory at a time, and the conversion can
/// run on any thread.
/// </summary>
internal sealed class SnapshotConverter(BinaryWriter target, ServerConfiguration settings, CancellationToken cancellation)
    : IStoreObserver, ICommandWriter
{
    /// <summary>The target size of a batch, in bytes. A batch of this size executes in well under a millisecond.</summary>
    private const int BatchBytes = 16 * 1024;

    /// <summary>
    /// The size, in bytes, above which a string or stream is split into several commands. Smaller chunks would cause too many reallocations
    /// as a string grows.
    /// </summary>
    private const int ChunkBytes = 256 * 1024;

    private readonly RespWriter _batch = new(RespVersion.Resp2);
    private int _selected = -1;

    public int MaxElementsPerCommand { get; private set; }

    /// <summary>Writes commands that re-create all keys, functions and scripts in the RDB file.</summary>
    /// <returns>The file's auxiliary fields.</returns>
    /// <exception cref="RdbException">The file is corrupt or contains data that this server doesn't support.</exception>
    public IReadOnlyDictionary<string, string> Convert(Stream snapshot)
    {
        var state = new StoreState(this);
        Keyspace[] databases = [.. Enumerable.Range(0, settings.Server.Databases).Select(number => new Keyspace(state, number))];
        var loader = new RdbLoader(snapshot, databases, state, settings.Store, settings.Rdb)
        {
            KeepsExpired = true,
            Consumer = (database, entry) => WriteKey(database, entry, state.Objects),
        };
        try
        {
            loader.LoadAll();
        }
        finally
        {
            Array.ForEach(databases, database => database.Free());
        }

        state.Libraries.All.ToList().ForEach(library => Write("FUNCTION"u8, "LOAD"u8, library));
        state.Scripts.All.ToList().ForEach(script => Write("SCRIPT"u8, "LOAD"u8, script));
        EndBatch();
        return loader.Auxiliary;
    }

    public void Begin(int count)
    {
        if (_batch.WrittenCount >= BatchBytes || _batch.IsOverflowed)
        {
            EndBatch();
        }

        _batch.WriteArrayHeader(count);
    }

    public void Write(ReadOnlySpan<byte> text) => _batch.WriteBulkString(text);

    public void Write(long number) => _batch.WriteBulkInteger(number);

    public void Discarded(IStoredObject value) => value.Free();

    public void Expired(Keyspace keyspace, ReadOnlySpan<byte> key)
    {
        // Keys never expire here, because the clock of these temporary databases stays at 0.
    }

    /// <summary>
    /// Returns whether a consumer group has a pending entry that was deleted or has no consumer. Only RESTORE can re-create that state.
    /// </summary>
    private static bool HasOrphans(StreamValue stream)
    {
        foreach (var group in stream.Groups.All)
        {
            for (var cursor = group.Pending.From(StreamId.Zero); !cursor.IsEnd; cursor.MoveNext())
            {
                var pending = new PendingEntry(cursor.Block);
                if (!stream.Contains(pending.Id) || group.GetOwner(pending) is null)
                {
                    return true;
                }
            }
        }

        return false;
    }

    private void WriteKey(int database, Entry entry, ObjectStore objects)
    {
        if (_selected != database)
        {
            _selected = database;
            Begin(2);
            Write("SELECT"u8);
            Write(database);
        }

        WriteValue(entry, objects);
        if (entry.ExpiresAt != 0)
        {
            Begin(3);
            Write("PEXPIREAT"u8);
            Write(entry.Key);
            Write(entry.ExpiresAt);
        }
    }

    private void WriteValue(Entry entry, ObjectStore objects)
    {
        var value = entry.IsObject ? objects[entry.ObjectNumber] : null;
        var bytes = value?.GetMemoryUsage(IStoredObject.QuickSampleCount) ?? entry.ValueLength;
        if (entry.Type == DataType.String && bytes > ChunkBytes)
        {
            for (var start = 0; start < bytes; start += ChunkBytes)
            {
                Write("APPEND"u8, entry.Key, entry.Bytes.Slice(start, (int)Math.Min(ChunkBytes, bytes - start)));
            }
        }
        else if (value is StreamValue stream && (bytes <= ChunkBytes || HasOrphans(stream)))
        {
            Begin(4);
            Write("RESTORE"u8);
            Write(entry.Key);
            Write(0);
            Write(DumpPayload.Create(entry, objects, settings.Rdb));
        }
        else
        {
            MaxElementsPerCommand = bytes > (long?)value?.AllocationCount * BatchBytes ? 1 : ICommandWriter.DefaultMaxElements;
            TypeTable.Get(entry).WriteCommands(this, entry, objects);
        }
    }

    private void Write(ReadOnlySpan<byte> command, ReadOnlySpan<byte> first, ReadOnlySpan<byte> second)
    {
        Begin(3);
        Write(command);
        Write(first);
        Write(second);
    }

    private void EndBatch()
    {
        cancellation.ThrowIfCancellationRequested();
        if (_batch.IsOverflowed)
        {
            throw new RdbException("A batch of elements of one key exceeds the 2 GB limit of a Raft log entry", offset: 0);
        }

        target.Write(_batch.WrittenCount);
        target.Write(_batch.Written.Span);
        _batch.Clear();
    }
}
