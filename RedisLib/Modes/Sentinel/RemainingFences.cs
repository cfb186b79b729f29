namespace RedisLib.Modes.Sentinel;

/// <summary>
/// Fences that could not be removed when their failovers ended: their masters were silent, or it was unknown whether they had been
/// replaced. Each look at the topology tries again.
/// </summary>
internal sealed class RemainingFences : IAsyncDisposable
{
    /// <summary>
    /// Held while fences are removed, and during a failover: to remove an old fence would remove the one that protects it.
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

    /// <summary>
    /// Begins to remove those that may be removed, where neither that nor a failover is under way, and waits for nothing.
    /// </summary>
    public void BeginToRemove()
    {
        if (Newest().Length > 0 && _turn.Wait(0, CancellationToken.None))
        {
            _removal = RemoveAsync();
        }
    }

    /// <summary>Keeps them as they are until the result is disposed of.</summary>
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
            // The administrator is closed.
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>The newest fence of each master: an older one knows what the settings were before both, so its turn comes after.</summary>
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
