using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using RaftNode.Persistence.Rdb;

namespace RaftNode.Persistence.Snapshots;

/// <summary>Compresses and writes snapshot chunks on a dedicated thread, so that the event loop doesn't block on disk I/O.</summary>
[SuppressMessage(
    "Design",
    "CA1001",
    Justification = "The queue and token source hold no handles or timers, and Cancel can be called after the thread exits.")]
internal sealed class SnapshotWriter
{
    /// <summary>The number of queued bytes at which the producer pauses. This limits memory use when the disk can't keep up.</summary>
    public const long MaxPendingBytes = 4 * 1024 * 1024;

    /// <summary>The number of queued bytes below which the producer is woken to resume.</summary>
    private const long ResumeThresholdBytes = MaxPendingBytes / 2;

    /// <summary>
    /// The maximum number of buffers to pool for reuse, which matches the number of chunks that are normally queued at once.
    /// </summary>
    private const int MaxSpareBuffers = 64;

    /// <summary>The maximum capacity of a pooled buffer. Buffers that grew larger to hold a large value are discarded.</summary>
    private const int MaxSpareBytes = 256 * 1024;

    private readonly BlockingCollection<RdbBuffer> _chunks = new(new ConcurrentQueue<RdbBuffer>());
    private readonly ConcurrentQueue<RdbBuffer> _spare = new();
    private readonly Func<ISnapshotTarget> _open;
    private readonly RdbSettings _settings;
    private readonly Action _wake;
    private readonly Action _join;
    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _cancellation = new();
    private long _pendingBytes;
    private volatile bool _isDone;

    /// <summary>Starts the writer thread.</summary>
    /// <param name="open">A callback that opens the snapshot target. It runs on the writer thread.</param>
    /// <param name="settings">The settings that control whether a checksum is written.</param>
    /// <param name="wake">A callback invoked on the writer thread when the queue has room again and when the thread finishes.</param>
    /// <param name="startThread">A callback that starts the writer thread, or <see langword="null"/> to use a regular thread.</param>
    public SnapshotWriter(Func<ISnapshotTarget> open, RdbSettings settings, Action wake, StartThread? startThread = null)
    {
        _open = open;
        _settings = settings;
        _wake = wake;
        _join = (startThread ?? StartDefaultThread)(Run);
    }

    /// <summary>Gets a value indicating whether the write queue is full and the producer should pause.</summary>
    public bool IsBehind => PendingBytes >= MaxPendingBytes;

    /// <summary>Gets the total size, in bytes, of the chunks that haven't been written yet.</summary>
    public long PendingBytes => Interlocked.Read(ref _pendingBytes);

    /// <summary>Gets a value indicating whether the writer has finished, either by committing the snapshot or by discarding it.</summary>
    public bool IsDone => _isDone;

    /// <summary>Gets the error that caused the snapshot to fail, if any. The value is valid once the writer has finished.</summary>
    public IOException? Error { get; private set; }

    /// <summary>Returns an empty buffer, reusing a pooled buffer if one is available.</summary>
    public RdbBuffer Rent() => _spare.TryDequeue(out var spare) ? spare : new RdbBuffer();

    /// <summary>Queues a chunk for writing. The caller must not use the buffer afterward.</summary>
    public void Write(RdbBuffer chunk)
    {
        Interlocked.Add(ref _pendingBytes, chunk.Count);
        _chunks.Add(chunk);
    }

    /// <summary>Signals that all chunks have been queued.</summary>
    public void Complete() => _chunks.CompleteAdding();

    /// <summary>Cancels the snapshot, even if it is waiting for approval. A snapshot that hasn't been committed yet is discarded.</summary>
    public void Cancel()
    {
        lock (_gate)
        {
            _cancellation.Cancel();
        }
    }

    /// <summary>Blocks until the writer thread exits.</summary>
    public void Join() => _join();

    private static Action StartDefaultThread(Action run)
    {
        var thread = new Thread(() => run()) { IsBackground = true, Name = "snapshot" };
        thread.UnsafeStart();
        return thread.Join;
    }

    private void Run()
    {
        try
        {
            using var target = _open();
            WriteTo(target, _cancellation.Token);
        }
        catch (IOException exception)
        {
            Error = exception;
        }
        catch (OperationCanceledException) when (_cancellation.IsCancellationRequested)
        {
            // The snapshot was canceled. Disposing the target has discarded the partial data.
        }

        _isDone = true;
        _wake();
    }

    private void WriteTo(ISnapshotTarget target, CancellationToken cancellation)
    {
        var output = new RdbOutput(target.Stream, _settings.HasChecksum);
        foreach (var chunk in _chunks.GetConsumingEnumerable(cancellation))
        {
            output.Write(chunk);
            Release(chunk);
        }

        output.WriteChecksum();
        target.Complete();
        target.WaitForApproval(cancellation);
        lock (_gate)
        {
            cancellation.ThrowIfCancellationRequested();
            target.Commit();
        }
    }

    private void Release(RdbBuffer chunk)
    {
        var after = Interlocked.Add(ref _pendingBytes, -chunk.Count);
        if (after < ResumeThresholdBytes && after + chunk.Count >= ResumeThresholdBytes)
        {
            _wake();
        }

        chunk.Clear();
        if (chunk.Capacity <= MaxSpareBytes && _spare.Count < MaxSpareBuffers)
        {
            _spare.Enqueue(chunk);
        }
    }
}
