using RaftNode.Raft.Core.Messages;
using RaftNode.Raft.Transport;
using RaftNode.Tests.Raft.Transport.Codec;
using RedisLib;
using TestServers;

namespace RaftNode.Tests.Raft.Transport;

/// <summary>Tests the transport while its connections are constantly being reset.</summary>
public sealed class ResetTests
{
    private static readonly TimeSpan ResetInterval = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan TestTime = TimeSpan.FromSeconds(5);

    /// <summary>The minimum number of messages of each kind, and of connections, expected between each pair of nodes.</summary>
    private const int MinCount = 10;

    /// <summary>The maximum time to keep resetting connections. A busy machine needs longer to deliver enough messages.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(30);

    [Fact]
    [Trait("Duration", "Long")]
    public async Task J16_messages_are_still_delivered_when_connections_are_reset_every_10_ms()
    {
        var nodes = Enumerable.Range(1, 3).Select(id => new TransportNode((ulong)id)
        {
            OnTick = transport => SendToPeers(transport, (ulong)id),
        }).ToArray();
        var proxies = nodes.Select(node => new TcpProxy(new RedisEndpoint("127.0.0.1", node.Port))).ToArray();
        try
        {
            await AssertDeliveryAsync(nodes, proxies);
        }
        finally
        {
            await Task.WhenAll(proxies.Select(proxy => proxy.DisposeAsync().AsTask()));
            Array.ForEach(nodes, node => node.Dispose());
        }
    }

    private static async Task AssertDeliveryAsync(TransportNode[] nodes, TcpProxy[] proxies)
    {
        var members = TransportNodes.Members(nodes.Zip(proxies, (node, proxy) => (node.Id, proxy.Endpoint.Port)));
        foreach (var node in nodes)
        {
            node.SetMembers(members);
        }

        await TransportNodes.WaitUntilConnectedAsync(nodes);
        await ResetAsync(proxies, () => nodes.All(node => nodes.All(other => other == node || HasReceivedEnough(node, other))));

        foreach (var node in nodes)
        {
            foreach (var other in nodes.Where(other => other != node))
            {
                var received = node.Received.Where(message => message.From == other.Id).ToList();
                Assert.InRange(received.OfType<VoteRequest>().Count(), MinCount, int.MaxValue);
                Assert.InRange(received.OfType<HeartbeatRequest>().Count(), MinCount, int.MaxValue);
                Assert.InRange(received.OfType<AppendRequest>().Count(), MinCount, int.MaxValue);
                Assert.InRange(node.GetStatistics(other.Id)!.Connects, MinCount, int.MaxValue);
            }

            node.Received.Clear();
        }

        await TransportNodes.WaitUntilConnectedAsync(nodes);
        await Eventually.Is(() => nodes.All(node => node.Received.DistinctBy(message => message.From).Count() == 2));
    }

    private static bool HasReceivedEnough(TransportNode node, TransportNode other)
    {
        var received = node.Received.Where(message => message.From == other.Id).ToList();
        return received.OfType<VoteRequest>().Count() >= MinCount && received.OfType<HeartbeatRequest>().Count() >= MinCount
            && received.OfType<AppendRequest>().Count() >= MinCount && node.GetStatistics(other.Id)!.Connects >= MinCount;
    }

    private static void SendToPeers(PeerTransport transport, ulong from)
    {
        for (var to = 1UL; to <= 3; to++)
        {
            if (to != from)
            {
                transport.Send(new VoteRequest(from, to, 1, default, IsTransfer: false));
                transport.Send(new HeartbeatRequest(from, to, 1, 0, 1));
                transport.Send(SampleMessages.Append(from, to, payloadBytes: 1000));
            }
        }
    }

    private static async Task ResetAsync(TcpProxy[] proxies, Func<bool> isEnough)
    {
        var start = TimeProvider.System.GetTimestamp();
        while (TimeProvider.System.GetElapsedTime(start) is var passed && (passed < TestTime || (passed < Deadline && !isEnough())))
        {
            await Task.Delay(ResetInterval);
            Array.ForEach(proxies, proxy => proxy.ResetAll());
        }
    }
}
