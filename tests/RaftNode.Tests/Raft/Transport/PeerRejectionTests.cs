using System.Net;
using System.Net.Sockets;
using System.Text;
using RaftNode.Raft.Core.Messages;
using RaftNode.Raft.Transport;
using RaftNode.Raft.Transport.Codec;
using RaftNode.Raft.Transport.Framing;
using RaftNode.Tests.Raft.Transport.Codec;
using RaftNode.Tests.Raft.Transport.Framing;
using TestServers;

namespace RaftNode.Tests.Raft.Transport;

/// <summary>Tests how the transport rejects unauthorized peers and invalid data on real sockets.</summary>
public sealed class PeerRejectionTests
{
    [Fact]
    public Task F10_a_peer_with_the_wrong_secret_is_rejected_and_both_ends_log_the_reason() =>
        AssertRejectedAsync(
            settings => settings with { Secret = Encoding.UTF8.GetBytes("another") }, "Secret", "have different values for raft.secret");

    [Fact]
    public Task F10_a_peer_from_another_cluster_is_rejected_and_both_ends_log_the_reason() =>
        AssertRejectedAsync(settings => settings with { Cluster = "another" }, "Cluster", "belong to different Raft groups");

    [Fact]
    public async Task J11_a_node_that_reuses_an_address_does_not_receive_messages_for_the_previous_node()
    {
        using var one = new TransportNode(1);
        var two = new TransportNode(2);
        await TransportNodes.ConnectAllAsync(one, two);
        two.Dispose();

        using var three = new TransportNode(3, two.Port);
        one.Send(new VoteRequest(1, 2, 5, default, IsTransfer: false));
        await Eventually.Is(() => one.Log.Has("RefusedByPeer", "expected node 2 at this address, but found node 3"));
        await Eventually.Is(() => three.Log.Has("PeerRefused", "expected node 2 at this address, but found node 3"));
        Assert.False(one.IsConnectedWith(2));

        one.SetMembers(TransportNodes.Members([(1UL, one.Port), (3UL, three.Port)], retired: 2));
        one.Send(new VoteRequest(1, 3, 6, default, IsTransfer: false));
        await Eventually.Is(() => !three.Received.IsEmpty);
        Assert.All(three.Received, message => Assert.Equal(3UL, message.To));
    }

    [Fact]
    public async Task B19_a_second_process_with_the_same_node_ID_is_rejected()
    {
        using var one = new TransportNode(1);
        using var two = new TransportNode(2);
        await TransportNodes.ConnectAllAsync(one, two);

        using var copy = new TransportNode(2);
        copy.SetMembers(TransportNodes.Members(one));

        await Eventually.Is(() => copy.Log.Has("RefusedByPeer", "another process is already connected to node 1 as node 2"));
        Assert.True(one.Log.Has("PeerRefused", "another process is already connected to node 1 as node 2"));
        Assert.True(one.IsConnectedWith(2));
    }

    [Fact]
    public async Task B19_a_removed_node_is_rejected_and_both_ends_log_the_reason()
    {
        using var one = new TransportNode(1);
        using var two = new TransportNode(2);
        one.SetMembers(TransportNodes.Members([(1UL, one.Port)], retired: 2));

        two.SetMembers(TransportNodes.Members(one, two));

        await Eventually.Is(() => two.Log.Has("RefusedByPeer", "node 2 was removed from the group"));
        await Eventually.Is(() => one.Log.Has("PeerRefused", "node 2 was removed from the group"));
    }

    [Fact]
    public async Task B19_an_unknown_node_is_disconnected_once_the_membership_is_known_to_be_current()
    {
        using var one = new TransportNode(1);
        using var two = new TransportNode(2);
        one.SetMembers(TransportNodes.Members(one));
        two.SetMembers(TransportNodes.Members(one, two));
        await Eventually.Is(() => two.IsConnectedWith(1));

        one.SetMembers(TransportNodes.Members(one), areLatest: true);

        await Eventually.Is(() => two.Log.Has("RefusedByPeer", "node 1 doesn't know node 2"));
        await Eventually.Is(() => one.Log.Has("PeerRefused", "node 1 doesn't know node 2"));
        Assert.False(two.IsConnectedWith(1));
        one.SetMembers(TransportNodes.Members(one, two), areLatest: true);
        await Eventually.Is(() => two.IsConnectedWith(1));
    }

    [Fact]
    public async Task J11_F10_a_message_with_the_wrong_sender_or_recipient_closes_the_connection()
    {
        using var one = new TransportNode(1);
        foreach (var forged in new RaftMessage[] { new HeartbeatRequest(3, 1, 5, 0, 1), new HeartbeatRequest(2, 3, 5, 0, 1) })
        {
            using var raw = new RawPeer(one.Port, id: 2, target: 1).Authenticate();
            raw.Socket.Send(FrameStreams.Frame(FrameKind.Message, SampleMessages.ToBytes(MessageCodec.Encode(forged))));
            raw.ReceiveUntilClosed();
        }

        Assert.Empty(one.Received);
        await Eventually.Is(() => one.Log.Has("PeerProtocolBroken", "Unexpected message from node 3 to node 1"));
        await Eventually.Is(() => one.Log.Has("PeerProtocolBroken", "Unexpected message from node 2 to node 3"));
    }

    [Fact]
    public async Task F10_garbage_closes_the_connection_without_affecting_other_peers()
    {
        using var one = new TransportNode(1);
        using var two = new TransportNode(2);
        await TransportNodes.ConnectAllAsync(one, two);

        for (var seed = 0; seed < 50; seed++)
        {
            using var raw = new RawPeer(one.Port, id: 3, target: 1);
            if (seed % 2 == 0)
            {
                raw.Authenticate();
            }

            raw.Socket.Send(FrameStreams.Random(new Random(seed), 1000));
            raw.ReceiveUntilClosed();
        }

        Assert.True(one.Log.Has("PeerProtocolBroken"));
        Assert.Equal(0, one.GetStatistics(2)!.Errors);
        two.Send(new HeartbeatRequest(2, 1, 5, 0, 1));
        await Eventually.Is(() => !one.Received.IsEmpty);
    }

    [Fact]
    public async Task F10_idle_unauthenticated_connections_do_not_lock_out_peers()
    {
        using var one = new TransportNode(1);
        using var two = new TransportNode(2);
        var idle = Enumerable.Range(0, 200).Select(_ => Connect(one.Port)).ToList();

        await TransportNodes.ConnectAllAsync(one, two);

        idle.ForEach(socket => socket.Dispose());
    }

    [Fact]
    public void F10_the_oldest_unauthenticated_connections_are_closed_at_the_limit()
    {
        using var one = new TransportNode(
            1, change: settings => settings with { MaxUnauthenticated = 5, ConnectTimeout = TimeSpan.FromMinutes(5) });
        var idle = Enumerable.Range(0, 20).Select(_ => Connect(one.Port)).ToList();

        foreach (var oldest in idle.Take(15))
        {
            oldest.ReceiveTimeout = 10_000;
            Assert.Equal(0, oldest.Receive(new byte[1]));
        }

        Assert.All(idle.Skip(15), socket => Assert.False(socket.Poll(0, SelectMode.SelectRead)));
        idle.ForEach(socket => socket.Dispose());
    }

    [Fact]
    public async Task F10_an_unauthenticated_connection_is_closed_after_the_connect_timeout()
    {
        using var one = new TransportNode(1, change: settings => settings with { ConnectTimeout = TimeSpan.FromMilliseconds(200) });
        using var idle = Connect(one.Port);
        idle.ReceiveTimeout = 10_000;

        Assert.Equal(0, idle.Receive(new byte[1]));
        await Eventually.Is(() => one.Log.Has("MemberDisconnected", "connection setup timed out after 0.2 seconds"));
    }

    [Fact]
    public async Task A_half_closed_connection_is_closed()
    {
        using var one = new TransportNode(1);
        using var raw = new RawPeer(one.Port, id: 2, target: 1).Authenticate();
        raw.Socket.Send(
            FrameStreams.Frame(FrameKind.Message, SampleMessages.ToBytes(MessageCodec.Encode(new HeartbeatRequest(2, 1, 5, 0, 1)))));

        raw.Socket.Shutdown(SocketShutdown.Send);

        raw.ReceiveUntilClosed();
        Assert.Single(one.Received);
        await Eventually.Is(() => one.GetStatistics(2) is null);
    }

    [Fact]
    public void A_new_connection_from_a_peer_replaces_its_earlier_connection()
    {
        using var one = new TransportNode(1);
        var instance = Guid.NewGuid();
        using var earlier = new RawPeer(one.Port, id: 2, target: 1, instance).Authenticate();
        using var later = new RawPeer(one.Port, id: 2, target: 1, instance).Authenticate();

        earlier.ReceiveUntilClosed();
        one.Send(new HeartbeatRequest(1, 2, 5, 0, 1));
        while (later.End.Messages.Count == 0)
        {
            later.Receive();
        }

        Assert.Empty(earlier.End.Messages);
    }

    private static async Task AssertRejectedAsync(Func<TransportSettings, TransportSettings> change, string reason, string words)
    {
        using var one = new TransportNode(1);
        using var two = new TransportNode(2, change: change);
        one.SetMembers(TransportNodes.Members(one, two));

        await Eventually.Is(() => one.Log.Has("RefusedByPeer", words) && two.Log.Has("PeerRefused", words));
        Assert.True(one.Log.Has("RefusedByPeer", $"({reason})"));
        Assert.False(one.IsConnectedWith(2));

        two.SetMembers(TransportNodes.Members(one, two));
        await Eventually.Is(() => two.Log.Has("RefusedByPeer", words) && one.Log.Has("PeerRefused", words));
        Assert.Empty(one.Received);
    }

    private static Socket Connect(int port)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Connect(IPAddress.Loopback, port);
        return socket;
    }
}
