using RaftNode.Raft.Core.Messages;
using RaftNode.Raft.Transport;
using RaftNode.Tests.Raft.Transport.Codec;
using TestServers;

namespace RaftNode.Tests.Raft.Transport;

/// <summary>Tests the transport while its connections are constantly being reset.</summary>
public sealed class ResetTests
{
    private static readonly TimeSpan ResetInterval = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan TestTime = TimeSpan.FromSeconds(5);

    /// <summary>The minimum number of messages of each kind, and of connections, expected between each pair of nodes.</summary>
    private const int Least = 10;

    /// <summary>The maximum time to keep resetting connections. A busy machine needs longer to deliver enough messages.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task J16_with_every_connection_reset_every_ten_milliseconds_members_still_hear_each_other()
    {
        var nodes = Enumerable.Range(1, 3).Select(id => new TransportNode((ulong)id)
        {
            Beat = transport => Beat(transport, (ulong)id),
        }).ToArray();
        var proxies = nodes.Select(node => new ResettingProxy(node.Port)).ToArray();
        try
        {
            await HearEachOtherAsync(nodes, proxies);
        }
        finally
        {
            Array.ForEach(proxies, proxy => proxy.Dispose());
            Array.ForEach(nodes, node => node.Dispose());
        }
    }

    private static async Task HearEachOtherAsync(TransportNode[] nodes, ResettingProxy[] proxies)
    {
        var members = TransportNodes.Members(nodes.Zip(proxies, (node, proxy) => (node.Id, proxy.Port)));
        foreach (var node in nodes)
        {
            node.SetMembers(members);
        }

        await TransportNodes.AreConnectedAsync(nodes);
        await ResetAsync(proxies, () => nodes.All(node => nodes.All(other => other == node || HasHeardEnough(node, other))));

        foreach (var node in nodes)
        {
            foreach (var other in nodes.Where(other => other != node))
            {
                var heard = node.Received.Where(message => message.From == other.Id).ToList();
                Assert.InRange(heard.OfType<VoteRequest>().Count(), Least, int.MaxValue);
                Assert.InRange(heard.OfType<HeartbeatRequest>().Count(), Least, int.MaxValue);
                Assert.InRange(heard.OfType<AppendRequest>().Count(), Least, int.MaxValue);
                Assert.InRange(node.StatisticsOf(other.Id)!.Connects, Least, int.MaxValue);
            }

            node.Received.Clear();
        }

        await TransportNodes.AreConnectedAsync(nodes);
        await Eventually.Is(() => nodes.All(node => node.Received.DistinctBy(message => message.From).Count() == 2));
    }

    private static bool HasHeardEnough(TransportNode node, TransportNode other)
    {
        var heard = node.Received.Where(message => message.From == other.Id).ToList();
        return heard.OfType<VoteRequest>().Count() >= Least && heard.OfType<HeartbeatRequest>().Count() >= Least
            && heard.OfType<AppendRequest>().Count() >= Least && node.StatisticsOf(other.Id)!.Connects >= Least;
    }

    private static void Beat(PeerTransport transport, ulong from)
    {
        for (var to = 1UL; to <= 3; to++)
        {
            if (to != from)
            {
                transport.Send(new VoteRequest(from, to, 1, default, IsTransfer: false));
                transport.Send(new HeartbeatRequest(from, to, 1, 0, 1));
                transport.Send(SomeMessages.Append(from, to, payloadBytes: 1000));
            }
        }
    }

    private static async Task ResetAsync(ResettingProxy[] proxies, Func<bool> isEnough)
    {
        var start = TimeProvider.System.GetTimestamp();
        using var timer = new PeriodicTimer(ResetInterval);
        while (TimeProvider.System.GetElapsedTime(start) is var passed && (passed < TestTime || (passed < Deadline && !isEnough())))
        {
            await timer.WaitForNextTickAsync();
            Array.ForEach(proxies, proxy => proxy.ResetAll());
        }
    }
}
