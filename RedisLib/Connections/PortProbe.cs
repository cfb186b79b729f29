using System.Net.Sockets;
using RedisTopologies.Shared;

namespace RedisLib.Connections;

/// <summary>Probes a TCP port to tell a server that has exited from one that is only suspended or busy.</summary>
internal static class PortProbe
{
    /// <summary>
    /// Returns whether connections to the port are refused, which means that the server has exited. The kernel still accepts connections
    /// for a suspended or busy process.
    /// </summary>
    public static async Task<bool> IsClosedAsync(RedisEndpoint node, Deadline deadline, CancellationToken cancellationToken)
    {
        if (node.SocketPath is not null)
        {
            // Don't probe Unix domain sockets. A missing socket file doesn't prove that the server has exited.
            return false;
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(deadline.Remaining);
        using var client = new TcpClient();
        SynRetransmission.DisableForLoopback(client.Client, node.Host);
        try
        {
            await client.ConnectAsync(node.Host, node.Port, limit.Token).ConfigureAwait(false);
            return false;
        }
        catch (SocketException failure)
        {
            return failure.SocketErrorCode == SocketError.ConnectionRefused;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }
}
