namespace RedisLib.Locks;

/// <summary>
/// Represents an acquired distributed lock, which is renewed automatically until it is disposed. See <see cref="RedisLocks"/> for the
/// guarantees that it provides.
/// </summary>
public sealed class RedisLock : IAsyncDisposable
{
    /// <summary>The number of renewals per lease period, chosen so that a failed renewal can be retried before the lease expires.</summary>
    internal const int RenewalsPerLease = 3;

    /// <summary>
    /// The number of retries per lease period after a failed renewal. Retries are frequent so that the lease is renewed soon after a
    /// failover.
    /// </summary>
    private const int RetriesPerLease = 30;

    /// <summary>
    /// The divisor for the safety margin. The lock is considered lost one tenth of the lease early, because the server's clock may run
    /// faster.
    /// </summary>
    private const int SafetyMarginDivisor = 10;

    private readonly LockClaim _claim;
    private readonly TimeProvider _clock;

    /// <summary>The source of the <see cref="Lost"/> token. Each successful renewal resets its timer.</summary>
    private readonly CancellationTokenSource _lost;
    private readonly CancellationTokenSource _releasing = new();
    private readonly Task _renewalTask;
    private int _isDisposed;

    /// <summary>Initializes an acquired lock and starts renewing it in the background.</summary>
    /// <param name="claim">The owner's claim on the lock.</param>
    /// <param name="token">The fencing token.</param>
    /// <param name="sentAt">The timestamp taken before the acquire request was sent. The lease started no earlier than this.</param>
    /// <param name="clock">The time provider.</param>
    internal RedisLock(LockClaim claim, long token, long sentAt, TimeProvider clock)
    {
        _claim = claim;
        _clock = clock;
        Token = token;
        _lost = new CancellationTokenSource(RemainingSince(sentAt), clock);
        Lost = _lost.Token;
        _renewalTask = RenewLoopAsync();
    }

    /// <summary>Gets the name of the lock.</summary>
    public string Name => _claim.Name;

    /// <summary>Gets the fencing token, which is greater than the token of every previous owner that the server knows of.</summary>
    /// <remarks>
    /// Send the token with each write to the protected resource, and have the resource reject tokens lower than the highest it has seen.
    /// This prevents writes from an owner that was paused and doesn't know that it has lost the lock. Tokens aren't consecutive, and
    /// need 64 bits.
    /// </remarks>
    public long Token { get; }

    /// <summary>
    /// Gets a token that is canceled when the lock is or may have been lost, because another owner holds it or because it couldn't be
    /// renewed for almost the entire lease. Releasing the lock doesn't cancel the token.
    /// </summary>
    public CancellationToken Lost { get; }

    /// <summary>
    /// Releases the lock if this owner still holds it. If no server responds, the method doesn't throw, and the lock is released when the
    /// lease expires.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) == 1)
        {
            return;
        }

        await _releasing.CancelAsync().ConfigureAwait(false);
        await _renewalTask.ConfigureAwait(false);
        await _claim.ReleaseAsync().ConfigureAwait(false);
        _lost.Dispose();
        _releasing.Dispose();
    }

    private async Task RenewLoopAsync()
    {
        using var stopping = CancellationTokenSource.CreateLinkedTokenSource(Lost, _releasing.Token);
        var delay = _claim.Lease / RenewalsPerLease;
        while (true)
        {
            try
            {
                await Task.Delay(delay, _clock, stopping.Token).ConfigureAwait(false);
                var sentAt = _clock.GetTimestamp();
                if (!await _claim.RenewAsync(stopping.Token).ConfigureAwait(false))
                {
                    await _lost.CancelAsync().ConfigureAwait(false);
                    return;
                }

                _lost.CancelAfter(RemainingSince(sentAt));

                // If the renewal was delayed, for example by a failover, much of the new lease is already used up. Renew again immediately.
                var interval = _claim.Lease / RenewalsPerLease;
                delay = _clock.GetElapsedTime(sentAt) > interval ? TimeSpan.Zero : interval;
            }
            catch (RedisException)
            {
                delay = _claim.Lease / RetriesPerLease;
            }
            catch (Exception exception) when (exception is OperationCanceledException or ObjectDisposedException)
            {
                // The lock was lost or is being released, or the connection was disposed. In the last case, the timer cancels Lost.
                return;
            }
        }
    }

    private TimeSpan RemainingSince(long sentAt)
    {
        var remaining = _claim.Lease - (_claim.Lease / SafetyMarginDivisor) - _clock.GetElapsedTime(sentAt);
        return remaining > TimeSpan.Zero ? remaining : TimeSpan.Zero;
    }
}
