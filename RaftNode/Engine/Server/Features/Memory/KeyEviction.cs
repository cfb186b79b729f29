using RaftNode.Server.Instrumentation;
using RaftNode.Store.Keys;

namespace RaftNode.Server.Features.Memory;

/// <summary>
/// Evicts keys while used memory exceeds the limit (<c>maxmemory-policy</c>): briefly before each command, and the rest between rounds of
/// the event loop. In a group the leader evicts, and followers remove keys by the log.
/// </summary>
internal sealed class KeyEviction
{
    /// <summary>The least number of keys that go at a time, as in Redis: more than a command adds as a rule.</summary>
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

    /// <summary>Goes on with it in the next round.</summary>
    public Alarm Alarm { get; }

    /// <summary>Whether keys are removed at all.</summary>
    public bool IsOn => _settings.Policy != EvictionPolicy.NoEviction;

    /// <summary>
    /// Whether used memory exceeds the limit. Memory that another thread, a snapshot or a client is about to free does not count, nor does
    /// memory that is not data yet.
    /// </summary>
    public bool IsExceeded =>
        _server.Budget.DataBytes is var most
        && !_server.State.IgnoresMemoryLimit
        && _server.Memory.Bytes > most
        && _server.Memory.Bytes - _server.Reclaimer.PendingBytes - _server.State.LeavingBytes - _server.State.StringAhead.Bytes > most;

    /// <summary>Whether keys may go now. While clients are paused or the lead is handed over the data stays as it is.</summary>
    private bool MayRemove => _server.State is { MayChange: true, AwaitsReplicas: false } && _server.Services.Group.MayRemove;

    /// <summary>Removes keys where there is need.</summary>
    /// <returns>Whether there is room for more, or soon will be.</returns>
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

    /// <summary>Takes the figures of memory; to be called each tick.</summary>
    public void Tick()
    {
        _server.Memory.Sample(_server.Budget.DataBytes, isReached: _wasExceeded || IsExceeded, _server.State.Now);
        _wasExceeded = false;
        if (_server.State.FollowsMaster && IsExceeded)
        {
            // A master's commands pass no guard that would make room for them.
            Begin();
        }
    }

    /// <summary>Starts eviction in the next round, even without a request.</summary>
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
