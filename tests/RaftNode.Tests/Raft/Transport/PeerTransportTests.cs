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
        using var one = new TransportNode(1, network: NetworkOf(name));
        using var two = new TransportNode(2, network: NetworkOf(name));
        using var three = new TransportNode(3, network: NetworkOf(name));
        TransportNode[] nodes = [one, two, three];
        await TransportNodes.IntroduceAsync(nodes);

        const int Count = 60;
        foreach (var from in nodes)
        {
            foreach (var to in nodes.Where(node => node != from))
            {
                for (var index = 1; index <= Count; index++)
                {
                    from.Send(SomeMessages.Append(from.Id, to.Id, payloadBytes: index % 20 == 0 ? 3_000_000 : index * 1000, index));
                }
            }
        }

        await Eventually.Is(() => nodes.All(node => node.Received.Count == Count * 2), TimeSpan.FromSeconds(60));
        foreach (var (from, to) in nodes.SelectMany(from => nodes.Where(node => node != from).Select(to => (from, to))))
        {
            var indexes = to.Received.OfType<AppendRequest>().Where(message => message.From == from.Id).Select(message => message.LastIndex);
            Assert.Equal(Enumerable.Range(1, Count).Select(index => (long)index), indexes);
            Assert.True(from.Log.Has("MemberConnected", $"member {to.Id}"));
        }
    }

    [Fact]
    public async Task Each_message_arrives_as_it_was_sent()
    {
        using var one = new TransportNode(1);
        using var two = new TransportNode(2);
        await TransportNodes.IntroduceAsync(one, two);

        foreach (var message in SomeMessages.OfEachKind)
        {
            one.Send(message);
        }

        await Eventually.Is(() => two.Received.Count == SomeMessages.OfEachKind.Count);
        Assert.All(SomeMessages.OfEachKind, message => Assert.Contains(message, two.Received));
    }

    [Fact]
    public async Task J20_votes_and_heartbeats_overtake_ten_megabytes_of_entries()
    {
        using var one = new TransportNode(1, change: Patient);
        using var two = new TransportNode(2, change: Patient);
        await TransportNodes.IntroduceAsync(one, two);

        using (two.Freeze())
        {
            one.Send(SomeMessages.Append(1, 2, payloadBytes: 10_000_000));
            await Eventually.Is(() => one.StatisticsOf(2) is { WaitingBytes: > 1_000_000 and < 9_900_000 });
            one.Send(new VoteRequest(1, 2, 9, LogPosition.Origin, IsTransfer: false));
            one.Send(new HeartbeatRequest(1, 2, 9, 0, 1));
        }

        await Eventually.Is(() => two.Received.Count == 3);
        Assert.Equal(["VoteRequest", "HeartbeatRequest", "AppendRequest"], two.Received.Select(message => message.GetType().Name));
    }

    [Fact]
    public async Task B21_a_slow_member_costs_bounded_memory_and_what_is_lost_is_told()
    {
        using var one = new TransportNode(1, change: Patient);
        using var two = new TransportNode(2, change: Patient);
        await TransportNodes.IntroduceAsync(one, two);
        const long Limit = 16 * 1024 * 1024;

        using (two.Freeze())
        {
            for (var index = 1; index <= 100; index++)
            {
                one.Send(SomeMessages.Append(1, 2, payloadBytes: 1_000_000, index));
                one.Send(new VoteRequest(1, 2, index, LogPosition.Origin, IsTransfer: false));
                Assert.InRange(one.StatisticsOf(2)!.WaitingBytes, 0, Limit + 2_000_000);
            }

            await Eventually.Is(() => one.Unreachables.Contains(2UL));
        }

        one.Send(SomeMessages.Append(1, 2, payloadBytes: 10, index: 101));
        await Eventually.Is(() => two.Received.OfType<AppendRequest>().Any(request => request.LastIndex == 101));
        Assert.InRange(two.Received.OfType<AppendRequest>().Count(), 1, 91);
        Assert.Equal(100, two.Received.OfType<VoteRequest>().Max(request => request.Term));
        Assert.True(one.IsConnectedWith(2));
    }

    [Fact]
    public async Task A_member_that_ends_is_told_as_unreachable_and_is_found_again_when_it_is_back()
    {
        using var one = new TransportNode(1);
        int port;
        using (var two = new TransportNode(2))
        {
            port = two.Port;
            await TransportNodes.IntroduceAsync(one, two);
        }

        await Eventually.Is(() => !one.IsConnectedWith(2) && one.Unreachables.Contains(2UL) && one.Gone.Contains(2UL));
        one.Send(new VoteRequest(1, 2, 5, LogPosition.Origin, IsTransfer: false));
        Assert.True(one.Log.Has("MemberNotReached", "member 2"));

        using var again = new TransportNode(2, port);
        await Eventually.Is(() => again.Received.OfType<VoteRequest>().Any());
        Assert.InRange(one.StatisticsOf(2)!.Errors, 1, 1000);
    }

    [Fact]
    public async Task A_member_that_is_silent_for_too_long_is_connected_with_anew()
    {
        using var one = new TransportNode(1, change: Impatient);
        using var two = new TransportNode(2, change: Impatient);
        await TransportNodes.IntroduceAsync(one, two);

        using (two.Freeze())
        {
            await Eventually.Is(() => !one.IsConnectedWith(2));
            Assert.True(one.Log.Has("MemberDisconnected", "no data was received for"));
            Assert.Contains(2UL, one.Unreachables);
            Assert.Empty(one.Gone);
        }

        await TransportNodes.AreConnectedAsync(one, two);
        one.Send(new HeartbeatRequest(1, 2, 5, 0, 1));
        await Eventually.Is(() => !two.Received.IsEmpty);
    }

    [Fact]
    public async Task Members_that_have_nothing_to_say_stay_connected()
    {
        using var one = new TransportNode(1, change: Impatient);
        using var two = new TransportNode(2, change: Impatient);
        await TransportNodes.IntroduceAsync(one, two);
        var start = TimeProvider.System.GetTimestamp();

        await Eventually.Is(() => TimeProvider.System.GetElapsedTime(start) > TimeSpan.FromSeconds(2));

        Assert.Equal(0, one.StatisticsOf(2)!.Errors);
        Assert.Equal(2, one.StatisticsOf(2)!.Connects);
    }

    [Fact]
    public async Task Members_come_and_go_at_run_time()
    {
        using var one = new TransportNode(1);
        using var two = new TransportNode(2);
        await TransportNodes.IntroduceAsync(one, two);
        using var three = new TransportNode(3);
        await TransportNodes.IntroduceAsync(one, two, three);

        var rest = TransportNodes.Members([(1UL, one.Port), (2UL, two.Port)], retired: 3);
        one.Send(SomeMessages.Append(1, 3, payloadBytes: 2_000_000));
        one.SetMembers(rest);
        two.SetMembers(rest);

        // Messages that were already queued for the removed node are still delivered.
        await Eventually.Is(() => three.Received.OfType<AppendRequest>().Any());
        await Eventually.Is(() => one.StatisticsOf(3) is null && two.StatisticsOf(3) is null);
        await Eventually.Is(() => three.Log.Has("RefusedByPeer", "node 3 was removed from the group"));
        await Eventually.Is(() => one.Log.Has("PeerRefused", "node 3 was removed from the group"));
        Assert.NotEqual(PeerState.Connected, three.StatisticsOf(1)!.State);
        Assert.True(one.IsConnectedWith(2));

        one.Send(new HeartbeatRequest(1, 3, 5, 0, 1));
        one.Send(new HeartbeatRequest(1, 2, 5, 0, 1));
        await Eventually.Is(() => two.Received.OfType<HeartbeatRequest>().Any());
        Assert.Empty(three.Received.OfType<HeartbeatRequest>());
    }

    [Fact]
    public async Task A_member_that_has_moved_is_found_at_its_new_address()
    {
        using var one = new TransportNode(1);
        var two = new TransportNode(2);
        await TransportNodes.IntroduceAsync(one, two);
        two.Dispose();
        using var moved = new TransportNode(2);

        await TransportNodes.IntroduceAsync(one, moved);

        one.Send(new HeartbeatRequest(1, 2, 5, 0, 1));
        await Eventually.Is(() => !moved.Received.IsEmpty);
    }

    [Fact]
    public async Task A_leader_that_is_not_known_here_yet_is_listened_to_and_answered()
    {
        using var leader = new TransportNode(7);
        using var joining = new TransportNode(8)
        {
            Answer = (transport, message) => transport.Send(new HeartbeatReply(8, message.From, message.Term, 1)),
        };

        leader.SetMembers(TransportNodes.Members(leader, joining));
        leader.Send(new HeartbeatRequest(7, 8, 5, 0, 1));

        await Eventually.Is(() => leader.Received.OfType<HeartbeatReply>().Any());
        Assert.Equal(1, joining.StatisticsOf(7)!.Connects);
    }

    [Fact]
    public void No_member_has_the_id_0() => Assert.Throws<ArgumentOutOfRangeException>(() => new TransportNode(0));

    [Theory]
    [InlineData(0)]
    [InlineData(65)]
    public void No_member_has_a_cluster_id_that_others_cannot_read(int length) => Assert.ThrowsAny<ArgumentException>(
        () => new TransportNode(1, change: settings => settings with { Cluster = new string('a', length) }));

    [Fact]
    public async Task A_member_is_found_by_the_name_of_its_host()
    {
        using var one = new TransportNode(1);
        using var two = new TransportNode(2);
        var members = MemberSet.Of(TransportNodes.Members(one, two).Members.Select(member => member with { Peer = member.Peer with { Host = "localhost" } }));

        one.SetMembers(members);

        await Eventually.Is(() => one.IsConnectedWith(2));
    }

    [Theory]
    [InlineData("no-such-host.invalid")]
    [InlineData("no name at all")]
    [InlineData("a.name.with.a.label.that.is.longer.than.sixty.three.characters.0123456789012345678901234567890123456789012345678901234567890123456789")]
    public async Task A_name_without_an_address_is_told_and_tried_again(string host)
    {
        using var one = new TransportNode(1);
        one.SetMembers(MemberSet.Of([new Member(2, new HostAndPort(host, 1), new HostAndPort("x", 1), MemberRole.Voter)]));

        await Eventually.Is(() => one.StatisticsOf(2) is { Errors: >= 2 });

        Assert.True(one.Log.Has("MemberNotReached", host));
    }

    [Fact]
    public void A_port_that_somebody_else_has_is_told()
    {
        using var one = new TransportNode(1);

        var problem = Assert.Throws<IOException>(() => new TransportNode(2, one.Port));

        Assert.Contains($"{one.Port}", problem.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_message_that_is_too_long_is_not_sent()
    {
        using var poller = INetwork.OfThisSystem.CreatePoller();
        var settings = new TransportSettings { Cluster = "c", Id = 1, Secret = default, MaxMessageBytes = 1000 };
        using var transport = new PeerTransport(settings, INetwork.OfThisSystem, poller, null!, new RecordedLog());

        Assert.Throws<ArgumentException>(() => transport.Send(SomeMessages.Append(1, 2, payloadBytes: 1000)));
    }

    private static INetwork NetworkOf(string name) => name == nameof(LinuxNetwork) ? new LinuxNetwork() : new PortableNetwork();

    private static TransportSettings Patient(TransportSettings settings) => settings with { IdleTimeout = TimeSpan.FromMinutes(5) };

    private static TransportSettings Impatient(TransportSettings settings) =>
        settings with { IdleTimeout = TimeSpan.FromMilliseconds(500), PingInterval = TimeSpan.FromMilliseconds(50) };
}
