using System.Net;
using System.Net.Sockets;
using RedisLib;
using RedisTopologies.Hosting.Network.Relay;

namespace RedisTopologies.Hosting.Control.Routing;

/// <summary>
/// A TCP proxy that forwards connections to the current primary, for clients that aren't topology-aware. When the primary changes, the
/// relay closes client connections so that clients reconnect to the new primary.
/// </summary>
internal sealed class PrimaryRelay(PrimaryLocator locator, TimeProvider time) : IDisposable
{
    /// <summary>The interval at which the relay checks which node is the primary while clients are connected.</summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// The maximum time that a new client waits for a responsive primary. Failovers normally take less than five seconds.
    /// </summary>
    private static readonly TimeSpan PrimaryTimeout = TimeSpan.FromSeconds(15);

    /// <summary>The rule for requests that wait for a primary. They are discarded if the client gives up.</summary>
    private static readonly LinkRule Waiting = LinkRule.Held with { DiscardsOnClose = true };

    private readonly Lock _gate = new();
    private readonly Dictionary<RelayConnection, RedisEndpoint> _clients = [];
    private readonly SemaphoreSlim _checking = new(1, 1);
    private readonly SemaphoreSlim _pausing = new(1, 1);
    private readonly SemaphoreSlim _clientArrived = new(0);
    private volatile TaskCompletionSource _routeChanged = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile RelayRoute _route = new();
    private RelayListener? _listener;
    private long _checksStarted;

    /// <inheritdoc cref="RelayConnection.Origins"/>
    public RelayOrigins? Origins { get; init; }

    /// <summary>
    /// Starts listening on the loopback addresses and, optionally, on an address for containers. The relay runs until the token is
    /// canceled.
    /// </summary>
    /// <exception cref="SocketException">The port is in use.</exception>
    public void Start(int port, IPAddress? containerAddress, CancellationToken cancellationToken)
    {
        // Some clients resolve localhost to ::1 and don't fall back to IPv4.
        IPAddress[] addresses = [IPAddress.Loopback, IPAddress.IPv6Loopback, containerAddress ?? IPAddress.Loopback];
        _listener = new RelayListener(port, addresses, client => ServeAsync(client, cancellationToken), time, cancellationToken);
        _listener.Open();
        _ = MonitorAsync(_listener, cancellationToken);
        _ = RememberPrimaryAsync(_listener, cancellationToken);
    }

    /// <summary>Pauses client requests while a planned failover runs.</summary>
    /// <remarks>
    /// The paused requests never reach the old primary, so clients don't receive <c>READONLY</c> or <c>MOVED</c> errors, and a request that
    /// is resent after reconnecting runs only once.
    /// </remarks>
    public async Task PauseDuringAsync(Func<Task> failover, CancellationToken cancellationToken)
    {
        await _pausing.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await CheckAsync(cancellationToken).ConfigureAwait(false);
            Update(route => route with { IsPaused = true });
            await failover().ConfigureAwait(false);
            await CheckAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            Update(route => route with { IsPaused = false });
            _pausing.Release();
        }
    }

    public void Dispose() => _listener?.Dispose();

    private static void Apply(RelayConnection client, RelayAction action)
    {
        client.Requests.Rule = action == RelayAction.Forward ? LinkRule.Open : Waiting;
        if (action == RelayAction.Close)
        {
            client.Close();
        }
    }

    /// <summary>Updates the route and applies the change to all open connections.</summary>
    private void Update(Func<RelayRoute, RelayRoute> change)
    {
        lock (_gate)
        {
            if (change(_route) is var route && route != _route)
            {
                _route = route;
                foreach (var (client, node) in _clients)
                {
                    Apply(client, route.ActionFor(node));
                }

                Interlocked.Exchange(ref _routeChanged, new(TaskCreationOptions.RunContinuationsAsynchronously)).SetResult();
            }
        }
    }

    private async Task ServeAsync(RelayConnection client, CancellationToken cancellationToken)
    {
        client.Origins = Origins;
        if (_clientArrived.CurrentCount == 0)
        {
            _clientArrived.Release();
        }

        var expected = _route switch
        {
            { Target: null } => locator.LastObserved,
            { AcceptsClients: true, Target: var target } => target,
            _ => null,
        };
        await CheckAsync(cancellationToken).ConfigureAwait(false);

        // A client that has given up looks the same as one that has only finished sending. If the same primary was available before and
        // after the check, both reach it, as they would over a direct connection. Otherwise, neither does.
        if (_route is not { AcceptsClients: true } route || route.Target != expected)
        {
            client.Requests.Rule = Waiting;
        }

        try
        {
            await client.ForwardAsync(token => AssignPrimaryAsync(client, token)).ConfigureAwait(false);
        }
        finally
        {
            lock (_gate)
            {
                _clients.Remove(client);
            }
        }
    }

    private async Task MonitorAsync(RelayListener listener, CancellationToken cancellationToken)
    {
        while (true)
        {
            await _clientArrived.WaitAsync(cancellationToken).ConfigureAwait(false);
            using var timer = new PeriodicTimer(CheckInterval, time);
            while (await timer.WaitForNextTickAsync(cancellationToken).ConfigureAwait(false) && listener.HasConnections)
            {
                await CheckAsync(cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Follows the primary while no client is connected, because it may be too busy to report its role when one arrives.</summary>
    private async Task RememberPrimaryAsync(RelayListener listener, CancellationToken cancellationToken)
    {
        while (true)
        {
            var observed = locator.WaitForObservationAsync(cancellationToken);
            Update(route => !listener.HasConnections && locator.LastObserved is { } primary ? route.To(primary) : route);
            await observed.ConfigureAwait(false);
        }
    }

    /// <summary>Waits for a primary, and applies the route to the client from then on. Returns null if there is no primary.</summary>
    private async Task<RedisEndpoint?> AssignPrimaryAsync(RelayConnection client, CancellationToken cancellationToken)
    {
        await WaitUntilAcceptingAsync(cancellationToken).WaitAsync(PrimaryTimeout, time, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();

        // If no node has replaced an unresponsive primary by now, the client waits for that primary under its own timeout.
        if (_route.Target is not { } primary)
        {
            return null;
        }

        await locator.PrepareAsync(primary, cancellationToken).ConfigureAwait(false);
        lock (_gate)
        {
            _clients.Add(client, primary);
            Apply(client, _route.ActionFor(primary));
        }

        return primary;
    }

    private async Task WaitUntilAcceptingAsync(CancellationToken cancellationToken)
    {
        for (var changed = _routeChanged; !_route.AcceptsClients; changed = _routeChanged)
        {
            await changed.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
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
                Update(await locator.LocateAsync(_route.Target, cancellationToken).ConfigureAwait(false));
            }
        }
        finally
        {
            _checking.Release();
        }
    }
}
