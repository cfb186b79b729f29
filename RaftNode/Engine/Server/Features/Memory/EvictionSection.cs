using RaftNode.Store.Keys;
using RaftNode.Telemetry.Metrics;

namespace RaftNode.Server.Features.Memory;

/// <summary>Provides the INFO stats fields for evicted keys and for the time spent above the memory limit.</summary>
internal sealed class EvictionSection(ServerStatistics statistics, StoreState state)
{
    public InfoSection Section => new("Stats", GetFields);

    private IEnumerable<(string, object)> GetFields()
    {
        var now = state.Now;
        var current = statistics.MemoryExceededSince is { } since ? now - since : 0;
        return
        [
            ("evicted_keys", statistics.EvictedKeys),
            ("total_eviction_exceeded_time", statistics.MemoryExceededMilliseconds + current),
            ("current_eviction_exceeded_time", current),
        ];
    }
}
