using System.Buffers;
using System.Collections.Concurrent;

namespace RaftNode.Telemetry.Logging.Writers;

/// <summary>
/// Queues log lines for a background writer thread, so that a full disk or a blocked pipe never blocks the caller. Lines that don't fit in
/// the queue are dropped, and the number of dropped lines is logged later.
/// </summary>
internal sealed class LogWriter : IDisposable
{
    /// <summary>
    /// The maximum number of queued lines. A line is usually a few hundred bytes and at most a few thousand, so a full queue uses little
    /// memory.
    /// </summary>
    private const int MaxQueuedLines = 4096;

    /// <summary>
    /// The target size of a batch, in bytes. Lines are batched because writing them one at a time can't keep up with heavy logging.
    /// </summary>
    private const int BatchBytes = 64 * 1024;

    /// <summary>
    /// The maximum time to wait for queued lines to be written on shutdown, so that a blocked target doesn't prevent the process from
    /// exiting.
    /// </summary>
    private static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(2);

    private readonly BlockingCollection<byte[]> _lines = new(MaxQueuedLines);
    private readonly ArrayBufferWriter<byte> _batch = new(BatchBytes);
    private readonly Func<long, byte[]> _formatDropped;
    private Thread? _thread;
    private int _linesInBatch;
    private long _lost;
    private long _lostReported;

    /// <summary>Initializes a writer that queues lines until <see cref="Start"/> is called.</summary>
    /// <param name="formatDropped">A function that formats the line that reports the number of dropped lines.</param>
    public LogWriter(Func<long, byte[]> formatDropped) => _formatDropped = formatDropped;

    /// <summary>Gets the number of lines dropped since startup.</summary>
    public long LostLines => Interlocked.Read(ref _lost);

    /// <summary>Queues a line. This method is thread-safe and never blocks.</summary>
    public void Add(byte[] line)
    {
        if (_lines.IsAddingCompleted || !_lines.TryAdd(line))
        {
            Interlocked.Increment(ref _lost);
        }
    }

    /// <summary>Starts the writer thread, which first writes any lines that are already queued.</summary>
    public void Start(ILogTarget target)
    {
        _thread = new Thread(() => Run(target)) { IsBackground = true, Name = "log" };
        _thread.UnsafeStart();
    }

    /// <summary>Flushes the queued lines, waiting for a limited time.</summary>
    public void Dispose()
    {
        _lines.CompleteAdding();
        if (_thread?.Join(ShutdownTimeout) != false)
        {
            _lines.Dispose();
        }
    }

    private void Run(ILogTarget target)
    {
        foreach (var line in _lines.GetConsumingEnumerable())
        {
            AddToBatch(line);
            while (_batch.WrittenCount < BatchBytes && _lines.TryTake(out var next))
            {
                AddToBatch(next);
            }

            Write(target);
        }
    }

    private void AddToBatch(byte[] line)
    {
        _batch.Write(line);
        _linesInBatch++;
    }

    /// <summary>
    /// Writes the current batch to the target. If the write fails, the lines are counted as dropped, and the next batch is still attempted.
    /// </summary>
    private void Write(ILogTarget target)
    {
        var lost = LostLines;
        if (lost > _lostReported)
        {
            _batch.Write(_formatDropped(lost - _lostReported));
        }

        try
        {
            target.Write(_batch.WrittenSpan);
            _lostReported = lost;
        }
        catch (IOException)
        {
            Interlocked.Add(ref _lost, _linesInBatch);
        }

        _batch.ResetWrittenCount();
        _linesInBatch = 0;
    }
}
