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
    private const int KeysAtOnce = 16;

    private readonly ServerContext _server;
    private readonly EvictionSettings _settings;
    private readonly EvictionEffort _effort;
    private readonly Evictor _evictor;
    private readonly LatencyMonitor _latency;
    private bool _wasExceeded;

    public KeyEviction(ServerContext server, EvictionSettings settings, EvictionEffort effort)
    {
        (_server, _settings, _effort) = (server, settings, effort);
        _evictor = new Evictor(server.State, server.Databases, server.Context.Random);
        _latency = server.Latency;
        Alarm = new Alarm(Resume);
    }

    /// <summary>Gets the timer that resumes eviction in the next event loop iteration.</summary>
    public Alarm Alarm { get; }

    /// <summary>Gets whether eviction is enabled, which is the case for every policy except <c>noeviction</c>.</summary>
    public bool IsOn => _settings.Policy != EvictionPolicy.NoEviction;

    /// <summary>
    /// Gets whether memory usage exceeds the limit. Memory that is about to be freed by a background thread, a snapshot or a client isn't
    /// counted, nor is a string that is staged but not yet stored.
    /// </summary>
    public bool IsExceeded =>
        _server.Budget.DataBytes is var most
        && !_server.State.IgnoresMemoryLimit
        && _server.Memory.Bytes > most
        && _server.Memory.Bytes - _server.Reclaimer.PendingBytes - _server.State.LeavingBytes - _server.State.StringAhead.Bytes > most;

    /// <summary>
    /// Gets whether keys may be evicted now. The dataset must not change while clients are paused or during a leadership transfer.
    /// </summary>
    private bool MayRemove => _server.State is { MayChange: true, AwaitsReplicas: false } && _server.Services.Group.MayRemove;

    /// <summary>Evicts keys if memory usage exceeds the limit.</summary>
    /// <returns>
    /// <see langword="true"/> if memory usage is within the limit or eviction can continue later; otherwise, <see langword="false"/>.
    /// </returns>
    public bool TryMakeRoom()
    {
        if (!IsExceeded)
        {
            _server.Statistics.NoteMemory(isExceeded: false, _server.State.Now);
            return true;
        }

        _wasExceeded = true;
        var hasRoom = IsOn && TryRemove();
        _server.Statistics.NoteMemory(IsExceeded, _server.State.Now);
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
            Begin();
        }
    }

    /// <summary>Schedules eviction for the next event loop iteration, even if no request arrives.</summary>
    public void Begin() => Alarm.At = _server.State.Now;

    private void Resume()
    {
        Alarm.At = null;
        TryMakeRoom();
    }

    private bool TryRemove()
    {
        if (!MayRemove)
        {
            return true;
        }

        var (start, watched) = (_server.Time.GetTimestamp(), _latency.Start());
        var hasMore = true;
        for (var count = 1; hasMore && IsExceeded; count++)
        {
            hasMore = TryRemoveOne();
            if (count % KeysAtOnce == 0 && (_server.Time.GetElapsedTime(start) >= _effort.Time || !MayRemove))
            {
                Begin();
                break;
            }
        }

        _latency.End(LatencyMonitor.EvictionCycle, watched, _server.State.Now);
        return hasMore;
    }

    private bool TryRemoveOne()
    {
        var watched = _latency.Start();
        var isRemoved = _evictor.TryEvict();
        _latency.End(LatencyMonitor.EvictionDelete, watched, _server.State.Now);
        return isRemoved;
    }
}
