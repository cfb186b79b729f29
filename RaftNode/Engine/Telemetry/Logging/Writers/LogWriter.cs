using System.Buffers;
using System.Collections.Concurrent;

namespace RaftNode.Telemetry.Logging.Writers;

/// <summary>
/// Queues lines for a writer thread, so a full disk or an unread pipe never blocks the caller. Lines that do not fit are counted, and the
/// count is logged once there is room.
/// </summary>
internal sealed class LogWriter : IDisposable
{
    /// <summary>Lines that wait. A line has some hundred bytes and a few thousand at most, so they take little memory even then.</summary>
    private const int MaxWaitingLines = 4096;

    /// <summary>
    /// The least size of a write to the target, in bytes, once so much waits. A call for each line would be slower than they come.
    /// </summary>
    private const int BatchBytes = 64 * 1024;

    /// <summary>A target that does not take the last lines does not keep the process from ending.</summary>
    private static readonly TimeSpan EndPatience = TimeSpan.FromSeconds(2);

    private readonly BlockingCollection<byte[]> _lines = new(MaxWaitingLines);
    private readonly ArrayBufferWriter<byte> _batch = new(BatchBytes);
    private readonly Func<long, byte[]> _lineOfLost;
    private Thread? _thread;
    private int _waitingInBatch;
    private long _lost;
    private long _lostTold;

    /// <summary>Takes lines from now on, which wait for <see cref="Start"/>.</summary>
    /// <param name="lineOfLost">Makes the line that reports the number of lost lines.</param>
    public LogWriter(Func<long, byte[]> lineOfLost) => _lineOfLost = lineOfLost;

    /// <summary>The number of lines that were lost since the start.</summary>
    public long LostLines => Interlocked.Read(ref _lost);

    /// <summary>Takes a line; any thread may call it, and it never waits.</summary>
    public void Add(byte[] line)
    {
        if (_lines.IsAddingCompleted || !_lines.TryAdd(line))
        {
            Interlocked.Increment(ref _lost);
        }
    }

    /// <summary>Begins to write. The lines of before have waited for it.</summary>
    public void Start(ILogTarget target)
    {
        _thread = new Thread(() => Run(target)) { IsBackground = true, Name = "log" };
        _thread.UnsafeStart();
    }

    /// <summary>Writes the queued lines, as far as the target accepts them in time.</summary>
    public void Dispose()
    {
        _lines.CompleteAdding();
        if (_thread?.Join(EndPatience) != false)
        {
            _lines.Dispose();
        }
    }

    private void Run(ILogTarget target)
    {
        foreach (var line in _lines.GetConsumingEnumerable())
        {
            Take(line);
            while (_batch.WrittenCount < BatchBytes && _lines.TryTake(out var next))
            {
                Take(next);
            }

            Write(target);
        }
    }

    private void Take(byte[] line)
    {
        _batch.Write(line);
        _waitingInBatch++;
    }

    /// <summary>
    /// Writes the batch to the target. Lines that it does not take are lost, and counted: it may be back for the next lines.
    /// </summary>
    private void Write(ILogTarget target)
    {
        var lost = LostLines;
        if (lost > _lostTold)
        {
            _batch.Write(_lineOfLost(lost - _lostTold));
        }

        try
        {
            target.Write(_batch.WrittenSpan);
            _lostTold = lost;
        }
        catch (IOException)
        {
            Interlocked.Add(ref _lost, _waitingInBatch);
        }

        _batch.ResetWrittenCount();
        _waitingInBatch = 0;
    }
}
