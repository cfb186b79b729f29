using System.Net.Sockets;
using System.Text;
using TestServers;

namespace RaftNode.Tests.Server.Features.Raft;

/// <summary>
/// Tests clients that send requests and then half-close the connection, as <c>printf 'GET a\r\n' | socat - TCP:host:port</c> does.
/// </summary>
public sealed class HalfClosedTests
{
    [Theory]
    [InlineData("no")]
    [InlineData("yes")]
    public async Task Every_node_replies_to_a_half_closed_client(string isProxy)
    {
        await using var group = await InProcess.FormGroupAsync(3, "--raft.follower-proxy", isProxy);
        var leader = await group.LeaderAsync();

        Assert.Equal("+OK\r\n", await ExecuteAsync(leader, "SET a 1\r\n"));
        Assert.Equal("+OK\r\n:2\r\n$1\r\n2\r\n", await ExecuteAsync(leader, "SET a 1\r\nINCR a\r\nGET a\r\n"));
        foreach (var follower in group.Servers.Where(server => server != leader))
        {
            Assert.Equal("$1\r\n2\r\n+PONG\r\n", await ExecuteAsync(follower, "GET a\r\nPING\r\n"));
            Assert.Equal(isProxy == "yes" ? "+OK\r\n" : "-MOVED", (await ExecuteAsync(follower, "SET b 1\r\n")).Split(' ')[0]);
        }

        // A blocked client that has disconnected must not consume an element.
        foreach (var server in group.Servers)
        {
            Assert.DoesNotContain("element", await ExecuteAsync(server, "BLPOP list 0\r\n"), StringComparison.Ordinal);
        }

        Assert.Equal(":1\r\n", await ExecuteAsync(leader, "RPUSH list element\r\n"));
        Assert.Equal("$7\r\nelement\r\n", await ExecuteAsync(leader, "LPOP list\r\n"));
    }

    [Fact]
    public async Task A_forwarded_write_gets_a_reply_regardless_of_when_the_client_half_closes()
    {
        await using var group = await InProcess.FormGroupAsync(3, "--raft.follower-proxy", "yes");
        var leader = await group.LeaderAsync();
        var follower = group.Servers.First(server => server != leader);

        await Parallel.ForAsync(0, 400, new ParallelOptions { MaxDegreeOfParallelism = 8 }, async (number, _) =>
            Assert.NotEmpty(await ExecuteAsync(follower, "SET b 1\r\n", spinsBeforeEnd: number * 100)));
    }

    private static async Task<string> ExecuteAsync(RaftNodeProcess server, string requests, int spinsBeforeEnd = 0)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(server.Endpoint.Host, server.Endpoint.Port);
        await using var stream = client.GetStream();
        await stream.WriteAsync(Encoding.ASCII.GetBytes(requests));
        Thread.SpinWait(spinsBeforeEnd);
        client.Client.Shutdown(SocketShutdown.Send);
        using var reader = new StreamReader(stream);
        return await reader.ReadToEndAsync().WaitAsync(TimeSpan.FromSeconds(20));
    }
}
