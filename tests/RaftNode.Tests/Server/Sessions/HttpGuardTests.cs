using System.Net.Sockets;
using System.Text;
using TestServers;

namespace RaftNode.Tests.Server.Sessions;

/// <summary>
/// Tests the protection against cross-protocol attacks, in which a web page makes a browser send commands in the body of an HTTP request.
/// </summary>
public sealed class HttpGuardTests
{
    private const string Smuggled = "SET smuggled 1\r\n";

    [Theory]
    [InlineData("", "POST / HTTP/1.1\r\nHost: x\r\n\r\n")]
    [InlineData("", "post / HTTP/1.1\r\n\r\n")]
    [InlineData("", "PUT / HTTP/1.1\r\nHost: x\r\n\r\n")]
    [InlineData("", "*1\r\n$4\r\nPOST\r\n")]
    [InlineData("", "*2\r\n$5\r\nhost:\r\n$1\r\nx\r\n")]
    [InlineData("", "MULTI\r\nHost: x\r\nSET smuggled 1\r\nEXEC\r\n")]
    [InlineData("requirepass secret", "POST / HTTP/1.1\r\nHost: x\r\n\r\nAUTH secret\r\n")]
    public void No_command_after_an_HTTP_line_is_executed(string setting, string request)
    {
        using var server = new InProcessServer([setting]);

        Send(server.Port, request + Smuggled);

        using var connection = server.Connect();
        connection.Execute("AUTH secret");
        Assert.Equal(0, connection.Execute("EXISTS smuggled").AsInt64());
    }

    [Fact]
    public async Task A_forwarding_follower_also_closes_HTTP_connections()
    {
        await using var group = await InProcess.FormGroupAsync(2, "--raft.follower-proxy", "yes");
        var leader = await group.LeaderAsync();
        var follower = group.Servers.Single(server => server != leader);

        Send(follower.Endpoint.Port, "SET forwarded 1\r\nPOST / HTTP/1.1\r\nHost: x\r\n\r\n" + Smuggled);

        Assert.Equal(0, (await RaftGroupServers.SendAsync(follower, "EXISTS", "smuggled")).AsInt64());
    }

    /// <summary>Sends the text and waits until the server closes the connection.</summary>
    private static void Send(int port, string text)
    {
        using var client = new TcpClient("127.0.0.1", port) { ReceiveTimeout = 20_000 };
        client.GetStream().Write(Encoding.ASCII.GetBytes(text));
        try
        {
            while (client.GetStream().ReadByte() >= 0)
            {
            }
        }
        catch (IOException closed) when (closed.InnerException is SocketException { SocketErrorCode: SocketError.ConnectionReset })
        {
            // The server closed the connection with unread data, which causes a reset.
        }
    }
}
