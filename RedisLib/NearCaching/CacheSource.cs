using RedisLib.Connections;
using RedisLib.Resp;

namespace RedisLib.NearCaching;

/// <summary>
/// A master as a source of entries: it fills them, takes their invalidations and renews their lease. It lives as long as one link to the
/// master, since a second link has missed invalidations.
/// </summary>
internal sealed class CacheSource : IAsyncDisposable
{
    /// <summary>The time after the last read for which the lease is renewed. An idle client costs nothing and delays no write.</summary>
    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(10);

    /// <summary>The shortest pause between renewals. It is also the pause while the server grants no lease.</summary>
    private static readonly TimeSpan MinRenewalPause = TimeSpan.FromMilliseconds(15);

    /// <summary>The pause before the next link after a lost one: short beside a failover.</summary>
    private static readonly TimeSpan PauseAfterLoss = TimeSpan.FromMilliseconds(100);

    /// <summary>The pause before the next try after a refusal, which lasts until the server gets other rights or a new version.</summary>
    private static readonly TimeSpan PauseAfterRefusal = TimeSpan.FromSeconds(10);

    /// <summary>The wait for the server to take a lease back. By then a lease of the default length has ended anyway.</summary>
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromMilliseconds(250);

    private readonly NearCache _cache;
    private readonly CacheLease _lease;
    private readonly NodeConnection _link;

    /// <summary>Completes at the end, with the time from which another source may be opened.</summary>
    private readonly TaskCompletionSource<TimeSpan> _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile FillRoute? _route;
    private volatile bool _isIdle = true;

    /// <summary>Whether the server does not know HPTTL. The fields of its hashes then never expire.</summary>
    private volatile bool _lacksFieldTimes;

    /// <summary>The time, in ticks, until which hashes are not stored: the user may not ask when their fields expire.</summary>
    private long _hashesRefusedUntil = long.MinValue;
    private TimeSpan _renewalPause = MinRenewalPause;
    private long _invalidations;
    private int _wantedRenewals;

    public CacheSource(NearCache cache, NodeConnection master, NodeConnectionOptions options)
    {
        _cache = cache;
        _lease = new CacheLease(master);
        _link = new NodeConnection(options with { PushHandler = TakePush, StateChanged = TakeState });

        // The source outlives the request that happens to open it.
        using (ExecutionContext.SuppressFlow())
        {
            Closed = Task.Run(() => RunAsync(master, options.TimeProvider));
        }
    }

    /// <summary>Completes after <see cref="End"/>, when the link is closed.</summary>
    public Task Closed { get; }

    public bool MayBeReplaced => Closed.IsCompleted && _cache.Now >= _ended.Task.Result;

    /// <summary>Notes a read that has missed, and makes room for its reply.</summary>
    /// <returns>The entry for <see cref="FillAsync"/>, or null for a plain read.</returns>
    public CacheEntry? BeginFill(string key, ReadOnlySpan<string> fields)
    {
        if (!fields.IsEmpty && _cache.Now.Ticks < Volatile.Read(ref _hashesRefusedUntil))
        {
            return null;
        }

        _lease.WasUsed = true;
        if (_route is null || _ended.Task.IsCompleted)
        {
            return null;
        }

        if (_isIdle)
        {
            _isIdle = false;
            Renew();
        }

        return _cache.Table.BeginFill(_lease, key, fields, _cache.Now);
    }

    /// <summary>Sends a read, and stores its reply if the server tracks the key.</summary>
    public async ValueTask<RespValue> FillAsync(CacheEntry fill, RedisCommand read, CancellationToken cancellationToken)
    {
        var (node, prelude) = _route!;
        try
        {
            var askedAt = _cache.Now;
            var questions = EntryLife.Questions(fill.Key, _lacksFieldTimes ? [] : fill.Fields);
            RespValue[] replies = [.. await node.SendBatchAsync([.. prelude, read, .. questions], cancellationToken).ConfigureAwait(false)];
            var value = replies[prelude.Length];
            if (questions.Length > 1 && WithheldCommand.IsUnknown(replies[^1]))
            {
                _lacksFieldTimes = true;
                replies = replies[..^1];
            }

            var firstError = Array.FindIndex(replies, reply => reply.IsError);
            if (firstError < 0)
            {
                var life = EntryLife.Of(value, replies.AsSpan(prelude.Length + 1), _cache.Protocol.LifeOfAbsence);
                _cache.Table.Complete(fill, value, (askedAt + life) ?? TimeSpan.MaxValue);
            }
            else if (!value.IsError && WithheldCommand.Is(replies[firstError]))
            {
                // HPTTL follows the read and PTTL.
                TakeRefusal(replies[firstError].AsString(), isOfFieldTimes: firstError == prelude.Length + 2);
            }

            return value;
        }
        finally
        {
            _cache.Table.Abandon(fill);

            // This may be the thread that reads from the socket. A caller that goes on to read from memory would never give it back.
            await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        }
    }

    /// <summary>Removes the entries at once, and closes the link in the background.</summary>
    /// <param name="refusal">The server's reason for refusing a near cache, or null.</param>
    public void End(string? refusal = null)
    {
        if (_ended.Task.IsCompleted)
        {
            return;
        }

        _cache.Table.Close(_lease);
        if (_ended.TrySetResult(_cache.Now + (refusal is null ? PauseAfterLoss : PauseAfterRefusal)) && refusal is not null)
        {
            _cache.TellRefusal(_link.Endpoint, refusal);
        }
    }

    public ValueTask DisposeAsync()
    {
        End();
        return new(Closed);
    }

    private async Task RunAsync(NodeConnection master, TimeProvider time)
    {
        var serving = ServeAsync(master, time);
        await _ended.Task.ConfigureAwait(false);
        if (_route is not null && _link.IsConnected && _cache.Protocol.Close is { } close)
        {
            using var limit = new CancellationTokenSource(CloseTimeout, time);
            Task closing = _link.ExecuteUnobservedAsync(close, limit.Token).AsTask();
            await closing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await _link.DisposeAsync().ConfigureAwait(false);
        await serving.ConfigureAwait(false);
    }

    private async Task ServeAsync(NodeConnection master, TimeProvider time)
    {
        try
        {
            await _link.WaitUntilConnectedAsync().ConfigureAwait(false);
            if (_link.Protocol == RespVersion.Resp2)
            {
                End(refusal: "it does not speak RESP3");
                return;
            }

            _route = await _cache.Protocol.OpenAsync(_link, master).ConfigureAwait(false);
            await KeepLeaseAsync(time).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            EndAfter(failure);
        }
    }

    private async Task KeepLeaseAsync(TimeProvider time)
    {
        var idleAt = TimeSpan.MinValue;
        while (!_ended.Task.IsCompleted)
        {
            if (_lease.WasUsed)
            {
                _lease.WasUsed = false;
                idleAt = _cache.Now + IdleTime;
            }

            _isIdle = _cache.Now >= idleAt;
            if (!_isIdle)
            {
                Renew();
            }

            await Task.WhenAny(_ended.Task, Task.Delay(_renewalPause, time)).ConfigureAwait(false);
        }
    }

    /// <summary>Sends a renewal. Any number of calls while one is in flight make one more.</summary>
    private void Renew()
    {
        if (Interlocked.Increment(ref _wantedRenewals) == 1)
        {
            _ = RenewAsync();
        }
    }

    private async Task RenewAsync()
    {
        try
        {
            for (var wanted = 1; wanted > 0 && !_ended.Task.IsCompleted; wanted = Interlocked.Add(ref _wantedRenewals, -wanted))
            {
                var (askedAt, isInUse) = (_cache.Now, !_isIdle || _lease.WasUsed);
                var length = await _cache.Protocol.RenewAsync(_link, Volatile.Read(ref _invalidations), isInUse).ConfigureAwait(false);
                _lease.Extend(askedAt, length);

                // A lease outlasts one renewal that is late or refused.
                _renewalPause = TimeSpan.FromTicks(Math.Max(length.Ticks / 3, MinRenewalPause.Ticks));
            }
        }
        catch (Exception failure)
        {
            EndAfter(failure);
        }
    }

    /// <summary>Ends after any failure. Errors such as NOTLEADER and LOADING pass by themselves, and are no refusals.</summary>
    private void EndAfter(Exception failure) => End(failure switch
    {
        RedisServerException { Code: "NOPERM" } error => error.ServerMessage,
        RedisServerException { Code: "ERR" } error when _route is null => error.ServerMessage,
        RedisConnectionException when _link.IsRefused => failure.Message,
        RedisException => null,
        _ => failure.Message,
    });

    /// <summary>Only hashes need the times of fields. Any other refusal of a fill concerns all keys.</summary>
    private void TakeRefusal(string reason, bool isOfFieldTimes)
    {
        if (isOfFieldTimes)
        {
            Volatile.Write(ref _hashesRefusedUntil, (_cache.Now + PauseAfterRefusal).Ticks);
            _cache.TellRefusalOfHashes(_link.Endpoint, reason);
        }
        else
        {
            End(reason);
        }
    }

    private void TakeState(NodeConnection link, NodeConnectionState state)
    {
        if (!state.IsConnected)
        {
            End();
        }
    }

    /// <summary>Carries out <c>["invalidate", [key, ...]]</c>, or <c>["invalidate", null]</c> for all keys, then acknowledges.</summary>
    private void TakePush(RespValue push)
    {
        if (push.AsArray() is not [var kind, var keys] || !kind.Content.SequenceEqual("invalidate"u8))
        {
            return;
        }

        if (keys.IsNull)
        {
            _cache.Table.InvalidateAll(_lease);
        }

        foreach (var key in keys.AsArray())
        {
            _cache.Table.Invalidate(key.Content);
        }

        Interlocked.Increment(ref _invalidations);
        if (_cache.Protocol.IsExact)
        {
            Renew();
        }
    }
}
