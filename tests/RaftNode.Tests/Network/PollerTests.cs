using System.Net;
using System.Net.Sockets;
using System.Runtime.Versioning;
using RaftNode.Network;
using RaftNode.Network.Linux;
using RaftNode.Network.Portable;
using TestServers;

namespace RaftNode.Tests.Network;

/// <summary>Tests the Linux poller and the portable poller with real sockets.</summary>
[SupportedOSPlatform("linux")]
public sealed class PollerTests
{
    /// <summary>A generous timeout, in milliseconds. A wait that reaches it indicates a failure.</summary>
    private const int TimeoutMs = 10_000;

    private const int Token = 7;

    public static TheoryData<string> Networks { get; } = new(nameof(LinuxNetwork), nameof(PortableNetwork));

    [Theory]
    [MemberData(nameof(Networks))]
    public void A_socket_is_readable_only_when_data_is_available(string name)
    {
        var network = CreateNetwork(name);
        using var poller = network.CreatePoller();
        var (near, far) = Connect(network);
        using (near)
        using (far)
        {
            poller.Add(near, Token);
            var ready = new (int, Readiness)[4];
            Assert.Equal(0, poller.Wait(ready, 0));
            Assert.Equal(-1, near.Receive(new byte[8]));

            far.Send("abc"u8);

            Assert.Equal(1, poller.Wait(ready, TimeoutMs));
            Assert.Equal((Token, Readiness.Read), ready[0]);
            Assert.Equal(3, near.Receive(new byte[8]));
            Assert.Equal(0, poller.Wait(ready, 0));
        }
    }

    [Theory]
    [MemberData(nameof(Networks))]
    public void A_socket_is_readable_when_the_peer_closes(string name)
    {
        var network = CreateNetwork(name);
        using var poller = network.CreatePoller();
        var (near, far) = Connect(network);
        using (near)
        {
            poller.Add(near, Token);
            far.Dispose();

            var ready = new (int, Readiness)[4];
            Assert.Equal(1, poller.Wait(ready, TimeoutMs));
            Assert.Equal((Token, Readiness.Read), ready[0]);
            Assert.Equal(0, near.Receive(new byte[8]));
        }
    }

    [Theory]
    [MemberData(nameof(Networks))]
    public void Writability_is_reported_only_while_it_is_watched(string name)
    {
        var network = CreateNetwork(name);
        using var poller = network.CreatePoller();
        var (near, far) = Connect(network);
        using (near)
        using (far)
        {
            poller.Add(near, Token);
            var block = new byte[64 * 1024];
            while (near.Send(block) > 0)
            {
            }

            poller.Watch(near, Token, Readiness.Read | Readiness.Write);
            var ready = new (int, Readiness)[4];
            Assert.Equal(0, poller.Wait(ready, 0));

            while (far.Available > 0 || poller.Wait(ready, 0) == 0)
            {
                far.Receive(block);
            }

            Assert.Equal(1, poller.Wait(ready, TimeoutMs));
            Assert.Equal((Token, Readiness.Write), ready[0]);
            poller.Watch(near, Token, Readiness.Read);
            Assert.Equal(0, poller.Wait(ready, 0));
        }
    }

    [Theory]
    [MemberData(nameof(Networks))]
    public void Ready_sockets_that_do_not_fit_in_one_wait_are_returned_by_the_next(string name)
    {
        var network = CreateNetwork(name);
        using var poller = network.CreatePoller();
        var connections = Enumerable.Range(1, 5).Select(token => (Token: token, Ends: Connect(network))).ToList();
        foreach (var (token, ends) in connections)
        {
            poller.Add(ends.Near, token);
            ends.Far.Send("a"u8);
        }

        var seen = new SortedSet<int>();
        var ready = new (int Token, Readiness)[2];
        while (seen.Count < connections.Count)
        {
            var count = poller.Wait(ready, TimeoutMs);
            Assert.InRange(count, 1, ready.Length);
            foreach (var (token, _) in ready.Take(count))
            {
                seen.Add(token);
                connections.Single(connection => connection.Token == token).Ends.Near.Receive(new byte[8]);
            }
        }

        connections.ForEach(connection =>
        {
            connection.Ends.Near.Dispose();
            connection.Ends.Far.Dispose();
        });
    }

    [Theory]
    [MemberData(nameof(Networks))]
    public void A_removed_socket_is_not_reported(string name)
    {
        var network = CreateNetwork(name);
        using var poller = network.CreatePoller();
        var (near, far) = Connect(network);
        using (near)
        using (far)
        {
            poller.Add(near, Token);
            far.Send("abc"u8);
            poller.Remove(near, Token);

            Assert.Equal(0, poller.Wait(new (int, Readiness)[4], 0));
        }
    }

    [Theory]
    [MemberData(nameof(Networks))]
    public void Wake_interrupts_one_wait_on_another_thread(string name)
    {
        using var poller = CreateNetwork(name).CreatePoller();
        var thread = new Thread(poller.Wake);
        thread.Start();

        var ready = new (int, Readiness)[4];
        var start = Environment.TickCount64;
        Assert.Equal(0, poller.Wait(ready, TimeoutMs));
        Assert.InRange(Environment.TickCount64 - start, 0, TimeoutMs - 1);
        thread.Join();
        Assert.Equal(0, poller.Wait(ready, 0));
    }

    [Theory]
    [MemberData(nameof(Networks))]
    public void A_connection_reports_its_local_and_remote_addresses(string name)
    {
        var (near, far) = Connect(CreateNetwork(name));
        using (near)
        using (far)
        {
            Assert.Equal(far.LocalEndPoint!.ToString(), near.RemoteAddress);
            Assert.Equal(far.RemoteEndPoint!.ToString(), near.LocalAddress);
            Assert.True(near.IsLoopback);
            Assert.False(near.IsUnix);
            near.KeepAlive(60);
            near.KeepAlive(int.MaxValue);
        }
    }

    [Theory]
    [MemberData(nameof(Networks))]
    public void A_Unix_socket_connection_reports_its_path(string name)
    {
        var path = Path.Combine(Path.GetTempPath(), $"{Guid.NewGuid():N}.sock");
        using var listener = CreateNetwork(name)
            .CreateListener(ListeningSocket.CreateUnix(path, UnixFileMode.UserRead | UnixFileMode.UserWrite, backlog: 1), path);
        Assert.Equal(AcceptResult.NonePending, listener.TryAccept(out _));
        using var far = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        far.Connect(new UnixDomainSocketEndPoint(path));

        Assert.Equal(AcceptResult.Accepted, listener.TryAccept(out var near));

        using (near)
        {
            Assert.Equal($"{path}:0", near!.RemoteAddress);
            Assert.True(near.IsUnix);
            Assert.True(near.IsLoopback);
        }

        File.Delete(path);
    }

    [Theory]
    [MemberData(nameof(Networks))]
    public void A_connect_completes_when_the_socket_becomes_writable(string name)
    {
        var network = CreateNetwork(name);
        using var poller = network.CreatePoller();
        using var listener = ListeningSocket.CreateTcp(new IPEndPoint(IPAddress.Loopback, 0), backlog: 1);
        listener.Blocking = true;

        using var near = network.BeginConnect((IPEndPoint)listener.LocalEndPoint!);
        poller.Add(near, Token);
        poller.Watch(near, Token, Readiness.Write);

        var ready = new (int, Readiness)[4];
        Assert.Equal(1, poller.Wait(ready, TimeoutMs));
        Assert.Equal((Token, Readiness.Write), ready[0]);
        Assert.Null(near.GetConnectError());
        near.LimitUnsent(100_000);
        using var far = listener.Accept();
        Assert.Equal(3, near.Send("abc"u8));
        Assert.Equal(3, far.Receive(new byte[8]));
        Assert.Equal(-1, near.Receive(new byte[8]));
        Assert.Equal(far.LocalEndPoint!.ToString(), near.RemoteAddress);
    }

    [Theory]
    [MemberData(nameof(Networks))]
    public void Connecting_to_a_closed_port_fails_with_connection_refused(string name)
    {
        var network = CreateNetwork(name);
        using var poller = network.CreatePoller();
        using var taken = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        taken.Bind(new IPEndPoint(IPAddress.Loopback, 0));

        using var near = network.BeginConnect((IPEndPoint)taken.LocalEndPoint!);
        poller.Add(near, Token);
        poller.Watch(near, Token, Readiness.Write);

        Assert.InRange(poller.Wait(new (int, Readiness)[4], TimeoutMs), 1, 2);
        Assert.Contains("refused", near.GetConnectError()!.Message, StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>The OS may give an outgoing connection an ephemeral port that a node later needs to listen on.</summary>
    /// <remarks>The test retries because another process's connection may share the same port and prevent the bind.</remarks>
    [Theory]
    [MemberData(nameof(Networks))]
    public Task A_server_can_listen_on_the_local_port_of_an_outgoing_connection(string name) => Eventually.Is(() =>
    {
        using var other = ListeningSocket.CreateTcp(new IPEndPoint(IPAddress.Loopback, 0), backlog: 1);
        using var near = CreateNetwork(name).BeginConnect((IPEndPoint)other.LocalEndPoint!);

        using var listener = ListeningSocket.CreateTcp(IPEndPoint.Parse(near.LocalAddress), backlog: 1);

        return near.LocalAddress == listener.LocalEndPoint!.ToString();
    });

    private static INetwork CreateNetwork(string name) => name == nameof(LinuxNetwork) ? new LinuxNetwork() : new PortableNetwork();

    internal static (INetworkSocket Near, Socket Far) Connect(INetwork network)
    {
        var socket = ListeningSocket.CreateTcp(new IPEndPoint(IPAddress.Loopback, 0), backlog: 1);
        using var listener = network.CreateListener(socket, path: null);
        var far = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        far.Connect(socket.LocalEndPoint!);
        return listener.TryAccept(out var near) == AcceptResult.Accepted
            ? (near!, far)
            : throw new InvalidOperationException("No connection was accepted.");
    }
}
