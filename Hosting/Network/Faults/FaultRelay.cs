using System.Net;
using RedisLib;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Network.Containers;
using RedisTopologies.Hosting.Network.Faults.Callers;
using RedisTopologies.Hosting.Network.Relay;
using RedisTopologies.Hosting.Planning;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace RedisTopologies.Hosting.Network.Faults;

/// <summary>Listens on the announced ports of a topology's nodes, forwards connections to the nodes, and applies faults to them.</summary>
internal sealed class FaultRelay(TopologyPlan plan, ResourceNotificationService notifications, RelayOrigins origins, TimeProvider time)
    : IDisposable
{
    private readonly Lock _gate = new();
    private readonly ProcessLookup? _processes = plan.Decision.IsContainer ? null : ProcessLookup.Create(plan, notifications);
    private readonly Dictionary<IResource, ForwarderTunnel> _tunnels = [];
    private readonly HashSet<FaultConnection> _connections = [];
    private readonly Lazy<TlsTerminator> _tls = new(() => new TlsTerminator(plan.Tls!.Server));
    private ILookup<IResource, AnnouncedPort>? _ports;
    private IReadOnlyList<ActiveFault> _faults = [];
    private volatile IClientObserver? _observer;

    /// <summary>Whether new connections are identified before they are forwarded, which is needed only while there are faults.</summary>
    private bool _identifiesCallers;

    private bool _decryptsClients;

    /// <summary>Gets the number of bytes that are held back or delayed in the relay.</summary>
    public long QueuedBytes => GetConnections().Sum(one => (long)one.Connection.Requests.QueuedBytes + one.Connection.Replies.QueuedBytes);

    /// <summary>Gets the links of the connections to servers whose callers have been identified.</summary>
    public IReadOnlyList<Link> Links =>
        [.. GetConnections().Where(connection => !connection.Port.IsAgent).Select(connection => connection.Requests).OfType<Link>()];

    /// <summary>Gets the means to open a TLS session to a client port, or null if the nodes don't use TLS.</summary>
    public TlsTerminator? Tls => plan.Tls is null ? null : _tls.Value;

    /// <summary>Gets the addresses on which the announced ports listen.</summary>
    public IPAddress[] Addresses => plan.IsOnLoopback ? [plan.AnnounceAddress, IPAddress.Loopback, IPAddress.IPv6Loopback]
        : plan.Decision.IsContainer ? [AnnounceAddresses.GetPublishAddress(plan.AnnounceAddress)]
        : [plan.AnnounceAddress, IPAddress.Loopback];

    /// <summary>Creates the announced ports, which stay closed until their node starts. Canceling the token stops the relay.</summary>
    public void Start(
        Func<IRedisNodeResource, NodeAddress> getAnnounced, Func<IRedisNodeResource, NodeAddress> getDirect, CancellationToken stopping)
    {
        var ports = (
            from node in plan.Nodes
            let announced = getAnnounced(node)
            let direct = getDirect(node)
            from pair in announced.Ports.Zip(direct.Ports)
            select new AnnouncedPort(pair.First, Addresses, (caller, port) => ServeAsync(caller, port, owner: null), time, stopping)
            {
                Node = node,
                Target = new RedisEndpoint(direct.Host, pair.Second),
                IsBus = pair.First == announced.BusPort,
                IsAgent = pair.First == announced.AgentPort,
                IsTls = pair.First == announced.Port && plan.Tls is not null,
            }).ToLookup(IResource (port) => port.Node);
        _ports = ports;
        foreach (var node in plan.Nodes.Where(node => plan.Faults.Tunnels.ContainsKey(node.Name)))
        {
            _tunnels[node] = new(plan.Faults.Tunnels[node.Name], (caller, port) => ServeTunnelAsync(caller, port, node), time, stopping);
        }

        _ = FollowNodesAsync(ports, stopping);
    }

    /// <summary>Opens the announced ports of a node. Returns a port that is in use, or null on success.</summary>
    public int? TryOpen(IResource node) => _ports![node].FirstOrDefault(port => !port.TryOpen())?.Number;

    /// <summary>Identifies the caller of every connection, and of new connections until the faults are next set to none.</summary>
    /// <exception cref="DistributedApplicationException">The callers can't be identified on this machine.</exception>
    public async Task IdentifyCallersAsync(CancellationToken cancellationToken)
    {
        try
        {
            await (_processes?.VerifyAsync(cancellationToken) ?? Task.CompletedTask).ConfigureAwait(false);
            lock (_gate)
            {
                _identifiesCallers = true;
            }

            await Task.WhenAll(GetConnections().Select(connection => connection.IdentifyAsync())).ConfigureAwait(false);
        }
        catch (IOException failure)
        {
            throw new DistributedApplicationException(
                $"Network faults aren't available for {plan.Name} because the relay can't tell which node opened a connection: "
                + failure.Message,
                failure);
        }
    }

    /// <summary>Replaces the active faults. <see cref="IdentifyCallersAsync"/> must be called before a fault is added.</summary>
    /// <param name="faults">The faults.</param>
    /// <param name="decryptsClients">Whether to decrypt all client connections, even if no fault reads them yet.</param>
    public void Apply(IReadOnlyList<ActiveFault> faults, bool decryptsClients)
    {
        lock (_gate)
        {
            static bool ClosesPorts(ActiveFault active) => active.Fault is ClientFault.Refusal { ClosesPorts: true };
            if (faults.Any(ClosesPorts) is var isRefusing && isRefusing != _faults.Any(ClosesPorts))
            {
                _ports!.SelectMany(node => node).Where(port => !port.IsForPeers).ToList().ForEach(port => port.SetRefusing(isRefusing));
            }

            var injected = faults.Except(_faults).Select(active => active.Fault).ToList();
            (_faults, _decryptsClients) = (faults, decryptsClients);
            _identifiesCallers = faults.Count > 0 || decryptsClients || _observer is not null;
            foreach (var connection in _connections)
            {
                connection.Apply(faults);
                injected.ForEach(connection.OnInjected);
                if (connection.NeedsDecryption(decryptsClients))
                {
                    // The relay can decrypt only a session whose handshake it has performed, so make the client reconnect.
                    connection.Connection.Close();
                }
            }
        }
    }

    /// <summary>Closes all client connections, and reports new ones to an observer until <see cref="EndObservation"/>.</summary>
    /// <inheritdoc cref="IdentifyCallersAsync" path="/exception"/>
    public async Task ObserveClientsAsync(IClientObserver observer, CancellationToken cancellationToken)
    {
        await IdentifyCallersAsync(cancellationToken).ConfigureAwait(false);
        SetObserver(observer);
    }

    /// <summary>Closes the observed connections, and forwards new ones to the nodes again.</summary>
    public void EndObservation() => SetObserver(observer: null);

    /// <summary>Resets the identified connections to and from a node, and returns how many were to servers.</summary>
    public int Reset(string node)
    {
        var connections = Array.FindAll(GetConnections(), connection => connection.Requests?.Touches(node) == true);
        Array.ForEach(connections, connection => connection.Connection.Reset());
        return connections.Count(connection => !connection.Port.IsAgent);
    }

    public void Dispose()
    {
        _ports?.SelectMany(node => node).ToList().ForEach(port => port.Dispose());
        _tunnels.Values.ToList().ForEach(tunnel => tunnel.Dispose());
        if (_tls.IsValueCreated)
        {
            _tls.Value.Dispose();
        }
    }

    /// <summary>Closes the ports of each node that exits. A late notification is corrected by the next one.</summary>
    private async Task FollowNodesAsync(ILookup<IResource, AnnouncedPort> ports, CancellationToken stopping)
    {
        await foreach (var update in notifications.WatchAsync(stopping).ConfigureAwait(false))
        {
            _tunnels.GetValueOrDefault(update.Resource)?.Follow(update.Snapshot);
            if (KnownResourceStates.TerminalStates.Contains(update.Snapshot.State?.Text))
            {
                ports[update.Resource].ToList().ForEach(port => port.Close());
            }
            else if (update.Snapshot.State?.Text == KnownResourceStates.Running && TryOpen(update.Resource) is not null)
            {
                ports[update.Resource].ToList().ForEach(port => port.CloseUntilNodeListens());
            }
        }
    }

    private void SetObserver(IClientObserver? observer)
    {
        lock (_gate)
        {
            if (_observer != observer)
            {
                _connections.Where(connection => connection.IsClient).ToList().ForEach(client => client.Connection.Close());
            }

            _observer = observer;
            Apply(_faults, _decryptsClients);
        }
    }

    private FaultConnection[] GetConnections()
    {
        lock (_gate)
        {
            return [.. _connections];
        }
    }

    /// <summary>Serves a connection that a container node opened. A reset takes the place of a refusal by a closed port.</summary>
    private Task ServeTunnelAsync(RelayConnection accepted, int number, IRedisNodeResource owner)
    {
        if (_ports!.SelectMany(node => node).FirstOrDefault(port => port.Number == number) is { IsOpen: true } open)
        {
            return ServeAsync(accepted, open, owner);
        }

        accepted.Reset();
        return Task.CompletedTask;
    }

    /// <summary>Forwards a connection to a node until it ends.</summary>
    /// <param name="accepted">The connection.</param>
    /// <param name="port">The port that the caller connected to.</param>
    /// <param name="owner">The node whose tunnel the connection arrived through, or null if it arrived on the port itself.</param>
    private async Task ServeAsync(RelayConnection accepted, AnnouncedPort port, IRedisNodeResource? owner)
    {
        using var connection = new FaultConnection(accepted, port, () => IdentifyAsync(accepted, port, owner))
        {
            Origin = origins.Trace(accepted),
        };
        if (!TryAdd(connection))
        {
            await connection.IdentifyAsync().ConfigureAwait(false);
            TryAdd(connection);
        }

        var observer = connection.IsClient ? _observer : null;
        try
        {
            await (observer?.OnOpenedAsync(connection) ?? Task.CompletedTask).ConfigureAwait(false);
            if (connection.IsRefused)
            {
                accepted.Reset();
                return;
            }

            connection.IsDecrypted |= port.IsTls && observer is not null;
            var target = observer?.GetTarget(connection) ?? port.Target;
            await accepted.ForwardAsync(target, connection.IsDecrypted ? Tls : null).ConfigureAwait(false);
            await connection.StaySilentAsync(time).ConfigureAwait(false);
        }
        finally
        {
            observer?.OnClosed(connection);
            lock (_gate)
            {
                _connections.Remove(connection);
            }
        }

        if (accepted.WasRefused)
        {
            port.CloseUntilNodeListens();
        }
    }

    /// <summary>Applies the faults to a new connection and tracks it. Returns false if its caller must be identified first.</summary>
    private bool TryAdd(FaultConnection connection)
    {
        lock (_gate)
        {
            if (_identifiesCallers && connection.Requests is null)
            {
                return false;
            }

            connection.Apply(_faults);
            connection.IsDecrypted = connection.NeedsDecryption(_decryptsClients);
            return _connections.Add(connection);
        }
    }

    private async Task<Link> IdentifyAsync(RelayConnection connection, AnnouncedPort port, IRedisNodeResource? owner)
    {
        var caller = _processes is null ? owner : await _processes.FindNodeAsync(connection.Remote, connection.Local).ConfigureAwait(false);
        var canReplicate = caller is { IsSentinel: false } && port is { Node.IsSentinel: false, IsAgent: false }
            && port.IsBus == plan.Resource.ReplicatesOverBus;
        return new Link(caller?.Name, port.Node.Name, canReplicate);
    }
}
