using System.Net.Sockets;

namespace RedisLib.Connections;

/// <summary>Distinguishes a server that has ended from one that is stopped or busy, without needing a reply.</summary>
internal static class PortProbe
{
    /// <summary>
    /// Whether the machine refuses connections to the port. The kernel accepts them for a process that is stopped or busy, so this one has
    /// ended.
    /// </summary>
    public static async Task<bool> IsClosedAsync(RedisEndpoint node, Deadline deadline, CancellationToken cancellationToken)
    {
        if (node.SocketPath is not null)
        {
            // A missing file does not prove that its server has ended.
            return false;
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(deadline.Remaining);
        using var client = new TcpClient();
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
