namespace RedisLib.Caching.Hybrid;

/// <summary>A distributed lock on computing a cache entry.</summary>
/// <remarks>
/// The claim is stored in the entry's own key, and its ID acts as a fencing token: the computed value is stored only if the key still holds
/// this claim. Removing or replacing the key, or letting the lease expire, therefore discards the computation in progress.
/// </remarks>
internal sealed class Claim(EntryStore entries, string key, TimeProvider clock) : IAsyncDisposable
{
    /// <summary>The maximum time for which a claim is renewed, so that a hung computation can't block its key indefinitely.</summary>
    public static readonly TimeSpan MaxComputation = TimeSpan.FromMinutes(5);

    /// <summary>
    /// The lease duration, which is how long other instances wait if the claim's owner crashes. It is long enough to survive a failover.
    /// </summary>
    public static readonly TimeSpan Lease = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The interval between lease renewals. It leaves most of the lease available in case a renewal has to wait for a failover.
    /// </summary>
    private static readonly TimeSpan RenewalInterval = Lease / 5;

    private readonly Entry _claim = Entry.NewClaim();
    private PeriodicTimer? _renewals;

    public bool IsAcquired { get; private set; }

    /// <summary>
    /// Tries to acquire the claim by replacing the entry that has the expected ID. The call can't be canceled, because that could leave an
    /// orphaned claim.
    /// </summary>
    public async Task<bool> TryAcquireAsync(string expectedId)
    {
        IsAcquired = await entries.ReplaceAsync(key, expectedId, _claim, Lease, CancellationToken.None).ConfigureAwait(false);
        if (IsAcquired)
        {
            _renewals = new PeriodicTimer(RenewalInterval, clock);
            _ = RenewAsync(_renewals);
        }

        return IsAcquired;
    }

    /// <summary>Stores the computed value if the key still holds this claim.</summary>
    public Task CompleteAsync(Entry entry, TimeSpan ttl)
    {
        IsAcquired = false;
        return entries.ReplaceAsync(key, _claim.Id, entry, ttl, CancellationToken.None);
    }

    public async ValueTask DisposeAsync()
    {
        _renewals?.Dispose();
        if (IsAcquired)
        {
            await SetLeaseAsync(TimeSpan.Zero).ConfigureAwait(false);
        }
    }

    private async Task RenewAsync(PeriodicTimer renewals)
    {
        var start = clock.GetTimestamp();
        while (await renewals.WaitForNextTickAsync().ConfigureAwait(false) && clock.GetElapsedTime(start) < MaxComputation)
        {
            await SetLeaseAsync(Lease).ConfigureAwait(false);
        }
    }

    private async Task SetLeaseAsync(TimeSpan lease)
    {
        try
        {
            await entries.ReplaceAsync(key, _claim.Id, _claim, lease, CancellationToken.None).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is RedisException or ObjectDisposedException)
        {
            // Ignore the failure. The lease expires on its own.
        }
    }
}
