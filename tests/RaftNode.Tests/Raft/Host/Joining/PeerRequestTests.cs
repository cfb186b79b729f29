using System.Net;
using System.Net.Sockets;
using RaftNode.Raft.Host.Joining;

namespace RaftNode.Tests.Raft.Host.Joining;

public sealed class PeerRequestTests
{
    /// <summary>After all nodes have changed addresses, the second JOIN may be redirected to the leader's old address.</summary>
    [Fact]
    public async Task An_abandoned_address_gets_a_short_timeout_that_doubles()
    {
        using var abandoned = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        abandoned.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var port = ((IPEndPoint)abandoned.LocalEndPoint!).Port;
        using var firstFailure = new CancellationTokenSource();
        var request = new PeerRequest<string>(new("", ""), ["PING"], reply => reply.AsString());
        Assert.Equal(TimeSpan.FromMilliseconds(250), request.ConnectTimeout);

        var outcome = await request.SendAsync(
            [new("127.0.0.1", port)], TimeSpan.FromMinutes(2), (_, _) => firstFailure.Cancel(), firstFailure.Token);

        Assert.StartsWith($"127.0.0.1:{port}: ", outcome.Error, StringComparison.Ordinal);
        Assert.Equal(TimeSpan.FromMilliseconds(500), request.ConnectTimeout);
    }
}
