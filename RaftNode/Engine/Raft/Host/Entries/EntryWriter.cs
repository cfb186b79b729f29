using System.Buffers.Binary;
using System.Diagnostics;
using RaftNode.Commands;

namespace RaftNode.Raft.Host.Entries;

/// <summary>Packs the changes made during one event loop iteration into as few log entries as possible.</summary>
/// <remarks>
/// A payload is <c>version (1), time (8)</c> followed by runs of requests. Each run targets one database and is <c>database (4), length
/// (4), RESP requests</c>. Numbers are little-endian. The changes of one command or transaction are never split across entries. An entry
/// can also contain trace contexts (see <see cref="EntryTraces"/>). If a large string was sent earlier in chunks (see
/// <see cref="EntryChunk"/>), the run is a single request that refers to the string: <c>database (4), -1 (4), range start (4), range length
/// (4), prefix length (4), suffix length (4), prefix, suffix</c>.
/// </remarks>
internal sealed class EntryWriter
{
    /// <summary>The format version, stored in the first byte of a payload. Servers reject versions that they don't recognize.</summary>
    public const byte Version = 1;

    /// <summary>The size of the payload header, which contains the version and the timestamp.</summary>
    public const int HeaderBytes = 1 + sizeof(long);

    /// <summary>The size of a run header, which contains the database number and the length of the run.</summary>
    public const int RunHeaderBytes = 2 * sizeof(int);

    /// <summary>The value stored in the length field of a run whose request refers to data sent earlier in chunks.</summary>
    public const int ReferenceRun = -1;

    public const int ReferenceRunHeaderBytes = 6 * sizeof(int);

    /// <summary>
    /// The payload size at which a new entry is started, in bytes. This keeps typical payloads below 85 KB, the threshold of the large
    /// object heap.
    /// </summary>
    private const int TargetBytes = 48 * 1024;

    private const int InitialCapacity = 512;

    private readonly List<ReadOnlyMemory<byte>> _payloads = [];
    private readonly List<ActivityContext> _traces = [];
    private byte[] _buffer = new byte[InitialCapacity];
    private int _count = HeaderBytes;
    private int _run = -1;
    private int _database = -1;

    /// <summary>Gets a value indicating whether the writer has no buffered changes or payloads.</summary>
    public bool IsEmpty => _count == HeaderBytes && _payloads.Count == 0;

    /// <summary>Gets the number of bytes added since the last call to <see cref="Clear"/>.</summary>
    public long Bytes { get; private set; }

    /// <summary>Returns the payload of a no-op entry.</summary>
    public static ReadOnlyMemory<byte> CreateNoOp(long time)
    {
        var writer = new EntryWriter();
        writer.Finish(time);
        return writer._payloads[0];
    }

    /// <summary>Adds a set of changes that must stay together in one entry. The time is in Unix milliseconds.</summary>
    public void Add(Effects effects, long time)
    {
        if (_count >= TargetBytes)
        {
            Finish(time);
        }

        for (var i = 0; i < effects.Count; i++)
        {
            if (effects.GetReference(i) is ({ Length: > 0 } part, var at))
            {
                Add(effects.GetDatabase(i), effects[i], part, at);
            }
            else
            {
                Add(effects.GetDatabase(i), effects[i]);
            }
        }

        if (effects.Trace is { } trace)
        {
            effects.Trace = null;
            _traces.Add(trace);
        }
    }

    /// <summary>
    /// Completes the current entry and returns all payloads in order. The caller owns the payloads, but the list is reused.
    /// </summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> Seal(long time)
    {
        if (_count > HeaderBytes)
        {
            Finish(time);
        }

        return _payloads;
    }

    public void Clear()
    {
        _payloads.Clear();
        Bytes = 0;
    }

    private void Add(int database, ReadOnlySpan<byte> request)
    {
        if (_run < 0 || database != _database)
        {
            Reserve(RunHeaderBytes);
            _run = _count;
            _database = database;
            BinaryPrimitives.WriteInt32LittleEndian(_buffer.AsSpan(_run), database);
            _count += RunHeaderBytes;
        }

        Reserve(request.Length);
        request.CopyTo(_buffer.AsSpan(_count));
        Bytes += request.Length;
        _count += request.Length;
        BinaryPrimitives.WriteInt32LittleEndian(_buffer.AsSpan(_run + sizeof(int)), _count - _run - RunHeaderBytes);
    }

    private void Add(int database, ReadOnlySpan<byte> request, SentRange part, int at)
    {
        Reserve(ReferenceRunHeaderBytes + request.Length);
        var run = _buffer.AsSpan(_count);
        ReadOnlySpan<int> header = [database, ReferenceRun, part.Start, part.Length, at, request.Length - at];
        foreach (var number in header)
        {
            BinaryPrimitives.WriteInt32LittleEndian(run, number);
            run = run[sizeof(int)..];
        }

        request.CopyTo(run);
        Bytes += request.Length;
        _count += ReferenceRunHeaderBytes + request.Length;
        _run = -1;
    }

    private void Finish(long time)
    {
        _buffer[0] = Version;
        BinaryPrimitives.WriteInt64LittleEndian(_buffer.AsSpan(1), time);
        var payload = _buffer.AsMemory(0, _count);
        var isLong = _buffer.Length > 2 * TargetBytes;
        _payloads.Add(_traces.Count > 0 ? EntryTraces.Insert(payload.Span, _traces) : isLong ? payload : payload.ToArray());
        _traces.Clear();
        _count = HeaderBytes;
        _run = -1;
        if (isLong)
        {
            // The payload may still refer to the large buffer, so allocate a new one.
            _buffer = new byte[InitialCapacity];
        }
    }

    private void Reserve(int count)
    {
        if (_buffer.Length - _count < count)
        {
            Array.Resize(ref _buffer, (int)Math.Min(Array.MaxLength, Math.Max(2L * _buffer.Length, (long)_count + count)));
        }
    }
}
