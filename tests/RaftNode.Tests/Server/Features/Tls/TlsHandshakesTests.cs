using System.Net;
using System.Net.Sockets;
using RaftNode.Network;
using RaftNode.Network.Portable;
using RaftNode.Network.Tls;
using RaftNode.Server.Configuration;
using RaftNode.Server.Loop;
using TestServers;

namespace RaftNode.Tests.Server.Features.Tls;

public sealed class TlsHandshakesTests
{
    [Fact]
    public void Stalled_handshakes_are_limited_in_number_and_duration_and_each_cause_is_logged_once()
    {
        using var logs = new RecordedLogs();
        using var poller = new TlsPoller(new SelectPoller());
        using var listener = ListeningSocket.CreateTcp(new IPEndPoint(IPAddress.Loopback, 0), backlog: 8);
        using var handshakes = new TlsHandshakes(poller, new ServerSettings { MaxClients = 130 }, logs.CreateLogger(""));
        listener.Blocking = true;
        var (clients, accepted) = (new List<TcpClient>(), new List<Socket>());
        for (var i = 0; i < 132; i++)
        {
            clients.Add(new TcpClient("127.0.0.1", ((IPEndPoint)listener.LocalEndPoint!).Port));
            accepted.Add(listener.Accept());
            handshakes.Begin(new PortableSocket(accepted[i], path: null), now: 0);
        }

        handshakes.CloseTimedOut(TlsHandshakes.TimeoutMilliseconds - 1);
        Assert.Equal(accepted[..2], accepted.Where(socket => socket.SafeHandle.IsClosed));
        handshakes.CloseTimedOut(TlsHandshakes.TimeoutMilliseconds);

        Assert.All(accepted, socket => Assert.True(socket.SafeHandle.IsClosed));
        Assert.Collection(
            logs.Entries,
            line => Assert.EndsWith("the number of pending handshakes exceeds maxclients", line.Text),
            line => Assert.EndsWith("the handshake timed out after 10 seconds", line.Text));
        clients.ForEach(client => client.Dispose());
    }
}
