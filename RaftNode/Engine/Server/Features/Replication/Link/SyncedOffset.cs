using RaftNode.Telemetry.Metrics;

namespace RaftNode.Server.Features.Replication.Link;

/// <summary>Tracks the replication offset that a replica has fsynced to its AOF, which the master needs for WAITAOF.</summary>
internal sealed class SyncedOffset
{
    private (long Offset, long Appended)? _awaited;
    private long? _synced;

    /// <summary>Records the applied replication offset. Returns the fsynced offset, or null if there is none.</summary>
    public long? Advance(long applied, AofStatus log)
    {
        if (log.Synced is not { } synced)
        {
            (_awaited, _synced) = (null, null);
        }
        else if (synced >= log.Appended)
        {
            (_awaited, _synced) = (null, applied);
        }
        else if (_awaited is not { } awaited || synced >= awaited.Appended)
        {
            (_awaited, _synced) = ((applied, log.Appended), _awaited?.Offset ?? _synced);
        }

        return _synced;
    }
}
