using System.Buffers.Binary;
using System.Runtime.InteropServices;
using RaftNode.Commands;
using RaftNode.Raft.Core.Log;
using RedisLib.Resp;

namespace RaftNode.Raft.Host.Entries;

/// <summary>
/// Decodes the requests in log entries written by <see cref="EntryWriter"/>. Chunks are buffered for the later entries that refer to them.
/// </summary>
internal sealed class EntryReader
{
    private readonly RespLogReader _reader = new();
    private readonly ChunkBuffer _chunks = new();

    /// <summary>The part of the payload that follows the current run of requests.</summary>
    private ArraySegment<byte> _rest = ArraySegment<byte>.Empty;

    /// <summary>The unread bytes of the current run of requests.</summary>
    private ArraySegment<byte> _run = ArraySegment<byte>.Empty;

    /// <summary>Gets the leader's time when it created the entry, in Unix milliseconds.</summary>
    public long Time { get; private set; }

    /// <summary>Gets the database number of the request most recently returned by <see cref="TryRead"/>.</summary>
    public int Database { get; private set; }

    /// <summary>Returns the timestamp of an entry, or 0 for internal Raft entries, which have no timestamp.</summary>
    public static long GetTime(LogEntry entry) =>
        entry.Kind == EntryKind.Data ? BinaryPrimitives.ReadInt64LittleEndian(entry.Payload.Span[1..]) : 0;

    /// <summary>Determines whether the first request in a payload refers to data that was sent earlier in chunks.</summary>
    public static bool ReferencesChunks(ReadOnlySpan<byte> payload)
    {
        var start = EntryTraces.HasTraces(payload) ? EntryTraces.GetEnd(payload)!.Value : EntryWriter.HeaderBytes;
        return payload.Length >= start + EntryWriter.ReferenceRunHeaderBytes
            && payload[0] != EntryChunk.Version
            && BinaryPrimitives.ReadInt32LittleEndian(payload[(start + sizeof(int))..]) == EntryWriter.ReferenceRun;
    }

    /// <summary>Starts reading a payload.</summary>
    /// <exception cref="EntryException">The payload is truncated or has an unknown version.</exception>
    public void Begin(ReadOnlyMemory<byte> payload)
    {
        if (payload.Length < EntryWriter.HeaderBytes)
        {
            throw new EntryException("A log entry has a truncated header");
        }

        Time = BinaryPrimitives.ReadInt64LittleEndian(payload.Span[1..]);
        _run = ArraySegment<byte>.Empty;
        var start = payload.Span[0] switch
        {
            EntryWriter.Version => EntryWriter.HeaderBytes,
            EntryTraces.Version =>
                EntryTraces.GetEnd(payload.Span) ?? throw new EntryException("A log entry has truncated trace data"),
            EntryChunk.Version => AppendChunk(payload),
            var version => throw new EntryException(
                $"A log entry has format version {version}, but this server supports versions up to {EntryChunk.Version}. "
                + "The entry was written by a newer version, so upgrade this server"),
        };

        var array = MemoryMarshal.TryGetArray(payload, out var segment) ? segment : new ArraySegment<byte>(payload.ToArray());
        _rest = array[start..];
    }

    /// <summary>Reads the next request. The request is valid until the next call.</summary>
    /// <returns>True if a request was read, or false at the end of the payload.</returns>
    /// <exception cref="EntryException">The payload is malformed.</exception>
    public bool TryRead(out RespRequest request)
    {
        if (_run.Count == 0 && !TryBeginRun())
        {
            request = default;
            return false;
        }

        try
        {
            var end = _run.Offset + _run.Count;
            if (!_reader.TryRead(_run.Array!, _run.Offset, end, out request, out var next))
            {
                throw new EntryException("A log entry contains an incomplete request");
            }

            _run = new ArraySegment<byte>(_run.Array!, next, end - next);
            return true;
        }
        catch (RespProtocolException exception)
        {
            throw new EntryException($"A log entry contains a malformed request: {exception.Problem}", exception);
        }
    }

    /// <summary>Discards the buffered chunks.</summary>
    public void Clear() => _chunks.Clear();

    private int AppendChunk(ReadOnlyMemory<byte> payload)
    {
        if (!EntryChunk.IsChunk(payload.Span))
        {
            throw new EntryException("A log entry has a truncated chunk header");
        }

        _chunks.Append(payload.Span);
        return payload.Length;
    }

    private bool TryBeginRun()
    {
        _chunks.RestoreOverwritten();
        if (_rest.Count == 0)
        {
            return false;
        }

        Database = ReadInt32();
        var length = ReadInt32();
        _run = length == EntryWriter.ReferenceRun ? ResolveReference() : Take(length);
        return true;
    }

    private ArraySegment<byte> ResolveReference()
    {
        var part = new SentRange(ReadInt32(), ReadInt32());
        var (before, after) = (ReadInt32(), ReadInt32());
        var words = before >= 0 && after >= 0 ? Take(before + after) : Take(-1);
        return _chunks.Join(words.AsSpan(0, before), part, words.AsSpan(before));
    }

    private int ReadInt32()
    {
        if (_rest.Count < sizeof(int))
        {
            throw new EntryException("A log entry has a truncated request header");
        }

        var number = BinaryPrimitives.ReadInt32LittleEndian(_rest);
        _rest = _rest[sizeof(int)..];
        return number;
    }

    private ArraySegment<byte> Take(int length)
    {
        if (length <= 0 || length > _rest.Count)
        {
            throw new EntryException($"A log entry has an invalid request length of {length} bytes, with {_rest.Count} bytes remaining");
        }

        var taken = _rest[..length];
        _rest = _rest[length..];
        return taken;
    }
}
