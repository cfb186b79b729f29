using RaftNode.Raft.Host;
using RaftNode.Raft.Wal;
using RaftNode.Raft.Wal.Disks;

namespace Simulation.World;

/// <summary>A Raft log with simulated disk latency. The work of the real log's writer thread runs between event loop iterations.</summary>
internal sealed class SimulatedLog : IRaftLogWriter
{
    private readonly RecoveredLog _recovered;
    private readonly SimulatedMachine _machine;
    private List<LogWrite> _waiting = [];
    private List<LogWrite> _taken = [];
    private long? _compaction;
    private bool _isBusy;
    private bool _isClosed;

    public SimulatedLog(RecoveredLog recovered, SimulatedMachine machine)
    {
        _recovered = recovered;
        _machine = machine;
    }

    public long Durable { get; private set; }

    public DiskException? Error { get; private set; }

    public long PendingBytes => _waiting.Concat(_taken).Sum(write => write.Size);

    public LogStatistics Statistics => _recovered.Log.Statistics();

    public void Post(LogWrite write)
    {
        if (Error is null)
        {
            _waiting.Add(write);
        }
    }

    public void Flush(FlushMode mode)
    {
        if (_waiting.Count == 0 && !_isBusy && !_isClosed && Error is null)
        {
            Mark();
        }

        Begin();
        if (_isBusy && _machine.IsDiskFast())
        {
            Finish();
        }
    }

    public void PostCompact(long index)
    {
        _compaction = Math.Max(_compaction ?? 0, index);
        Begin();
    }

    /// <summary>Simulates a crash during a write. Part of the in-progress write may reach the disk.</summary>
    public void Tear()
    {
        if (_isBusy && !_isClosed && Error is null)
        {
            Finish();
        }
    }

    public void Dispose()
    {
        if (_isClosed)
        {
            return;
        }

        if (Error is null && _machine.IsAlive)
        {
            Finish();
            Begin();
            Finish();
            Mark();
        }

        _isClosed = true;
        if (_machine.IsAlive)
        {
            _recovered.Reader.Dispose();
            _recovered.Log.Dispose();
        }
    }

    private void Mark()
    {
        try
        {
            _recovered.Log.Mark();
        }
        catch (DiskException error)
        {
            Error = error;
        }
    }

    private void Begin()
    {
        if (_isBusy || _isClosed || Error is not null || (_waiting.Count == 0 && _compaction is null))
        {
            return;
        }

        _isBusy = true;
        (_waiting, _taken) = (_taken, _waiting);
        _machine.Schedule(_machine.DiskDelay(), () =>
        {
            if (!_isClosed && _isBusy)
            {
                Finish();
                Begin();
                _machine.Wake();
            }
        });
    }

    private void Finish()
    {
        _isBusy = false;
        try
        {
            if (_taken.Count > 0)
            {
                _recovered.Log.Write(_taken);
                Durable = _taken[^1].Number;
                _taken.Clear();
            }

            if (_compaction is { } index)
            {
                _compaction = null;
                _recovered.Log.Compact(index);
            }
        }
        catch (DiskException error)
        {
            Error = error;
        }
    }
}
