using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace RedisTopologies.Hosting.Network.Relay;

/// <summary>Traces a connection that passes through several relays in the AppHost back to the one that accepted it from the app.</summary>
internal sealed class RelayOrigins
{
    private readonly ConcurrentDictionary<int, RelayConnection> _byOutgoingPort = new();

    /// <summary>Returns the first connection in the chain that leads to a connection, which may be that connection itself.</summary>
    public RelayConnection Trace(RelayConnection connection) =>
        connection.ContainerAddress is null && _byOutgoingPort.TryGetValue(connection.Remote.Port, out var previous)
            ? Trace(previous)
            : connection;

    /// <summary>Binds a socket that isn't connected yet, and associates its port with an accepted connection. Returns the port.</summary>
    public int Add(Socket outgoing, RelayConnection accepted)
    {
        outgoing.Bind(new IPEndPoint(outgoing.AddressFamily == AddressFamily.InterNetworkV6 ? IPAddress.IPv6Any : IPAddress.Any, 0));
        var port = ((IPEndPoint)outgoing.LocalEndPoint!).Port;
        _byOutgoingPort[port] = accepted;
        return port;
    }

    public void Remove(int port, RelayConnection accepted) => _byOutgoingPort.TryRemove(new(port, accepted));
}
