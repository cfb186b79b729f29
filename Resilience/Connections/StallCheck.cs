using System.Net;
using System.Net.Sockets;

namespace RedisTopologies.Resilience.Connections;

/// <summary>Distinguishes a stalled server from a dead connection. Reconnecting to a stalled server would only lose its replies.</summary>
internal static class StallCheck
{
    /// <summary>The time limit for a reply. The check starts halfway through a command's timeout, and must finish before it.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    /// <summary>Returns whether a new connection is also unanswered. A rejection is an answer, so this needs no login or TLS.</summary>
    public static async Task<bool> IsStalledAsync(EndPoint endpoint)
    {
        using var timeout = new CancellationTokenSource(Timeout);
        try
        {
            using var socket = endpoint is UnixDomainSocketEndPoint
                ? new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified)
                : new Socket(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(endpoint, timeout.Token).ConfigureAwait(false);
            await socket.SendAsync("*1\r\n$4\r\nPING\r\n"u8.ToArray(), timeout.Token).ConfigureAwait(false);
            await socket.ReceiveAsync(new byte[1], timeout.Token).ConfigureAwait(false);
            return false;
        }
        catch (Exception exception) when (exception is OperationCanceledException or SocketException)
        {
            return timeout.IsCancellationRequested;
        }
    }
}
