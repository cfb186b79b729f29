using System.Net;
using System.Net.Sockets;
using System.Text;
using RaftNode.Raft.Core.Messages;
using RaftNode.Raft.Transport;
using RaftNode.Raft.Transport.Codec;
using RaftNode.Raft.Transport.Framing;
using RaftNode.Raft.Transport.Handshakes;
using RaftNode.Tests.Raft.Transport.Codec;
using RaftNode.Tests.Raft.Transport.Framing;
using TestServers;

namespace RaftNode.Tests.Raft.Transport;

/// <summary>Tests how the transport rejects unauthorized peers and invalid data on real sockets.</summary>
public sealed class RefusalTests
{
    [Fact]
    public Task F10_a_member_with_another_secret_is_refused_with_a_reason_at_both_ends() =>
        IsRefused(settings => settings with { Secret = Encoding.UTF8.GetBytes("another") }, "Secret", "have different values for raft.secret");

    [Fact]
    public Task F10_a_member_of_another_cluster_is_refused_with_a_reason_at_both_ends() =>
        IsRefused(settings => settings with { Cluster = "another" }, "Cluster", "belong to different Raft groups");

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Either_end_refuses_a_version_that_cannot_read_the_data_of_the_group(bool isDialer)
    {
        using var one = new TransportNode(1);
        using var two = new TransportNode(2);
        one.Post(transport => transport.RequireVersion(ProtocolVersions.Newest + 1));
        Assert.False(one.IsConnectedWith(2));

        (isDialer ? one : two).SetMembers(TransportNodes.Members(one, two));

        const string Words = "(Version): the group requires protocol version 5, but node 2 uses 4";
        await Eventually.Is(() => one.Log.Has("PeerRefused", Words) && two.Log.Has("RefusedByPeer", Words));
        Assert.False(one.Log.Has("MemberConnected"));
    }

    [Fact]
    public async Task J11_who_replaces_a_member_at_its_address_is_not_given_what_was_meant_for_that_one()
    {
        using var one = new TransportNode(1);
        var two = new TransportNode(2);
        await TransportNodes.IntroduceAsync(one, two);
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
    public async Task B19_two_processes_that_call_themselves_the_same_member_are_not_both_let_in()
    {
        using var one = new TransportNode(1);
        using var two = new TransportNode(2);
        await TransportNodes.IntroduceAsync(one, two);

        using var copy = new TransportNode(2);
        copy.SetMembers(TransportNodes.Members(one));

        await Eventually.Is(() => copy.Log.Has("RefusedByPeer", "another process is already connected to node 1 as node 2"));
        Assert.True(one.Log.Has("PeerRefused", "another process is already connected to node 1 as node 2"));
        Assert.True(one.IsConnectedWith(2));
    }

    [Fact]
    public async Task B19_a_member_that_was_removed_is_refused_with_a_reason_at_both_ends()
    {
        using var one = new TransportNode(1);
        using var two = new TransportNode(2);
        one.SetMembers(TransportNodes.Members([(1UL, one.Port)], retired: 2));

        two.SetMembers(TransportNodes.Members(one, two));

        await Eventually.Is(() => two.Log.Has("RefusedByPeer", "node 2 was removed from the group"));
        await Eventually.Is(() => one.Log.Has("PeerRefused", "node 2 was removed from the group"));
    }

    [Fact]
    public async Task B19_who_is_no_member_is_refused_and_shown_out_where_all_members_are_known()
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
    public async Task J11_F10_a_message_in_the_name_of_another_member_closes_the_connection()
    {
        using var one = new TransportNode(1);
        foreach (var forged in new RaftMessage[] { new HeartbeatRequest(3, 1, 5, 0, 1), new HeartbeatRequest(2, 3, 5, 0, 1) })
        {
            using var raw = new RawPeer(one.Port, id: 2, target: 1).Prove();
            raw.Socket.Send(FrameStreams.Frame(FrameKind.Message, SomeMessages.BytesOf(MessageCodec.Encode(forged))));
            raw.ReceiveToTheEnd();
        }

        Assert.Empty(one.Received);
        await Eventually.Is(() => one.Log.Has("PeerProtocolBroken", "Unexpected message from node 3 to node 1"));
        await Eventually.Is(() => one.Log.Has("PeerProtocolBroken", "Unexpected message from node 2 to node 3"));
    }

    [Fact]
    public async Task F10_garbage_is_answered_with_the_end_of_the_connection_and_disturbs_nobody()
    {
        using var one = new TransportNode(1);
        using var two = new TransportNode(2);
        await TransportNodes.IntroduceAsync(one, two);

        for (var seed = 0; seed < 50; seed++)
        {
            using var raw = new RawPeer(one.Port, id: 3, target: 1);
            if (seed % 2 == 0)
            {
                raw.Prove();
            }

            raw.Socket.Send(FrameStreams.Random(new Random(seed), 1000));
            raw.ReceiveToTheEnd();
        }

        Assert.True(one.Log.Has("PeerProtocolBroken"));
        Assert.Equal(0, one.StatisticsOf(2)!.Errors);
        two.Send(new HeartbeatRequest(2, 1, 5, 0, 1));
        await Eventually.Is(() => !one.Received.IsEmpty);
    }

    [Fact]
    public async Task F10_those_who_connect_and_say_nothing_keep_no_member_out()
    {
        using var one = new TransportNode(1);
        using var two = new TransportNode(2);
        var silent = Enumerable.Range(0, 200).Select(_ => Connect(one.Port)).ToList();

        await TransportNodes.IntroduceAsync(one, two);

        silent.ForEach(socket => socket.Dispose());
    }

    [Fact]
    public void F10_of_many_who_connect_and_say_nothing_the_oldest_are_closed()
    {
        using var one = new TransportNode(1, change: settings => settings with { MaxUnproven = 5, ConnectTimeout = TimeSpan.FromMinutes(5) });
        var silent = Enumerable.Range(0, 20).Select(_ => Connect(one.Port)).ToList();

        foreach (var oldest in silent.Take(15))
        {
            oldest.ReceiveTimeout = 10_000;
            Assert.Equal(0, oldest.Receive(new byte[1]));
        }

        Assert.All(silent.Skip(15), socket => Assert.False(socket.Poll(0, SelectMode.SelectRead)));
        silent.ForEach(socket => socket.Dispose());
    }

    [Fact]
    public async Task F10_whoever_proves_nothing_is_closed_after_a_while()
    {
        using var one = new TransportNode(1, change: settings => settings with { ConnectTimeout = TimeSpan.FromMilliseconds(200) });
        using var silent = Connect(one.Port);
        silent.ReceiveTimeout = 10_000;

        Assert.Equal(0, silent.Receive(new byte[1]));
        await Eventually.Is(() => one.Log.Has("MemberDisconnected", "connection setup timed out after 0.2 seconds"));
    }

    [Fact]
    public async Task A_connection_that_the_other_end_has_closed_by_half_is_closed()
    {
        using var one = new TransportNode(1);
        using var raw = new RawPeer(one.Port, id: 2, target: 1).Prove();
        raw.Socket.Send(FrameStreams.Frame(FrameKind.Message, SomeMessages.BytesOf(MessageCodec.Encode(new HeartbeatRequest(2, 1, 5, 0, 1)))));

        raw.Socket.Shutdown(SocketShutdown.Send);

        raw.ReceiveToTheEnd();
        Assert.Single(one.Received);
        await Eventually.Is(() => one.StatisticsOf(2) is null);
    }

    [Fact]
    public void A_member_that_connects_again_takes_the_place_of_its_earlier_connection()
    {
        using var one = new TransportNode(1);
        var instance = Guid.NewGuid();
        using var earlier = new RawPeer(one.Port, id: 2, target: 1, instance).Prove();
        using var later = new RawPeer(one.Port, id: 2, target: 1, instance).Prove();

        earlier.ReceiveToTheEnd();
        one.Send(new HeartbeatRequest(1, 2, 5, 0, 1));
        while (later.End.Messages.Count == 0)
        {
            later.Receive();
        }

        Assert.Empty(earlier.End.Messages);
    }

    private static async Task IsRefused(Func<TransportSettings, TransportSettings> change, string reason, string words)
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
