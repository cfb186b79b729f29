using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using StackExchange.Redis;

namespace RedisTopologies.Resilience.Connections;

/// <summary>Tracks a registered client's subscription sockets, because the client can't send QUIT on them.</summary>
internal sealed class SubscriberSockets
{
    private readonly ConditionalWeakTable<Socket, EndPoint> _sockets = [];

    public void Add(EndPoint endpoint, ConnectionType type, Socket socket) =>
        _ = type == ConnectionType.Subscription && _sockets.TryAdd(socket, endpoint);

    public void Close(EndPoint endpoint)
    {
        foreach (var (socket, _) in _sockets.Where(pair => pair.Key.Connected && pair.Value.Equals(endpoint)).ToArray())
        {
            socket.Shutdown(SocketShutdown.Both);
        }
    }
}
