using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using RaftNode.Persistence.Rdb;

namespace RaftNode.Persistence.Snapshots;

/// <summary>Compresses and writes the pieces of a snapshot on its own thread, so that the event loop never waits for the disk.</summary>
[SuppressMessage(
    "Design",
    "CA1001",
    Justification = "The queue and the token source hold no handle or timer, and a caller may cancel after the thread's end.")]
internal sealed class SnapshotWriter
{
    /// <summary>The backlog at which the producer pauses: the disk is slower than memory, and pending pieces take memory.</summary>
    public const long MaxPendingBytes = 4 * 1024 * 1024;

    /// <summary>The backlog at which the producer resumes.</summary>
    private const long FewPendingBytes = MaxPendingBytes / 2;

    /// <summary>Pieces kept to be used again, as many as are pending at most.</summary>
    private const int MaxSpareBuffers = 64;

    /// <summary>A piece that a large value has made longer than this is not kept.</summary>
    private const int MaxSpareBytes = 256 * 1024;

    private readonly BlockingCollection<RdbBuffer> _pieces = new(new ConcurrentQueue<RdbBuffer>());
    private readonly ConcurrentQueue<RdbBuffer> _spare = new();
    private readonly Func<ISnapshotTarget> _open;
    private readonly RdbSettings _settings;
    private readonly Action _wake;
    private readonly Action _join;
    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _cancellation = new();
    private long _pendingBytes;
    private volatile bool _isDone;

    /// <summary>Begins.</summary>
    /// <param name="open">Opens the target, on the writing thread.</param>
    /// <param name="settings">Whether there is to be a checksum.</param>
    /// <param name="wake">Is called on the writing thread when there is room again, and at the end.</param>
    /// <param name="startThread">Starts the writing thread; null for one of the system's.</param>
    public SnapshotWriter(Func<ISnapshotTarget> open, RdbSettings settings, Action wake, StartThread? startThread = null)
    {
        _open = open;
        _settings = settings;
        _wake = wake;
        _join = (startThread ?? StartOfSystem)(Run);
    }

    /// <summary>Whether so much waits to be written that no more should come.</summary>
    public bool IsBehind => PendingBytes >= MaxPendingBytes;

    /// <summary>The size of the chunks that haven't been written yet.</summary>
    public long PendingBytes => Interlocked.Read(ref _pendingBytes);

    /// <summary>Whether it has ended: all is in its place, or nothing is.</summary>
    public bool IsDone => _isDone;

    /// <summary>The reason of a failure. It is valid after the end.</summary>
    public IOException? Problem { get; private set; }

    /// <summary>A buffer that is empty.</summary>
    public RdbBuffer Rent() => _spare.TryDequeue(out var spare) ? spare : new RdbBuffer();

    /// <summary>Hands the next piece on, which is not to be used any more.</summary>
    public void Write(RdbBuffer piece)
    {
        Interlocked.Add(ref _pendingBytes, piece.Count);
        _pieces.Add(piece);
    }

    /// <summary>All was handed on.</summary>
    public void Complete() => _pieces.CompleteAdding();

    /// <summary>Cancels the snapshot, also while it waits for approval. A file that is not in its place yet will not get there.</summary>
    public void Cancel()
    {
        lock (_gate)
        {
            _cancellation.Cancel();
        }
    }

    /// <summary>Returns when the writing thread has ended.</summary>
    public void Join() => _join();

    private static Action StartOfSystem(Action run)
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
        catch (IOException problem)
        {
            Problem = problem;
        }
        catch (OperationCanceledException) when (_cancellation.IsCancellationRequested)
        {
            // The target is disposed of, and leaves nothing behind.
        }

        _isDone = true;
        _wake();
    }

    private void WriteTo(ISnapshotTarget target, CancellationToken cancellation)
    {
        var output = new RdbOutput(target.Stream, _settings.HasChecksum);
        foreach (var piece in _pieces.GetConsumingEnumerable(cancellation))
        {
            output.Write(piece);
            Release(piece);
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

    private void Release(RdbBuffer piece)
    {
        var after = Interlocked.Add(ref _pendingBytes, -piece.Count);
        if (after < FewPendingBytes && after + piece.Count >= FewPendingBytes)
        {
            _wake();
        }

        piece.Clear();
        if (piece.Capacity <= MaxSpareBytes && _spare.Count < MaxSpareBuffers)
        {
            _spare.Enqueue(piece);
        }
    }
}
