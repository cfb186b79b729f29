namespace RedisLib.Modes.Sentinel;

/// <summary>
/// Tracks write fences that couldn't be removed at the end of a failover, because the master was unresponsive or might have been replaced.
/// Removal is retried each time the topology is checked.
/// </summary>
internal sealed class PendingFences : IAsyncDisposable
{
    /// <summary>
    /// The lock that prevents fence removal during a failover. Removing an old fence would also lift the fence that protects the current
    /// failover.
    /// </summary>
    private readonly SemaphoreSlim _removalLock = new(1, 1);
    private readonly CancellationTokenSource _closing = new();
    private readonly Lock _gate = new();
    private readonly List<WriteFence> _fences = [];
    private Task _removal = Task.CompletedTask;

    public void Add(WriteFence fence)
    {
        lock (_gate)
        {
            _fences.Add(fence);
        }
    }

    /// <summary>Starts removing eligible fences in the background, unless a removal or failover is already in progress.</summary>
    public void StartRemoval()
    {
        if (GetNewest().Length > 0 && _removalLock.Wait(0, CancellationToken.None))
        {
            _removal = RemoveAsync();
        }
    }

    /// <summary>Prevents fences from being removed until the returned object is disposed.</summary>
    public async Task<IDisposable> HoldAsync(CancellationToken cancellationToken)
    {
        await _removalLock.WaitAsync(cancellationToken).ConfigureAwait(false);
        return new Hold(_removalLock);
    }

    public async ValueTask DisposeAsync()
    {
        await _closing.CancelAsync().ConfigureAwait(false);
        await _removal.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _closing.Dispose();
    }

    private async Task RemoveAsync()
    {
        try
        {
            foreach (var fence in GetNewest())
            {
                if (await fence.TryRemoveAsync(_closing.Token).ConfigureAwait(false))
                {
                    lock (_gate)
                    {
                        _fences.Remove(fence);
                    }
                }
            }
        }
        catch (OperationCanceledException)
        {
            // The administrator is being disposed.
        }
        finally
        {
            _removalLock.Release();
        }
    }

    /// <summary>
    /// Returns the newest fence for each master. Fences are removed newest first, because the oldest fence holds the original settings.
    /// </summary>
    private WriteFence[] GetNewest()
    {
        lock (_gate)
        {
            return [.. _fences.GroupBy(fence => fence.Master).Select(ofMaster => ofMaster.Last())];
        }
    }

    private sealed class Hold(SemaphoreSlim removalLock) : IDisposable
    {
        public void Dispose() => removalLock.Release();
    }
}
