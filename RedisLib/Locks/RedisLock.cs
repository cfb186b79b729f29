namespace RedisLib.Locks;

/// <summary>A lock that is held, and kept until it is disposed of. See <see cref="RedisLocks"/> for what it promises.</summary>
public sealed class RedisLock : IAsyncDisposable
{
    /// <summary>The lease is begun anew this many times in its length, so that two attempts may fail.</summary>
    internal const int RenewalsInLease = 3;

    /// <summary>After a failed attempt the next one comes sooner: a failover is over within a few of these pauses.</summary>
    private const int RetriesInLease = 30;

    /// <summary>The lock counts as lost this part of the lease before it ends, since the clock of the server may run faster.</summary>
    private const int SafetyPart = 10;

    private readonly LockClaim _claim;
    private readonly TimeProvider _clock;

    /// <summary>Each renewal restarts this timer.</summary>
    private readonly CancellationTokenSource _lost;
    private readonly CancellationTokenSource _releasing = new();
    private readonly Task _keeping;
    private int _isDisposed;

    /// <summary>Begins to keep a lock.</summary>
    /// <param name="claim">The lock's owner.</param>
    /// <param name="token">The fencing token.</param>
    /// <param name="sentAt">The clock's time stamp before it was asked for: the lease began later.</param>
    /// <param name="clock">The clock.</param>
    internal RedisLock(LockClaim claim, long token, long sentAt, TimeProvider clock)
    {
        _claim = claim;
        _clock = clock;
        Token = token;
        _lost = new CancellationTokenSource(RemainingSince(sentAt), clock);
        Lost = _lost.Token;
        _keeping = KeepAsync();
    }

    /// <summary>The name of the lock.</summary>
    public string Name => _claim.Name;

    /// <summary>
    /// The fencing token, greater than that of every earlier owner. Send it with each write to the protected resource, which refuses a
    /// token that is smaller than one it has seen: then an owner that was held up and does not know that it lost the lock can do no harm.
    /// </summary>
    public long Token { get; }

    /// <summary>
    /// Is cancelled when the lock is lost, or may be: another owner has it, or no server has answered for almost a lease. Not by releasing
    /// it.
    /// </summary>
    public CancellationToken Lost { get; }

    /// <summary>
    /// Releases the lock, if it is still this owner's. Never throws for servers that do not answer: then the lock is free at the end of the
    /// lease.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) == 1)
        {
            return;
        }

        await _releasing.CancelAsync().ConfigureAwait(false);
        await _keeping.ConfigureAwait(false);
        await _claim.ReleaseAsync().ConfigureAwait(false);
        _lost.Dispose();
        _releasing.Dispose();
    }

    private async Task KeepAsync()
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(Lost, _releasing.Token);
        var pause = _claim.Lease / RenewalsInLease;
        while (true)
        {
            try
            {
                await Task.Delay(pause, _clock, ending.Token).ConfigureAwait(false);
                var sentAt = _clock.GetTimestamp();
                if (!await _claim.KeepAsync(ending.Token).ConfigureAwait(false))
                {
                    await _lost.CancelAsync().ConfigureAwait(false);
                    return;
                }

                _lost.CancelAfter(RemainingSince(sentAt));

                // A renewal that has waited for a failover leaves little of its lease.
                var interval = _claim.Lease / RenewalsInLease;
                pause = _clock.GetElapsedTime(sentAt) > interval ? TimeSpan.Zero : interval;
            }
            catch (RedisException)
            {
                pause = _claim.Lease / RetriesInLease;
            }
            catch (Exception exception) when (exception is OperationCanceledException or ObjectDisposedException)
            {
                // It is lost or being released; or the connection is closed, and the timer tells when it is lost.
                return;
            }
        }
    }

    private TimeSpan RemainingSince(long sentAt)
    {
        var remaining = _claim.Lease - (_claim.Lease / SafetyPart) - _clock.GetElapsedTime(sentAt);
        return remaining > TimeSpan.Zero ? remaining : TimeSpan.Zero;
    }
}
