using RaftNode.Raft.Wal.Disks;
using RaftNode.Raft.Wal.Writing;

namespace RaftNode.Raft.Wal;

/// <summary>
/// Writes the WAL on a dedicated thread. Writes that are queued during an fsync are combined into a single write and fsync (group commit).
/// </summary>
/// <remarks>
/// Any thread can queue writes. After a disk failure, the writer stops. A failed fsync isn't retried, because the retry could falsely
/// report success.
/// </remarks>
internal sealed class ConsensusLogWriter : IDisposable
{
    private readonly DurableLog _log;
    private readonly Action<WriteCompletion> _durable;
    private readonly Action<DiskException> _failed;
    private readonly Thread _thread;
    private readonly AutoResetEvent _posted = new(initialState: false);
    private readonly Lock _lock = new();
    private List<LogWrite> _waiting = [];
    private List<LogWrite> _taken = [];
    private long _pendingBytes;
    private long? _compaction;
    private bool _isClosing;

    /// <summary>Indicates whether a thread is currently using the log.</summary>
    private bool _isBusy;
    private volatile DiskException? _error;

    internal ConsensusLogWriter(DurableLog log, Action<WriteCompletion> durable, Action<DiskException> failed)
    {
        _log = log;
        _durable = durable;
        _failed = failed;
        _thread = new Thread(Run) { IsBackground = true, Name = "consensus log" };
        _thread.UnsafeStart();
    }

    /// <summary>
    /// Gets the disk error that stopped the writer, or null if there is none. Nothing more is written or acknowledged after an error.
    /// </summary>
    public DiskException? Error => _error;

    /// <summary>Gets the number of queued bytes that haven't been persisted yet.</summary>
    public long PendingBytes => Interlocked.Read(ref _pendingBytes);

    public LogStatistics Statistics => _log.Statistics();

    /// <summary>Queues a write. The write is ignored after a disk failure or after disposal.</summary>
    public void Post(LogWrite write)
    {
        lock (_lock)
        {
            if (_error is not null || _isClosing)
            {
                return;
            }

            _waiting.Add(write);
            Interlocked.Add(ref _pendingBytes, write.Size);
            _posted.Set();
        }
    }

    /// <summary>
    /// Persists the writes on the calling thread if the writer thread is idle. This avoids two context switches, which can take as long as
    /// a write to a fast disk.
    /// </summary>
    /// <returns>
    /// True if the writes are durable, or false if the writer is busy, closing or has failed. A disk failure also sets <see cref="Error"/>.
    /// </returns>
    public bool TryWrite(IReadOnlyList<LogWrite> writes) => TryUse(() => _log.Write(writes));

    /// <summary>
    /// Writes the sync marker for the last write on the calling thread if the writer thread is idle. Otherwise, the caller can retry later.
    /// </summary>
    /// <returns>True if the last write has a sync marker.</returns>
    public bool TryMark() => TryUse(_log.Mark);

    /// <summary>Queues the removal of the entries up to the specified index, which must be covered by a persisted snapshot.</summary>
    /// <remarks>
    /// Entries that share a segment with later entries are kept. Deleting files is slow, so it happens on the writer thread after the
    /// pending writes.
    /// </remarks>
    public void PostCompact(long index)
    {
        lock (_lock)
        {
            if (!_isClosing)
            {
                _compaction = Math.Max(_compaction ?? 0, index);
                _posted.Set();
            }
        }
    }

    /// <summary>Completes the queued writes and closes all files.</summary>
    public void Dispose()
    {
        lock (_lock)
        {
            if (_isClosing)
            {
                return;
            }

            _isClosing = true;
        }

        _posted.Set();
        _thread.Join();
        _posted.Dispose();
    }

    private bool TryUse(Action use)
    {
        lock (_lock)
        {
            if (_isBusy || _isClosing || _error is not null || _waiting.Count > 0 || _compaction is not null)
            {
                return false;
            }

            _isBusy = true;
        }

        try
        {
            use();
        }
        catch (DiskException exception)
        {
            _error = exception;
            _failed(exception);
        }

        lock (_lock)
        {
            _isBusy = false;
        }

        return _error is null;
    }

    private void Run()
    {
        try
        {
            while (TryTake(out var compaction))
            {
                Write(compaction);
                lock (_lock)
                {
                    _isBusy = false;
                }
            }

            // Don't write a sync marker after a disk failure, because the last write may not be durable.
            if (_error is null)
            {
                _log.Mark();
            }
        }
        catch (DiskException exception)
        {
            _error = exception;
            _failed(exception);
        }
        finally
        {
            _log.Dispose();
        }
    }

    private void Write(long? compaction)
    {
        if (_taken.Count > 0)
        {
            _log.Write(_taken);
            _durable(new WriteCompletion(_taken[^1].Number, _log.Index.Last));
            Interlocked.Add(ref _pendingBytes, -_taken.Sum(write => write.Size));
            _taken.Clear();
            _log.Mark();
        }

        if (compaction is { } index)
        {
            _log.Compact(index);
        }
    }

    /// <summary>Waits for queued writes or a compaction request.</summary>
    /// <returns>False if the writer is closing and there is no more work.</returns>
    private bool TryTake(out long? compaction)
    {
        while (true)
        {
            lock (_lock)
            {
                (_waiting, _taken) = (_taken, _waiting);
                (compaction, _compaction) = (_compaction, null);
                _isBusy = _taken.Count > 0 || compaction is not null;
                if (_isBusy || _isClosing)
                {
                    return _isBusy;
                }
            }

            _posted.WaitOne();
        }
    }
}
