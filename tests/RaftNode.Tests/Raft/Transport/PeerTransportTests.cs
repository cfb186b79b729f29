using System.Runtime.Versioning;
using RaftNode.Network;
using RaftNode.Network.Linux;
using RaftNode.Network.Portable;
using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Core.Messages;
using RaftNode.Raft.Transport;
using RaftNode.Tests.Raft.Transport.Codec;
using TestServers;

namespace RaftNode.Tests.Raft.Transport;

/// <summary>Tests messaging between nodes over real sockets.</summary>
[SupportedOSPlatform("linux")]
public sealed class PeerTransportTests
{
    [Theory]
    [InlineData(nameof(LinuxNetwork))]
    [InlineData(nameof(PortableNetwork))]
    public async Task All_pairs_connect_and_messages_of_any_length_arrive_in_their_order(string name)
    {
        using var one = new TransportNode(1, network: CreateNetwork(name));
        using var two = new TransportNode(2, network: CreateNetwork(name));
        using var three = new TransportNode(3, network: CreateNetwork(name));
        TransportNode[] nodes = [one, two, three];
        await TransportNodes.ConnectAllAsync(nodes);

        const int Count = 60;
        foreach (var from in nodes)
        {
            foreach (var to in nodes.Where(node => node != from))
            {
                for (var index = 1; index <= Count; index++)
                {
                    from.Send(SampleMessages.Append(from.Id, to.Id, payloadBytes: index % 20 == 0 ? 3_000_000 : index * 1000, index));
                }
            }
        }

        await Eventually.Is(() => nodes.All(node => node.Received.Count == Count * 2), TimeSpan.FromSeconds(60));
        foreach (var (from, to) in nodes.SelectMany(from => nodes.Where(node => node != from).Select(to => (from, to))))
        {
            var indexes = to.Received.OfType<AppendRequest>().Where(message => message.From == from.Id)
                .Select(message => message.LastIndex);
            Assert.Equal(Enumerable.Range(1, Count).Select(index => (long)index), indexes);
            Assert.True(from.Log.Has("MemberConnected", $"node {to.Id}"));
        }
    }

    [Fact]
    public async Task Each_message_arrives_as_it_was_sent()
    {
        using var one = new TransportNode(1);
        using var two = new TransportNode(2);
        await TransportNodes.ConnectAllAsync(one, two);

        foreach (var message in SampleMessages.OfEachKind)
        {
            one.Send(message);
        }

        await Eventually.Is(() => two.Received.Count == SampleMessages.OfEachKind.Count);
        Assert.All(SampleMessages.OfEachKind, message => Assert.Contains(message, two.Received));
    }

    [Fact]
    public async Task J20_votes_and_heartbeats_overtake_ten_megabytes_of_entries()
    {
        using var one = new TransportNode(1, change: WithLongIdleTimeout);
        using var two = new TransportNode(2, change: WithLongIdleTimeout);
        await TransportNodes.ConnectAllAsync(one, two);

        using (two.Freeze())
        {
            one.Send(SampleMessages.Append(1, 2, payloadBytes: 10_000_000));
            await Eventually.Is(() => one.GetStatistics(2) is { WaitingBytes: > 1_000_000 and < 9_900_000 });
            one.Send(new VoteRequest(1, 2, 9, LogPosition.Origin, IsTransfer: false));
            one.Send(new HeartbeatRequest(1, 2, 9, 0, 1));
        }

        await Eventually.Is(() => two.Received.Count == 3);
        Assert.Equal(["VoteRequest", "HeartbeatRequest", "AppendRequest"], two.Received.Select(message => message.GetType().Name));
    }

    [Fact]
    public async Task B21_a_slow_peer_uses_bounded_memory_and_dropped_messages_are_reported()
    {
        using var one = new TransportNode(1, change: WithLongIdleTimeout);
        using var two = new TransportNode(2, change: WithLongIdleTimeout);
        await TransportNodes.ConnectAllAsync(one, two);
        const long Limit = 16 * 1024 * 1024;

        using (two.Freeze())
        {
            for (var index = 1; index <= 100; index++)
            {
                one.Send(SampleMessages.Append(1, 2, payloadBytes: 1_000_000, index));
                one.Send(new VoteRequest(1, 2, index, LogPosition.Origin, IsTransfer: false));
                Assert.InRange(one.GetStatistics(2)!.WaitingBytes, 0, Limit + 2_000_000);
            }

            await Eventually.Is(() => one.Unreachables.Contains(2UL));
        }

        one.Send(SampleMessages.Append(1, 2, payloadBytes: 10, index: 101));
        await Eventually.Is(() => two.Received.OfType<AppendRequest>().Any(request => request.LastIndex == 101));
        Assert.InRange(two.Received.OfType<AppendRequest>().Count(), 1, 91);
        Assert.Equal(100, two.Received.OfType<VoteRequest>().Max(request => request.Term));
        Assert.True(one.IsConnectedWith(2));
    }

    [Fact]
    public async Task A_peer_that_exits_is_reported_unreachable_and_reconnected_after_it_restarts()
    {
        using var one = new TransportNode(1);
        int port;
        using (var two = new TransportNode(2))
        {
            port = two.Port;
            await TransportNodes.ConnectAllAsync(one, two);
        }

        await Eventually.Is(() => !one.IsConnectedWith(2) && one.Unreachables.Contains(2UL) && one.Exited.Contains(2UL));
        one.Send(new VoteRequest(1, 2, 5, LogPosition.Origin, IsTransfer: false));
        Assert.True(one.Log.Has("MemberNotReached", "node 2"));

        using var again = new TransportNode(2, port);
        await Eventually.Is(() => again.Received.OfType<VoteRequest>().Any());
        Assert.InRange(one.GetStatistics(2)!.Errors, 1, 1000);
    }

    [Fact]
    public async Task An_unresponsive_peer_is_reconnected_after_the_idle_timeout()
    {
        using var one = new TransportNode(1, change: WithShortIdleTimeout);
        using var two = new TransportNode(2, change: WithShortIdleTimeout);
        await TransportNodes.ConnectAllAsync(one, two);

        using (two.Freeze())
        {
            await Eventually.Is(() => !one.IsConnectedWith(2));
            Assert.True(one.Log.Has("MemberDisconnected", "no data was received for"));
            Assert.Contains(2UL, one.Unreachables);
            Assert.Empty(one.Exited);
        }

        await TransportNodes.WaitUntilConnectedAsync(one, two);
        one.Send(new HeartbeatRequest(1, 2, 5, 0, 1));
        await Eventually.Is(() => !two.Received.IsEmpty);
    }

    [Fact]
    public async Task Idle_peers_stay_connected()
    {
        using var one = new TransportNode(1, change: WithShortIdleTimeout);
        using var two = new TransportNode(2, change: WithShortIdleTimeout);
        await TransportNodes.ConnectAllAsync(one, two);

        await Task.Delay(TimeSpan.FromSeconds(2));

        Assert.Equal(0, one.GetStatistics(2)!.Errors);
        Assert.Equal(2, one.GetStatistics(2)!.Connects);
    }

    [Fact]
    public async Task Peers_can_be_added_and_removed_at_run_time()
    {
        using var one = new TransportNode(1);
        using var two = new TransportNode(2);
        await TransportNodes.ConnectAllAsync(one, two);
        using var three = new TransportNode(3);
        await TransportNodes.ConnectAllAsync(one, two, three);

        var rest = TransportNodes.Members([(1UL, one.Port), (2UL, two.Port)], retired: 3);
        one.Send(SampleMessages.Append(1, 3, payloadBytes: 2_000_000));
        one.SetMembers(rest);
        two.SetMembers(rest);

        // Messages that were already queued for the removed node are still delivered.
        await Eventually.Is(() => three.Received.OfType<AppendRequest>().Any());
        await Eventually.Is(() => one.GetStatistics(3) is null && two.GetStatistics(3) is null);
        await Eventually.Is(() => three.Log.Has("RefusedByPeer", "node 3 was removed from the group"));
        await Eventually.Is(() => one.Log.Has("PeerRefused", "node 3 was removed from the group"));
        Assert.NotEqual(PeerState.Connected, three.GetStatistics(1)!.State);
        Assert.True(one.IsConnectedWith(2));

        one.Send(new HeartbeatRequest(1, 3, 5, 0, 1));
        one.Send(new HeartbeatRequest(1, 2, 5, 0, 1));
        await Eventually.Is(() => two.Received.OfType<HeartbeatRequest>().Any());
        Assert.Empty(three.Received.OfType<HeartbeatRequest>());
    }

    [Fact]
    public async Task A_peer_that_has_moved_is_reached_at_its_new_address()
    {
        using var one = new TransportNode(1);
        var two = new TransportNode(2);
        await TransportNodes.ConnectAllAsync(one, two);
        two.Dispose();
        using var moved = new TransportNode(2);

        await TransportNodes.ConnectAllAsync(one, moved);

        one.Send(new HeartbeatRequest(1, 2, 5, 0, 1));
        await Eventually.Is(() => !moved.Received.IsEmpty);
    }

    [Fact]
    public async Task A_joining_node_can_receive_from_and_reply_to_an_unknown_leader()
    {
        using var leader = new TransportNode(7);
        using var joining = new TransportNode(8)
        {
            OnMessage = (transport, message) => transport.Send(new HeartbeatReply(8, message.From, message.Term, 1)),
        };

        leader.SetMembers(TransportNodes.Members(leader, joining));
        leader.Send(new HeartbeatRequest(7, 8, 5, 0, 1));

        await Eventually.Is(() => leader.Received.OfType<HeartbeatReply>().Any());
        Assert.Equal(1, joining.GetStatistics(7)!.Connects);
    }

    [Fact]
    public void Node_ID_0_is_rejected() => Assert.Throws<ArgumentOutOfRangeException>(() => new TransportNode(0));

    [Theory]
    [InlineData(0)]
    [InlineData(65)]
    public void An_empty_or_overlong_cluster_ID_is_rejected(int length) => Assert.ThrowsAny<ArgumentException>(
        () => new TransportNode(1, change: settings => settings with { Cluster = new string('a', length) }));

    [Fact]
    public async Task A_peer_is_reached_by_host_name()
    {
        using var one = new TransportNode(1);
        using var two = new TransportNode(2);
        var members = MemberSet.Create(
            TransportNodes.Members(one, two).Members.Select(member => member with { Peer = member.Peer with { Host = "localhost" } }));

        one.SetMembers(members);

        await Eventually.Is(() => one.IsConnectedWith(2));
    }

    [Theory]
    [InlineData("no-such-host.invalid")]
    [InlineData("no name at all")]
    [InlineData(
        "a.name.with.a.label.that.is.longer.than.sixty.three.characters."
        + "0123456789012345678901234567890123456789012345678901234567890123456789")]
    public async Task An_unresolvable_host_name_is_logged_and_retried(string host)
    {
        using var one = new TransportNode(1);
        one.SetMembers(MemberSet.Create([new Member(2, new HostAndPort(host, 1), new HostAndPort("x", 1), MemberRole.Voter)]));

        await Eventually.Is(() => one.GetStatistics(2) is { Errors: >= 2 });

        Assert.True(one.Log.Has("MemberNotReached", host));
    }

    [Fact]
    public void A_port_that_is_already_in_use_is_reported()
    {
        using var one = new TransportNode(1);

        var error = Assert.Throws<IOException>(() => new TransportNode(2, one.Port));

        Assert.Contains($"{one.Port}", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_message_that_is_too_long_is_not_sent()
    {
        using var poller = INetwork.Default.CreatePoller();
        var settings = new TransportSettings { Cluster = "c", Id = 1, Secret = default, MaxMessageBytes = 1000 };
        using var transport = new PeerTransport(settings, INetwork.Default, poller, null!, new RecordedLog());

        Assert.Throws<ArgumentException>(() => transport.Send(SampleMessages.Append(1, 2, payloadBytes: 1000)));
    }

    private static INetwork CreateNetwork(string name) => name == nameof(LinuxNetwork) ? new LinuxNetwork() : new PortableNetwork();

    private static TransportSettings WithLongIdleTimeout(TransportSettings settings) =>
        settings with { IdleTimeout = TimeSpan.FromMinutes(5) };

    private static TransportSettings WithShortIdleTimeout(TransportSettings settings) =>
        settings with { IdleTimeout = TimeSpan.FromMilliseconds(500), PingInterval = TimeSpan.FromMilliseconds(50) };
}
