using RedisLib.Connections;
using RedisLib.Resp;

namespace RedisLib.NearCaching;

/// <summary>
/// Manages the near cache entries from one master by populating them, processing invalidations, and renewing their lease. A source is
/// discarded when its connection is lost, because it may have missed invalidations.
/// </summary>
internal sealed class CacheSource : IAsyncDisposable
{
    /// <summary>
    /// How long the lease is renewed after the last read. After that, an idle client sends no renewals and doesn't delay writes.
    /// </summary>
    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(10);

    /// <summary>The minimum delay between lease renewals. It is also the retry delay when the server doesn't grant a lease.</summary>
    private static readonly TimeSpan MinRenewalDelay = TimeSpan.FromMilliseconds(15);

    /// <summary>The delay before reconnecting after the connection is lost. It is short compared to a failover.</summary>
    private static readonly TimeSpan ReconnectDelay = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// The delay before retrying after the server rejects near caching. A rejection usually persists until permissions change or the server
    /// is upgraded.
    /// </summary>
    private static readonly TimeSpan RejectionDelay = TimeSpan.FromSeconds(10);

    /// <summary>The timeout for releasing the lease on the server. A lease of the default duration has expired by then anyway.</summary>
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromMilliseconds(250);

    private readonly NearCache _cache;
    private readonly CacheLease _lease;
    private readonly NodeConnection _link;

    /// <summary>Completes when this source is stopped. The result is the earliest time at which a replacement can be opened.</summary>
    private readonly TaskCompletionSource<TimeSpan> _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile FillRoute? _route;
    private volatile bool _isIdle = true;

    /// <summary>Whether the server lacks the HPTTL command, in which case its hash fields can't expire.</summary>
    private volatile bool _lacksFieldTtls;

    /// <summary>The time, in ticks, until which hashes aren't cached because the user isn't permitted to run HPTTL.</summary>
    private long _hashesDisabledUntil = long.MinValue;
    private TimeSpan _renewalDelay = MinRenewalDelay;
    private long _invalidations;
    private int _pendingRenewals;

    public CacheSource(NearCache cache, NodeConnection master, NodeConnectionOptions options)
    {
        _cache = cache;
        _lease = new CacheLease(master);
        _link = new NodeConnection(options with { PushHandler = OnPush, StateChanged = OnStateChanged });

        // Don't capture the caller's execution context, because the source outlives the request that created it.
        using (ExecutionContext.SuppressFlow())
        {
            Closed = Task.Run(() => RunAsync(master, options.TimeProvider));
        }
    }

    /// <summary>Gets a task that completes when the source has been stopped and its connection is closed.</summary>
    public Task Closed { get; }

    public bool MayBeReplaced => Closed.IsCompleted && _cache.Now >= _stopped.Task.Result;

    /// <summary>Marks the lease as in use and reserves an entry for the reply to a read.</summary>
    /// <returns>The entry to pass to <see cref="FillAsync"/>, or null if the read shouldn't be cached.</returns>
    public CacheEntry? BeginFill(string key, ReadOnlySpan<string> fields)
    {
        if (!fields.IsEmpty && _cache.Now.Ticks < Volatile.Read(ref _hashesDisabledUntil))
        {
            return null;
        }

        _lease.WasUsed = true;
        if (_route is null || _stopped.Task.IsCompleted)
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

    /// <summary>Sends a read and caches the reply if the server is tracking the key.</summary>
    public async ValueTask<RespValue> FillAsync(CacheEntry fill, RedisCommand read, CancellationToken cancellationToken)
    {
        var (node, prelude) = _route!;
        try
        {
            var requestedAt = _cache.Now;
            var ttlCommands = EntryTtl.CreateCommands(fill.Key, _lacksFieldTtls ? [] : fill.Fields);
            RespValue[] replies =
                [.. await node.SendBatchAsync([.. prelude, read, .. ttlCommands], cancellationToken).ConfigureAwait(false)];
            var value = replies[prelude.Length];
            if (ttlCommands.Length > 1 && UnavailableCommand.IsUnknown(replies[^1]))
            {
                _lacksFieldTtls = true;
                replies = replies[..^1];
            }

            var firstError = Array.FindIndex(replies, reply => reply.IsError);
            if (firstError < 0)
            {
                var ttl = EntryTtl.Calculate(value, replies.AsSpan(prelude.Length + 1), _cache.Protocol.MissingKeyTtl);
                _cache.Table.Complete(fill, value, (requestedAt + ttl) ?? TimeSpan.MaxValue);
            }
            else if (!value.IsError && UnavailableCommand.Matches(replies[firstError]))
            {
                // HPTTL is the third command after the prelude, following the read and PTTL.
                HandleRejection(replies[firstError].AsString(), isFieldTtlCommand: firstError == prelude.Length + 2);
            }

            return value;
        }
        finally
        {
            _cache.Table.Abandon(fill);

            // Yield in case this is the socket's reader thread. A caller that then gets only cache hits would never release the thread.
            await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        }
    }

    /// <summary>Stops the source by removing its entries immediately and closing its connection in the background.</summary>
    /// <param name="rejection">The reason that the server rejected near caching, or null if it didn't.</param>
    public void Stop(string? rejection = null)
    {
        if (_stopped.Task.IsCompleted)
        {
            return;
        }

        _cache.Table.Close(_lease);
        if (_stopped.TrySetResult(_cache.Now + (rejection is null ? ReconnectDelay : RejectionDelay)) && rejection is not null)
        {
            _cache.LogRejection(_link.Endpoint, rejection);
        }
    }

    public ValueTask DisposeAsync()
    {
        Stop();
        return new(Closed);
    }

    private async Task RunAsync(NodeConnection master, TimeProvider time)
    {
        var serving = ServeAsync(master, time);
        await _stopped.Task.ConfigureAwait(false);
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
                Stop(rejection: "the server does not support RESP3");
                return;
            }

            _route = await _cache.Protocol.OpenAsync(_link, master).ConfigureAwait(false);
            await KeepLeaseAsync(time).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            StopOnFailure(failure);
        }
    }

    private async Task KeepLeaseAsync(TimeProvider time)
    {
        var idleAt = TimeSpan.MinValue;
        while (!_stopped.Task.IsCompleted)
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

            await ((Task)_stopped.Task).WaitAsync(_renewalDelay, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Starts a lease renewal. Calls made while a renewal is in flight are coalesced into one more renewal.</summary>
    private void Renew()
    {
        if (Interlocked.Increment(ref _pendingRenewals) == 1)
        {
            _ = RenewAsync();
        }
    }

    private async Task RenewAsync()
    {
        try
        {
            for (var pending = 1; pending > 0 && !_stopped.Task.IsCompleted; pending = Interlocked.Add(ref _pendingRenewals, -pending))
            {
                var (requestedAt, isInUse) = (_cache.Now, !_isIdle || _lease.WasUsed);
                var length = await _cache.Protocol.RenewAsync(_link, Volatile.Read(ref _invalidations), isInUse).ConfigureAwait(false);
                _lease.Extend(requestedAt, length);

                // Renew after a third of the lease duration, so that the lease survives one late or rejected renewal.
                _renewalDelay = TimeSpan.FromTicks(Math.Max(length.Ticks / 3, MinRenewalDelay.Ticks));
            }
        }
        catch (Exception failure)
        {
            StopOnFailure(failure);
        }
    }

    /// <summary>
    /// Stops the source after a failure. Transient errors such as NOTLEADER and LOADING aren't treated as the server rejecting near
    /// caching.
    /// </summary>
    private void StopOnFailure(Exception failure) => Stop(failure switch
    {
        RedisServerException { Code: "NOPERM" } error => error.ServerMessage,
        RedisServerException { Code: "ERR" } error when _route is null => error.ServerMessage,
        RedisConnectionException when _link.HasAuthFailure => failure.Message,
        RedisException => null,
        _ => failure.Message,
    });

    /// <summary>
    /// Handles a command that the server rejected while populating the cache. A rejected HPTTL temporarily disables caching for hashes
    /// only, and any other rejection stops the source.
    /// </summary>
    private void HandleRejection(string reason, bool isFieldTtlCommand)
    {
        if (isFieldTtlCommand)
        {
            Volatile.Write(ref _hashesDisabledUntil, (_cache.Now + RejectionDelay).Ticks);
            _cache.LogHashRejection(_link.Endpoint, reason);
        }
        else
        {
            Stop(reason);
        }
    }

    private void OnStateChanged(NodeConnection link, NodeConnectionState state)
    {
        if (!state.IsConnected)
        {
            Stop();
        }
    }

    /// <summary>
    /// Processes an invalidation message and acknowledges it if the protocol requires that. The message is <c>["invalidate", [key,
    /// ...]]</c>, or <c>["invalidate", null]</c> for all keys.
    /// </summary>
    private void OnPush(RespValue push)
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
