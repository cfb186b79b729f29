using RaftNode.Server.Instrumentation;
using RaftNode.Store.Keys;

namespace RaftNode.Server.Features.Memory;

/// <summary>Evicts keys according to <c>maxmemory-policy</c> while memory usage exceeds the limit.</summary>
/// <remarks>
/// Eviction runs for a limited time before each command and continues between event loop iterations. In a Raft group, only the leader
/// evicts keys, and followers apply the deletions from the log.
/// </remarks>
internal sealed class KeyEviction
{
    /// <summary>
    /// The number of keys to evict between checks of the time limit, as in Redis. This is more keys than a typical command adds.
    /// </summary>
    private const int KeysPerTimeCheck = 16;

    private readonly ServerContext _server;
    private readonly EvictionSettings _settings;
    private readonly EvictionTenacity _tenacity;
    private readonly Evictor _evictor;
    private readonly LatencyMonitor _latency;
    private bool _wasExceeded;

    public KeyEviction(ServerContext server, EvictionSettings settings, EvictionTenacity tenacity)
    {
        (_server, _settings, _tenacity) = (server, settings, tenacity);
        _evictor = new Evictor(server.State, server.Databases, server.Context.Random);
        _latency = server.Latency;
        Alarm = new Alarm(Resume);
    }

    /// <summary>Gets the timer that resumes eviction in the next event loop iteration.</summary>
    public Alarm Alarm { get; }

    /// <summary>Gets whether eviction is enabled, which is the case for every policy except <c>noeviction</c>.</summary>
    public bool IsEnabled => _settings.Policy != EvictionPolicy.NoEviction;

    /// <summary>
    /// Gets whether memory usage exceeds the limit. Memory that is about to be freed by a background thread, a snapshot or a client isn't
    /// counted, nor is a string that is staged but not yet stored.
    /// </summary>
    public bool IsExceeded =>
        _server.Budget.DataBytes is var limit
        && !_server.State.IgnoresMemoryLimit
        && _server.Memory.Bytes > limit
        && _server.Memory.Bytes - _server.Reclaimer.PendingBytes - _server.State.RetainedBytes - _server.State.StagedString.Bytes > limit;

    /// <summary>
    /// Gets whether keys may be evicted now. The dataset must not change while clients are paused or during a leadership transfer.
    /// </summary>
    private bool CanEvict => _server.State is { MayChange: true, AwaitsReplicas: false } && _server.Services.Raft.CanEvict;

    /// <summary>Evicts keys if memory usage exceeds the limit.</summary>
    /// <returns>
    /// <see langword="true"/> if memory usage is within the limit or eviction can continue later; otherwise, <see langword="false"/>.
    /// </returns>
    public bool TryFreeMemory()
    {
        if (!IsExceeded)
        {
            _server.Statistics.RecordMemoryState(isExceeded: false, _server.State.Now);
            return true;
        }

        _wasExceeded = true;
        var hasRoom = IsEnabled && TryEvict();
        _server.Statistics.RecordMemoryState(IsExceeded, _server.State.Now);
        return hasRoom;
    }

    /// <summary>Samples memory usage, and schedules eviction on a replica that is over the limit. Called on every server tick.</summary>
    public void Tick()
    {
        _server.Memory.Sample(_server.Budget.DataBytes, isReached: _wasExceeded || IsExceeded, _server.State.Now);
        _wasExceeded = false;
        if (_server.State.FollowsMaster && IsExceeded)
        {
            // Commands from the master bypass the memory limit guard, so they don't trigger eviction themselves.
            Schedule();
        }
    }

    /// <summary>Schedules eviction for the next event loop iteration, even if no request arrives.</summary>
    public void Schedule() => Alarm.DueAt = _server.State.Now;

    private void Resume()
    {
        Alarm.DueAt = null;
        TryFreeMemory();
    }

    private bool TryEvict()
    {
        if (!CanEvict)
        {
            return true;
        }

        var (start, latencyStart) = (_server.Time.GetTimestamp(), _latency.Start());
        var hasMore = true;
        for (var count = 1; hasMore && IsExceeded; count++)
        {
            hasMore = TryEvictOne();
            if (count % KeysPerTimeCheck == 0 && (_server.Time.GetElapsedTime(start) >= _tenacity.TimeLimit || !CanEvict))
            {
                Schedule();
                break;
            }
        }

        _latency.End(LatencyMonitor.EvictionCycle, latencyStart, _server.State.Now);
        return hasMore;
    }

    private bool TryEvictOne()
    {
        var latencyStart = _latency.Start();
        var isRemoved = _evictor.TryEvict();
        _latency.End(LatencyMonitor.EvictionDelete, latencyStart, _server.State.Now);
        return isRemoved;
    }
}
