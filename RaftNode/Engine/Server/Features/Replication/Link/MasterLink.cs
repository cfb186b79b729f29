using System.Globalization;
using System.Net;
using RaftNode.Network;
using RaftNode.Persistence.Rdb;
using RaftNode.Raft.Core.Membership;
using RaftNode.Server.Features.Replication.Shared;
using RaftNode.Server.Sessions;
using RaftNode.Telemetry.Logging;
using RedisLib.Resp;

namespace RaftNode.Server.Features.Replication.Link;

/// <summary>Maintains the replication link to a master, and reconnects after transient failures.</summary>
internal sealed class MasterLink : IDisposable
{
    /// <summary>The amount by which the reconnect delay increases after each consecutive failure.</summary>
    private static readonly TimeSpan BackoffStep = TimeSpan.FromMilliseconds(50);

    /// <summary>The maximum number of reconnect delay increments. This caps the delay at one second, as in Redis.</summary>
    private const int MaxBackoffSteps = 20;

    private readonly ServerContext _server;
    private readonly ReplicaSettings _settings;
    private readonly IReplicaTarget _target;
    private readonly NameResolver _resolver;
    private readonly Alarm _alarm;
    private Task<IPAddress[]>? _addresses;
    private MasterSync? _sync;
    private Action<string?>? _failover;
    private int _failures;
    private long _failedAt;
    private long? _lostAt;

    public MasterLink(ServerContext server, ReplicaSettings settings, IReplicaTarget target)
    {
        (_server, _settings, _target) = (server, settings, target);
        _resolver = new NameResolver(server.Poller.Wake);
        _alarm = new Alarm(() => Step(Readiness.None));
        UsesTls = () => server.Settings.Tls.Replication;
    }

    /// <summary>Gets a function that returns whether the next connection uses TLS.</summary>
    public Func<bool> UsesTls { get; init; }

    /// <summary>Gets a callback that is invoked whenever <see cref="Phase"/> changes.</summary>
    public Action? PhaseChanged { get; init; }

    public HostAndPort? Master { get; private set; }

    public LinkPhase Phase { get; private set; }

    /// <summary>Gets a single-line description of why the link is down, or null if there is no error.</summary>
    public string? Error { get; private set; }

    /// <summary>Gets whether the link stopped because the master's snapshot could have overwritten newer data.</summary>
    public bool IsProtectingData { get; private set; }

    /// <summary>Gets the snapshot that is being received or loaded, or null if there is none.</summary>
    public SnapshotTransfer? Transfer => _sync?.Transfer;

    /// <summary>Gets the hooks that connect the link to the event loop.</summary>
    public FeatureParts Parts => new() { Alarm = _alarm, Tick = Wake, RemoveSession = Forget, Close = Dispose };

    /// <summary>Gets the INFO replication fields that describe the link.</summary>
    public IEnumerable<(string Name, object Value)> Info
    {
        get
        {
            var (isUp, idleSeconds) = (Phase == LinkPhase.Streaming, (long)(_sync?.IdleTime.TotalSeconds ?? 0));
            yield return ("master_host", Master?.Host ?? "");
            yield return ("master_port", Master?.Port ?? 0);
            yield return ("master_link_status", isUp ? "up" : "down");
            yield return ("master_last_io_seconds_ago", isUp ? idleSeconds : -1);
            yield return ("master_sync_in_progress", _sync?.Transfer is null ? 0 : 1);
            if (_sync?.Transfer is { TotalBytes: var total, ReadBytes: var read })
            {
                yield return ("master_sync_total_bytes", total);
                yield return ("master_sync_read_bytes", read);
                yield return ("master_sync_left_bytes", total < 0 ? -1 : total - read);
                yield return ("master_sync_perc", (total > 0 ? 100.0 * read / total : 0).ToString("F2", CultureInfo.InvariantCulture));
                yield return ("master_sync_last_io_seconds_ago", idleSeconds);
            }

            if (!isUp)
            {
                var seconds = _lostAt is { } lostAt ? (long)_server.Time.GetElapsedTime(lostAt).TotalSeconds : -1;
                yield return ("master_link_down_since_seconds", seconds);
                yield return ("master_link_stopped", Phase == LinkPhase.Stopped ? 1 : 0);
                yield return ("master_link_data_protected", IsProtectingData ? 1 : 0);
                yield return ("master_link_error", Error ?? "");
            }
        }
    }

    /// <summary>Gets the number of replication stream bytes that have been received but not yet applied.</summary>
    public int UnappliedBytes => Phase == LinkPhase.Streaming ? _sync!.UnreadBytes : 0;

    /// <summary>Starts replicating from the given master, replacing any previous master.</summary>
    /// <inheritdoc cref="IUpstream.Follow" path="/param"/>
    public void Start(HostAndPort master, Action<string?>? failover = null)
    {
        Stop();
        (Master, _failover) = (master, failover);
        _server.Log.FollowingMaster(master.Host, master.Port);
        Enter(LinkPhase.Waiting);
        Wake();
    }

    public void Stop()
    {
        Disconnect(LinkPhase.Off);
        (Master, Error, _failover, _lostAt, _failures) = (null, null, null, null, 0);
        IsProtectingData = false;
    }

    /// <summary>Schedules the link to run in the current or next event loop iteration.</summary>
    public void Wake() => _alarm.DueAt = Phase is LinkPhase.Off or LinkPhase.Stopped ? null : 0;

    public void Dispose()
    {
        Stop();
        _resolver.Dispose();
    }

    private void Forget(Session session)
    {
        if (session.IsMaster)
        {
            Wake();
        }
    }

    private void Step(Readiness readiness)
    {
        _alarm.DueAt = null;
        if (_server.IsStopped)
        {
            return;
        }

        try
        {
            ConnectIfDue();
            _sync?.Step(readiness);
            if (_sync?.IdleTime.TotalSeconds > _settings.TimeoutSeconds)
            {
                Fail($"the master sent no data for {_settings.TimeoutSeconds} seconds (repl-timeout)", LinkPhase.Waiting);
            }
            else if (_sync is { HasMore: true })
            {
                Wake();
            }
        }
        catch (DataProtectedException rejection)
        {
            IsProtectingData = true;
            Fail(rejection.Message, LinkPhase.Stopped);
        }
        catch (Exception error) when (error is NotAppliedException or RdbException or RespProtocolException)
        {
            Fail(
                $"the master's {(Phase == LinkPhase.Streaming ? "stream" : "snapshot")} cannot be applied: {error.Message}",
                LinkPhase.Stopped);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            Fail(error.Message, LinkPhase.Waiting);
        }
    }

    private void ConnectIfDue()
    {
        if (Phase != LinkPhase.Waiting || _server.Time.GetElapsedTime(_failedAt) < BackoffStep * Math.Min(_failures, MaxBackoffSteps))
        {
            return;
        }

        var (host, port) = Master!.Value;
        if (port == 0)
        {
            // Port 0 is never a real master. Operators use it to make a server read-only.
            return;
        }

        // Resolve the host name again on every attempt, because a restarted master may have a different address.
        _addresses ??= _resolver.Resolve(host);
        if (!_addresses.IsCompleted)
        {
            return;
        }

        if (_addresses is not { IsCompletedSuccessfully: true, Result: { Length: > 0 } found })
        {
            throw new IOException(NameResolver.GetError(_addresses));
        }

        // Try IPv4 first. A failover gets only one attempt, and servers are more likely to listen on IPv4 than on IPv6.
        var address = found.OrderBy(one => one.AddressFamily).ElementAt(_failures % found.Length);
        var own = _server.Settings;
        var ownPort = own.Tls.Port != 0 && (UsesTls() || own.Port == 0) ? own.Tls.Port : own.Port;
        var handshake = new MasterHandshake(_settings, ownPort, _target.Position, isFailover: _failover is not null);
        _sync = new MasterSync(_server, new(_server, host, new IPEndPoint(address, port), UsesTls(), Step), handshake, _target, Enter);
        Enter(LinkPhase.Connecting);
    }

    private void Fail(string error, LinkPhase next)
    {
        error = error.ReplaceLineEndings(" ").TrimEnd();
        if (IsProtectingData)
        {
            _server.Log.MasterSnapshotRejected($"{Master}", error);
        }
        else if (next == LinkPhase.Stopped)
        {
            _server.Log.MasterLinkStopped($"{Master}", error);
        }
        else if (error != Error)
        {
            _server.Log.MasterLinkDown($"{Master}", error);
        }

        (Error, _failedAt) = (error, _server.Time.GetTimestamp());
        _lostAt = Phase == LinkPhase.Streaming ? _failedAt : _lostAt;
        _failures++;
        Disconnect(next);
        EndFailover(error);
    }

    private void Disconnect(LinkPhase next)
    {
        _sync?.Dispose();
        (_sync, _addresses) = (null, null);
        Enter(next);
    }

    private void Enter(LinkPhase phase)
    {
        Phase = phase;
        if (phase == LinkPhase.Streaming)
        {
            (Error, _failures) = (null, 0);
        }

        PhaseChanged?.Invoke();
        if (phase is LinkPhase.Transfer or LinkPhase.Streaming)
        {
            EndFailover(error: null);
        }
    }

    private void EndFailover(string? error)
    {
        (var failover, _failover) = (_failover, null);
        failover?.Invoke(error);
    }
}
