using System.Collections.Concurrent;
using RedisLib;
using RedisTopologies.Hosting.Drills.Timeline;
using RedisTopologies.Hosting.Experiments;
using RedisTopologies.Hosting.Network.Faults;
using RedisTopologies.Hosting.Network.Relay;

namespace RedisTopologies.Hosting.Drills.Recording;

/// <summary>Identifies the app and the process that opened a connection.</summary>
/// <param name="Traffic">The traffic of the app.</param>
/// <param name="Process">A number that identifies the process or the container.</param>
internal sealed record ClientOwner(AppTraffic Traffic, int Process);

/// <summary>Records the client connections of a topology during a drill, and directs them to the drill's servers.</summary>
/// <param name="shapes">The server's commands, keyed by uppercase name.</param>
/// <param name="findOwner">Returns the owner of a connection, or null if it isn't one of the apps.</param>
/// <param name="getServer">Returns the address to which a new connection to a port is forwarded.</param>
/// <param name="time">The clock.</param>
internal sealed class ClientRecorder(
    Dictionary<string, CommandShape> shapes,
    Func<RelayConnection, Task<ClientOwner?>> findOwner,
    Func<AnnouncedPort, RedisEndpoint> getServer,
    TimeProvider time) : IClientObserver
{
    /// <summary>The longest time that a new connection waits for its owner to be found. It's below any client's connect timeout.</summary>
    private static readonly TimeSpan MaxHold = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<FaultConnection, DrillClient> _clients = [];
    private readonly ConcurrentDictionary<int, bool> _ownPorts = [];

    /// <summary>Gets a value indicating whether a silent connection was reset in place of a TCP keepalive.</summary>
    public bool HasEmulatedKeepAlive { get; private set; }

    /// <summary>Gets a value indicating whether a server has replied to a client other than the apps.</summary>
    public bool HasUnknownClients { get; private set; }

    /// <summary>Sets whether the connection from a local port is the drill's own, and therefore isn't recorded.</summary>
    public void SetIgnored(int port, bool isIgnored) => _ownPorts[port] = isIgnored;

    public async Task OnOpenedAsync(FaultConnection connection)
    {
        if (_ownPorts.GetValueOrDefault(connection.Connection.Remote.Port))
        {
            return;
        }

        var client = _clients[connection] = new();
        var attributing = AttributeAsync(client, connection);
        connection.Connection.Requests.AddTap(chunk => client.Record(chunk, isRequest: true));
        connection.Connection.Replies.AddTap(chunk =>
        {
            // A connection that closes at once has no owner either, but it isn't served.
            if (attributing is { IsCompletedSuccessfully: true, Result: false })
            {
                HasUnknownClients = true;
            }

            return client.Record(chunk, isRequest: false);
        });

        // The owner can be found only while the connection is open.
        await ((Task)attributing).WaitAsync(MaxHold, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await (connection.IsRefused ? attributing : Task.CompletedTask).ConfigureAwait(false);
    }

    public RedisEndpoint GetTarget(FaultConnection connection)
    {
        var server = getServer(connection.Port);
        _clients.GetValueOrDefault(connection)?.Server = server;
        return server;
    }

    public void OnClosed(FaultConnection connection)
    {
        if (_clients.TryRemove(connection, out var client) && client.Owner is not null && connection.HasEmulatedKeepAlive)
        {
            HasEmulatedKeepAlive = true;
        }
    }

    /// <summary>Forgets the silent connections that their apps have closed. The relay can't see that if it drops their packets.</summary>
    public Task ForgetAbandonedAsync() => Task.WhenAll(_clients.Keys.Where(connection => connection.DropsPackets).Select(async connection =>
    {
        if (await findOwner(connection.Origin).ConfigureAwait(false) is null)
        {
            _clients.TryRemove(connection, out _);
        }
    }));

    /// <summary>Adds an app's Redis traffic since the previous call to a sample, and its new signals to a list.</summary>
    public AppSample AddTo(AppSample sample, AppTraffic app, List<Signal> signals)
    {
        var bySilence = _clients.Where(one => one.Value.Owner == app).ToLookup(one => one.Key.IsSilent);
        var (working, silent) = (bySilence[false].ToList(), bySilence[true].ToList());
        var demoted = working.FindAll(one => one.Value.Server is { } server && server != getServer(one.Key.Port));
        lock (app.Gate)
        {
            working.ForEach(one => one.Value.Tap!.CountWaiting());
            var connections = new ConnectionCounts(working.Count)
            {
                Silent = silent.Count,
                SilentSubscribers = silent.Count(one => one.Value.Tap!.Subscriptions.Any()),
                OnReplica = working.Where(one => one.Value.Tap!.IsOnReplica).Union(demoted).Count(),
                ReplicaPublishes = demoted.Sum(one => one.Value.Tap!.Publishes),
            };
            working.ForEach(one => one.Value.Tap!.Publishes = 0);
            return app.AddTo(sample with { Connections = connections }, signals);
        }
    }

    /// <summary>Returns the number of bytes that the apps have sent to a node on their open connections.</summary>
    public long GetSentBytes(string node) =>
        _clients.Where(one => one.Key.Port.Node.Name == node && one.Value.Owner is not null).Sum(one => one.Value.SentBytes);

    /// <summary>Assigns a connection to the app that opened it. Returns false if there is none.</summary>
    private async Task<bool> AttributeAsync(DrillClient client, FaultConnection connection)
    {
        var owner = await findOwner(connection.Origin).ConfigureAwait(false);
        client.SetOwner(connection.Port.Node.IsSentinel ? null : owner, shapes);
        owner?.Traffic.OnConnecting();
        return owner is not null;
    }
}
