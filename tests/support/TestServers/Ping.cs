using System.Net.Sockets;
using System.Text;
using RedisLib;

namespace TestServers;

/// <summary>Checks whether a newly started server is responding.</summary>
internal static class Ping
{
    /// <summary>
    /// The time to wait for a reply. If there is none, the server may have exited because another process is using its port.
    /// </summary>
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(2);

    /// <summary>Sends a <c>PING</c> command.</summary>
    /// <returns>The start of the reply, or an empty string if the server closed the connection.</returns>
    /// <exception cref="SocketException">The connection failed.</exception>
    /// <exception cref="OperationCanceledException">The request timed out.</exception>
    public static async Task<string> SendAsync(RedisEndpoint endpoint)
    {
        using var timeout = new CancellationTokenSource(ReplyTimeout);
        using var client = new TcpClient();
        await client.ConnectAsync(endpoint.Host, endpoint.Port, timeout.Token);
        var stream = client.GetStream();
        await stream.WriteAsync("PING\r\n"u8.ToArray(), timeout.Token);
        var reply = new byte[64];
        return Encoding.ASCII.GetString(reply, 0, await stream.ReadAsync(reply, timeout.Token));
    }
}
