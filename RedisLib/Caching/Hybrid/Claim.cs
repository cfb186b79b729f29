namespace RedisLib.Caching.Hybrid;

/// <summary>
/// The lock on the computation of an entry. It is stored in the entry's own key, and its id is the fencing token: the value is stored
/// only in place of this very claim. So a removal, a replacement and the end of the lease each void a computation that is under way.
/// </summary>
internal sealed class Claim(EntryStore entries, string key, TimeProvider clock) : IAsyncDisposable
{
    /// <summary>The time for which a claim is renewed: a computation that hangs must not block its key for ever.</summary>
    public static readonly TimeSpan MaxComputation = TimeSpan.FromMinutes(5);

    /// <summary>The time for which other instances wait for a dead owner. It outlasts a failover.</summary>
    public static readonly TimeSpan Lease = TimeSpan.FromSeconds(10);

    /// <summary>Leaves most of the lease for a renewal that has to wait for a master.</summary>
    private static readonly TimeSpan RenewalInterval = Lease / 5;

    private readonly Entry _claim = Entry.NewClaim();
    private PeriodicTimer? _renewals;

    public bool IsTaken { get; private set; }

    /// <summary>Takes the place of an entry, unless that has changed. It cannot be cancelled, which would leave a claim behind.</summary>
    public async Task<bool> TryTakeAsync(string expectedId)
    {
        IsTaken = await entries.ReplaceAsync(key, expectedId, _claim, Lease, CancellationToken.None).ConfigureAwait(false);
        if (IsTaken)
        {
            _renewals = new PeriodicTimer(RenewalInterval, clock);
            _ = RenewAsync(_renewals);
        }

        return IsTaken;
    }

    /// <summary>Stores the computed value, unless the claim is void.</summary>
    public Task FulfilAsync(Entry entry, TimeSpan life)
    {
        IsTaken = false;
        return entries.ReplaceAsync(key, _claim.Id, entry, life, CancellationToken.None);
    }

    public async ValueTask DisposeAsync()
    {
        _renewals?.Dispose();
        if (IsTaken)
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
            // The lease ends by itself.
        }
    }
}
