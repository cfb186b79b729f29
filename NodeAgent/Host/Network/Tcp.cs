using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;

namespace NodeAgent.Host.Network;

/// <summary>Opens TCP connections.</summary>
internal static class Tcp
{
    /// <summary>Returns whether an exception means that a connection failed, was closed or timed out.</summary>
    public static bool IsFailure(Exception exception) =>
        exception is SocketException or IOException or ObjectDisposedException or OperationCanceledException;

    public static async Task<NetworkStream> ConnectAsync(IPAddress address, int port, CancellationToken cancellationToken)
    {
        var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(address, port, cancellationToken);
            return Wrap(socket);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Returns a TLS policy that trusts only these CA certificates, and never contacts another server.</summary>
    public static X509ChainPolicy Trust(X509Certificate2Collection authorities)
    {
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        policy.CustomTrustStore.AddRange(authorities);
        return policy;
    }

    public static NetworkStream Wrap(Socket socket)
    {
        socket.NoDelay = true;
        return new(socket, ownsSocket: true);
    }
}
