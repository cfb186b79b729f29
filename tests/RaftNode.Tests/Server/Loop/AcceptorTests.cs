using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using RaftNode.Network;
using RaftNode.Server.Acl;
using RaftNode.Server.Configuration;
using RaftNode.Server.Loop;
using RaftNode.Server.Sessions;
using RaftNode.Store.Keys;
using RaftNode.Telemetry.Metrics;
using RaftNode.Tests.Raft.Transport;
using RaftNode.Tests.Store;
using TestServers;

namespace RaftNode.Tests.Server.Loop;

public sealed class AcceptorTests
{
    /// <summary>An address that can't be bound because it is reserved for documentation (RFC 5737).</summary>
    private static readonly BindAddress UnavailableAddress = new(IPAddress.Parse("192.0.2.1"), "192.0.2.1");

    private static Authentication NoAuthentication =>
        new(new UserTable(), new DenialLog(new(), new StoreState(new RecordedEvents())), new());

    [Fact]
    public void The_acceptor_can_rebind_after_both_a_rebind_and_its_rollback_failed()
    {
        var network = INetwork.Default;
        using var poller = network.CreatePoller();
        var settings = new ServerSettings { Port = FreePorts.Next() };
        using var acceptor = new Acceptor(
            network, poller, new SessionTable(), settings, new ServerStatistics(), new StoreState(new RecordedEvents()), NoAuthentication,
            NullLogger.Instance);
        acceptor.Listen();
        settings.Bind = [UnavailableAddress];
        Assert.Throws<SocketException>(() => acceptor.Rebind([UnavailableAddress], settings.Port));

        acceptor.Rebind([BindAddress.Loopback], settings.Port);

        using var client = new TcpClient("127.0.0.1", settings.Port);
        Assert.True(client.Connected);
    }

    [Fact]
    public void A_client_that_disconnects_before_accept_is_not_counted_as_rejected()
    {
        var network = INetwork.Default;
        using var poller = network.CreatePoller();
        var settings = new ServerSettings { Port = FreePorts.Next() };
        var (sessions, statistics, log) = (new SessionTable(), new ServerStatistics(), new RecordedLog());
        using var acceptor = new Acceptor(
            network, poller, sessions, settings, statistics, new StoreState(new RecordedEvents()), NoAuthentication, log);
        acceptor.Listen();

        using (var client = new TcpClient("127.0.0.1", settings.Port) { LingerState = new LingerOption(enable: true, seconds: 0) })
        {
            // With a linger time of zero, closing the socket resets the connection.
        }

        var ready = new (int Token, Readiness)[1];
        Assert.Equal(1, poller.Wait(ready, milliseconds: 10_000));
        acceptor.Accept(ready[0].Token);

        // The runtime caches the address from accept, so a portable socket is still admitted as local and is closed on its first read.
        var admitted = Platform.UsesLinuxCalls ? 0 : 1;
        Assert.Empty(log.Lines);
        Assert.Equal((admitted, 1, 0), (sessions.Count, statistics.Connections, statistics.RejectedConnections));
    }
}
