namespace RedisLib.Modes.Sentinel;

/// <summary>
/// Tracks write fences that couldn't be removed at the end of a failover, because the master was unresponsive or might have been replaced.
/// Removal is retried each time the topology is checked.
/// </summary>
internal sealed class RemainingFences : IAsyncDisposable
{
    /// <summary>
    /// The lock that prevents fence removal during a failover. Removing an old fence would also lift the fence that protects the current
    /// failover.
    /// </summary>
    private readonly SemaphoreSlim _turn = new(1, 1);
    private readonly CancellationTokenSource _ending = new();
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
    public void BeginToRemove()
    {
        if (Newest().Length > 0 && _turn.Wait(0, CancellationToken.None))
        {
            _removal = RemoveAsync();
        }
    }

    /// <summary>Prevents fences from being removed until the returned object is disposed.</summary>
    public async Task<IDisposable> HoldAsync(CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken).ConfigureAwait(false);
        return new Hold(_turn);
    }

    public async ValueTask DisposeAsync()
    {
        await _ending.CancelAsync().ConfigureAwait(false);
        await _removal.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _ending.Dispose();
    }

    private async Task RemoveAsync()
    {
        try
        {
            foreach (var fence in Newest())
            {
                if (await fence.TryRemoveAsync(_ending.Token).ConfigureAwait(false))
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
            _turn.Release();
        }
    }

    /// <summary>
    /// Returns the newest fence for each master. Fences are removed newest first, because the oldest fence holds the original settings.
    /// </summary>
    private WriteFence[] Newest()
    {
        lock (_gate)
        {
            return [.. _fences.GroupBy(fence => fence.Master).Select(ofMaster => ofMaster.Last())];
        }
    }

    private sealed class Hold(SemaphoreSlim turn) : IDisposable
    {
        public void Dispose() => turn.Release();
    }
}
