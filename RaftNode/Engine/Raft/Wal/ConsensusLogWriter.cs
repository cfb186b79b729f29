using RaftNode.Raft.Wal.Disks;
using RaftNode.Raft.Wal.Writing;

namespace RaftNode.Raft.Wal;

/// <summary>
/// The thread that writes the log. Writes posted during a sync become one write and one sync, so a slow disk makes batches longer and not
/// the queue.
/// </summary>
/// <remarks>Any thread may post. A failed disk is not used again, and the sync is not retried: it would falsely report success.</remarks>
internal sealed class ConsensusLogWriter : IDisposable
{
    private readonly DurableLog _log;
    private readonly Action<LogDurable> _durable;
    private readonly Action<DiskException> _failed;
    private readonly Thread _thread;
    private readonly AutoResetEvent _posted = new(initialState: false);
    private readonly Lock _lock = new();
    private List<LogWrite> _waiting = [];
    private List<LogWrite> _taken = [];
    private long _pendingBytes;
    private long? _compaction;
    private bool _isClosing;

    /// <summary>Whether some thread uses the log.</summary>
    private bool _isBusy;
    private volatile DiskException? _problem;

    internal ConsensusLogWriter(DurableLog log, Action<LogDurable> durable, Action<DiskException> failed)
    {
        _log = log;
        _durable = durable;
        _failed = failed;
        _thread = new Thread(Run) { IsBackground = true, Name = "consensus log" };
        _thread.UnsafeStart();
    }

    /// <summary>The failure of the disk, or null. After a failure nothing is written or reported.</summary>
    public DiskException? Problem => _problem;

    /// <summary>The number of bytes that were posted and are not on the disk.</summary>
    public long PendingBytes => Interlocked.Read(ref _pendingBytes);

    public LogStatistics Statistics => _log.Statistics();

    /// <summary>Queues a write. It is ignored after a disk failure or after disposal.</summary>
    public void Post(LogWrite write)
    {
        lock (_lock)
        {
            if (_problem is not null || _isClosing)
            {
                return;
            }

            _waiting.Add(write);
            Interlocked.Add(ref _pendingBytes, write.Size);
            _posted.Set();
        }
    }

    /// <summary>
    /// Writes on the caller's thread if the writer thread is idle. A handover costs two thread switches, as long as a fast disk takes.
    /// </summary>
    /// <returns>Whether all is on the disk; else nothing has happened, or the disk has failed, which <see cref="Problem"/> says.</returns>
    public bool TryWrite(IReadOnlyList<LogWrite> writes) => TryUse(() => _log.Write(writes));

    /// <summary>
    /// Marks the last write on the caller's thread if the writer thread is idle. Otherwise another write follows, or the caller can retry.
    /// </summary>
    /// <returns>Whether the last write is marked.</returns>
    public bool TryMark() => TryUse(_log.Mark);

    /// <summary>
    /// Drops entries up to an index that a snapshot on the disk covers. Entries that share a file with later ones stay. Removing files is
    /// slow, so it is done when the writer is idle, or soon after.
    /// </summary>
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

    /// <summary>Completes the posted writes, and closes all files.</summary>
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
            if (_isBusy || _isClosing || _problem is not null || _waiting.Count > 0 || _compaction is not null)
            {
                return false;
            }

            _isBusy = true;
        }

        try
        {
            use();
        }
        catch (DiskException problem)
        {
            _problem = problem;
            _failed(problem);
        }

        lock (_lock)
        {
            _isBusy = false;
        }

        return _problem is null;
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

            // After a failure a mark could be untrue.
            if (_problem is null)
            {
                _log.Mark();
            }
        }
        catch (DiskException problem)
        {
            _problem = problem;
            _failed(problem);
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
            _durable(new LogDurable(_taken[^1].Number, _log.Places.Last));
            Interlocked.Add(ref _pendingBytes, -_taken.Sum(write => write.Size));
            _taken.Clear();
            _log.Mark();
        }

        if (compaction is { } index)
        {
            _log.Compact(index);
        }
    }

    /// <summary>Waits for something to do.</summary>
    /// <returns>False when nothing is left and nothing more will come.</returns>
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
