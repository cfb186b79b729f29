using System.Net;
using System.Net.Sockets;
using RedisLib;

namespace RedisTopologies.Hosting.Relay;

/// <summary>
/// A TCP proxy that forwards connections to the current primary, for clients that aren't topology-aware. When the primary changes, the
/// relay closes client connections so that clients reconnect to the new primary.
/// </summary>
internal sealed class PrimaryRelay : IAsyncDisposable
{
    /// <summary>The interval at which the relay checks which node is the primary while clients are connected.</summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// The maximum time that a new client waits for a primary to become available. Failovers normally take less than five seconds.
    /// </summary>
    private static readonly TimeSpan PrimaryTimeout = TimeSpan.FromSeconds(15);

    private readonly TcpRelay _relay;
    private readonly PrimaryLocator _locator;
    private readonly TimeProvider _time;
    private readonly SemaphoreSlim _checking = new(1, 1);
    private readonly SemaphoreSlim _pausing = new(1, 1);
    private long _checksStarted;

    public PrimaryRelay(PrimaryLocator locator, TimeProvider time)
    {
        _relay = new TcpRelay(FindPrimaryAsync);
        _locator = locator;
        _time = time;
    }

    /// <summary>
    /// Starts listening on the loopback addresses and, optionally, on an address for containers. The relay runs until the token is
    /// canceled.
    /// </summary>
    /// <exception cref="SocketException">The port is in use.</exception>
    public void Start(int port, IPAddress? containerAddress, CancellationToken cancellationToken)
    {
        _relay.Listen(new IPEndPoint(IPAddress.Loopback, port), cancellationToken);

        // Some clients resolve localhost to ::1 and don't fall back to IPv4.
        foreach (var address in new[] { IPAddress.IPv6Loopback, containerAddress }.OfType<IPAddress>())
        {
            try
            {
                _relay.Listen(new IPEndPoint(address, port), cancellationToken);
            }
            catch (SocketException failure) when (failure.SocketErrorCode != SocketError.AddressAlreadyInUse)
            {
                // Ignore the error. Either IPv6 is disabled, or the announced address isn't local because a router forwards it to this
                // machine.
            }
        }

        _ = MonitorAsync(cancellationToken);
    }

    /// <summary>Pauses client requests while a planned failover runs.</summary>
    /// <remarks>
    /// The paused requests never reach the old primary, so clients don't receive <c>READONLY</c> or <c>MOVED</c> errors, and a request that
    /// is resent after reconnecting runs only once.
    /// </remarks>
    public async Task<T> PauseDuringAsync<T>(Func<Task<T>> failover, CancellationToken cancellationToken)
    {
        await _pausing.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await CheckAsync(cancellationToken).ConfigureAwait(false);
            _relay.Update(route => route with { IsPaused = true });
            var result = await failover().ConfigureAwait(false);
            await CheckAsync(cancellationToken).ConfigureAwait(false);
            return result;
        }
        finally
        {
            _relay.Update(route => route with { IsPaused = false });
            _pausing.Release();
        }
    }

    public ValueTask DisposeAsync()
    {
        _relay.Dispose();
        return _locator.DisposeAsync();
    }

    private async Task MonitorAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(CheckInterval, _time);
        while (await timer.WaitForNextTickAsync(cancellationToken).ConfigureAwait(false))
        {
            if (_relay.HasClients)
            {
                await CheckAsync(cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private async Task<RedisEndpoint?> FindPrimaryAsync(CancellationToken cancellationToken)
    {
        var start = _time.GetTimestamp();
        await CheckAsync(cancellationToken).ConfigureAwait(false);
        while (_time.GetElapsedTime(start) < PrimaryTimeout)
        {
            if (_relay.Route is { AcceptsClients: true, Target: { } primary })
            {
                await _locator.PrepareAsync(primary, cancellationToken).ConfigureAwait(false);
                return primary;
            }

            await Task.Delay(CheckInterval, _time, cancellationToken).ConfigureAwait(false);
        }

        return null;
    }

    /// <summary>
    /// Checks which node is the primary and updates the route. Concurrent callers can share a check, provided that it starts after their
    /// call.
    /// </summary>
    private async Task CheckAsync(CancellationToken cancellationToken)
    {
        var startedBefore = Volatile.Read(ref _checksStarted);
        await _checking.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            if (Interlocked.CompareExchange(ref _checksStarted, startedBefore + 1, startedBefore) == startedBefore)
            {
                _relay.Update(await _locator.LocateAsync(cancellationToken).ConfigureAwait(false));
            }
        }
        finally
        {
            _checking.Release();
        }
    }
}
