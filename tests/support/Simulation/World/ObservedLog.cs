using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Host;
using RaftNode.Raft.Wal;
using RaftNode.Raft.Wal.Disks;

namespace Simulation.World;

/// <summary>A Raft log wrapper that reports each appended entry and the preceding position to the log matching checker.</summary>
internal sealed class ObservedLog : IRaftLogWriter
{
    private readonly IRaftLogWriter _log;
    private readonly MachineContext _context;
    private readonly List<LogPosition> _positions = [];

    public ObservedLog(IRaftLogWriter log, MachineContext context, RecoveredState state)
    {
        _log = log;
        _context = context;
        _positions.Add(state.Start);
        _positions.AddRange(state.Outline.Concat(state.Entries).Select(entry => entry.Position));
    }

    public long Durable => _log.Durable;

    public DiskException? Error => _log.Error;

    public long PendingBytes => _log.PendingBytes;

    public LogStatistics Statistics => _log.Statistics;

    public void Post(LogWrite write)
    {
        if (write.Reset is { } start)
        {
            _positions.Clear();
            _positions.Add(start);
        }

        if (write.TruncateFrom is { } index)
        {
            _positions.RemoveAll(position => position.Index >= index);
        }

        foreach (var entry in write.Entries)
        {
            // A newly bootstrapped log has one more entry than was recovered from disk, so the preceding position may be missing.
            if (_positions.Count > 0 && _positions[^1].Index == entry.Index - 1)
            {
                _context.Appended(_positions[^1], entry);
            }

            _positions.Add(entry.Position);
        }

        _log.Post(write);
    }

    public void Flush(FlushMode mode) => _log.Flush(mode);

    public void PostCompact(long index) => _log.PostCompact(index);

    public void Dispose() => _log.Dispose();
}
