using System.Buffers.Binary;
using System.Diagnostics;
using RaftNode.Commands;

namespace RaftNode.Raft.Host.Entries;

/// <summary>Packs the changes of a round into as few log entries as possible.</summary>
/// <remarks>
/// A payload is <c>version (1), time (8), then runs of requests for one database: database (4), length (4), requests in RESP</c>, numbers
/// little-endian. The changes of a command or transaction are in one entry. One that belongs to traces has them as well
/// (<see cref="EntryTraces"/>). Where a long string was sent ahead (<see cref="EntryChunk"/>), a run is a single request that names it:
/// <c>database (4), -1 (4), where its part begins (4) and how long it is (4), how many bytes come before it (4) and behind it (4), these
/// bytes</c>.
/// </remarks>
internal sealed class EntryWriter
{
    /// <summary>The first byte of a payload. A server refuses a version that it does not know.</summary>
    public const byte Version = 1;

    /// <summary>Version and time.</summary>
    public const int HeaderBytes = 1 + sizeof(long);

    /// <summary>Database and length of a run.</summary>
    public const int RunHeaderBytes = 2 * sizeof(int);

    /// <summary>The marker in place of the length of a run whose request names strings that were sent ahead.</summary>
    public const int NamedRun = -1;

    public const int NamedRunHeaderBytes = 6 * sizeof(int);

    /// <summary>An entry of this size is closed: arrays beyond 85 KB are costly to the garbage collector.</summary>
    private const int FullBytes = 48 * 1024;

    private const int FirstBytes = 512;

    private readonly List<ReadOnlyMemory<byte>> _payloads = [];
    private readonly List<ActivityContext> _traces = [];
    private byte[] _buffer = new byte[FirstBytes];
    private int _count = HeaderBytes;
    private int _run = -1;
    private int _database = -1;

    /// <summary>Whether nothing was added since the last <see cref="Seal"/>.</summary>
    public bool IsEmpty => _count == HeaderBytes && _payloads.Count == 0;

    /// <summary>The number of bytes that were added since the last <see cref="Clear"/>.</summary>
    public long Bytes { get; private set; }

    /// <summary>Returns the payload of an entry that changes nothing.</summary>
    public static ReadOnlyMemory<byte> Empty(long time)
    {
        var writer = new EntryWriter();
        writer.Finish(time);
        return writer._payloads[0];
    }

    /// <summary>Adds changes that must stay in one entry. Times are milliseconds of Unix time.</summary>
    public void Add(Effects effects, long time)
    {
        if (_count >= FullBytes)
        {
            Finish(time);
        }

        for (var i = 0; i < effects.Count; i++)
        {
            if (effects.NamedOf(i) is ({ Length: > 0 } part, var at))
            {
                Add(effects.DatabaseOf(i), effects[i], part, at);
            }
            else
            {
                Add(effects.DatabaseOf(i), effects[i]);
            }
        }

        if (effects.Trace is { } trace)
        {
            effects.Trace = null;
            _traces.Add(trace);
        }
    }

    /// <summary>Returns the payloads in order. The caller owns them, but the list is reused.</summary>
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

    private void Add(int database, ReadOnlySpan<byte> request, SentPart part, int at)
    {
        Reserve(NamedRunHeaderBytes + request.Length);
        var run = _buffer.AsSpan(_count);
        ReadOnlySpan<int> header = [database, NamedRun, part.Start, part.Length, at, request.Length - at];
        foreach (var number in header)
        {
            BinaryPrimitives.WriteInt32LittleEndian(run, number);
            run = run[sizeof(int)..];
        }

        request.CopyTo(run);
        Bytes += request.Length;
        _count += NamedRunHeaderBytes + request.Length;
        _run = -1;
    }

    private void Finish(long time)
    {
        _buffer[0] = Version;
        BinaryPrimitives.WriteInt64LittleEndian(_buffer.AsSpan(1), time);
        var payload = _buffer.AsMemory(0, _count);
        var isLong = _buffer.Length > 2 * FullBytes;
        _payloads.Add(_traces.Count > 0 ? EntryTraces.Insert(payload.Span, _traces) : isLong ? payload : payload.ToArray());
        _traces.Clear();
        _count = HeaderBytes;
        _run = -1;
        if (isLong)
        {
            // The entry has it now.
            _buffer = new byte[FirstBytes];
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
