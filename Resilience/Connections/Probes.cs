using System.Diagnostics;
using StackExchange.Redis;

namespace RedisTopologies.Resilience.Connections;

/// <summary>Pings a multiplexer's connections, because the client checks for a dead socket only when a command times out.</summary>
internal sealed class Probes(TimeSpan commandTimeout)
{
    /// <summary>The ticks between probes. With the default timeout, this replaces an idle, silent connection within six seconds.</summary>
    private const int IntervalTicks = 2;

    /// <summary>The maximum number of unanswered probes, which matters if the command timeout is very long.</summary>
    private const int MaxPending = 4096;

    /// <summary>The trace of all probes, whose spans are never exported.</summary>
    private static readonly ActivityTraceId HiddenTrace = CreateHiddenTrace();

    private readonly List<(Task Reply, long SentAt, bool IsSubscriber)> _pending = [];
    private long _ticks;
    private volatile bool _pingDenied, _echoDenied, _subscriberDenied;

    public bool IsDeniedByServer { get; private set; }

    /// <summary>Gets whether a connected server hasn't yet replied to a probe from an earlier tick.</summary>
    public bool IsAnyServerSlow => _pending.Exists(probe => !probe.IsSubscriber && probe.SentAt < _ticks);

    /// <summary>Gets how long ago the client should have timed out the oldest probe of a server.</summary>
    public TimeSpan OverdueBy => _pending.Find(probe => !probe.IsSubscriber) is { Reply: not null } oldest
        ? ((_ticks - oldest.SentAt) * RecoveryState.Tick) - commandTimeout
        : TimeSpan.Zero;

    /// <summary>Sends the probes that are due, and returns whether an earlier one has used half of its timeout.</summary>
    public bool Advance(ConnectionMultiplexer multiplexer, IServer[] servers)
    {
        _pending.RemoveAll(probe => probe.Reply.IsCompleted);
        if (_ticks++ % IntervalTicks == 0 && _pending.Count < MaxPending)
        {
            using var activity = new Activity(nameof(Probes));
            activity.SetParentId(HiddenTrace, ActivitySpanId.CreateRandom()).Start();
            var connected = Array.FindAll(servers, server => server.IsConnected);
            foreach (var server in connected)
            {
                if (!_pingDenied)
                {
                    Send(() => server.PingAsync(), () => _pingDenied = true);
                }
                else if (!_echoDenied)
                {
                    Send(() => server.EchoAsync(0), () => _echoDenied = true);
                }
            }

            foreach (var role in connected.Where(server => server.GetCounters().Subscription.Subscriptions > 0).GroupBy(s => s.IsReplica))
            {
                PingSubscribers(multiplexer.GetSubscriber(), servers.Length, role.Key ? CommandFlags.PreferReplica : CommandFlags.None);
            }
        }

        return _pending.Count > 0 && (_ticks - _pending[0].SentAt) * RecoveryState.Tick >= commandTimeout / 2;
    }

    // A subscriber's ping can't name a server. The client selects servers in rotation, and advances by two for each ping. IsConnected
    // advances by one, so that the pings also cover an even number of servers.
    private void PingSubscribers(ISubscriber subscriber, int servers, CommandFlags role)
    {
        for (var index = 0; index < servers && !_subscriberDenied; index++)
        {
            _ = index * 2 == servers && subscriber.IsConnected();
            Send(() => subscriber.PingAsync(role), () => _subscriberDenied = true, isSubscriber: true);
        }
    }

    private void Send(Func<Task> probe, Action onDenied, bool isSubscriber = false)
    {
        _pending.Add((SendAsync(), _ticks, isSubscriber));

        async Task SendAsync()
        {
            try
            {
                await probe().ConfigureAwait(false);
            }
            catch (Exception exception)
            {
                // Other failures don't matter, because the client detects them itself.
                if (exception is RedisCommandException or NotSupportedException
                    || (exception is RedisServerException && exception.Message.Split(' ') is ["NOPERM", ..] or ["ERR", "unknown", ..]))
                {
                    IsDeniedByServer |= exception is RedisServerException && !isSubscriber;
                    onDenied();
                }
            }
        }
    }

    // Suppress the probes' spans with a listener. An unsampled parent isn't enough, because Aspire samples everything in development.
    private static ActivityTraceId CreateHiddenTrace()
    {
        var trace = ActivityTraceId.CreateRandom();
        ActivitySource.AddActivityListener(new ActivityListener
        {
            ShouldListenTo = source => source.Name.EndsWith("StackExchangeRedis", StringComparison.Ordinal),
            ActivityStarted = activity =>
            {
                if (activity.TraceId == trace)
                {
                    (activity.IsAllDataRequested, activity.ActivityTraceFlags) = (false, ActivityTraceFlags.None);
                }
            },
        });
        return trace;
    }
}
