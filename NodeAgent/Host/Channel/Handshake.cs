using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using NodeAgent.Host.Network;

namespace NodeAgent.Host.Channel;

/// <summary>Establishes an authenticated connection between two agents.</summary>
/// <remarks>
/// Each side sends the protocol version, a nonce and its name. The keys depend on the node secret, both nonces, both names and the
/// direction. The listener then introduces itself, and the caller does so only on the connection that it decides to use.
/// </remarks>
internal static class Handshake
{
    /// <summary>The time allowed for connecting and authenticating.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(4);

    /// <summary>The error message for a connection that reaches a different node than the expected one.</summary>
    public const string OtherNodeMessage = "Another node has the address.";

    private const byte Version = 1;
    private const int NonceBytes = 16;

    /// <summary>Connects to a node and authenticates it. The caller must then call <see cref="AgentConnection.Introduce"/>.</summary>
    /// <exception cref="InvalidDataException">The other side has a different version, secret or name.</exception>
    public static async Task<AgentConnection> ConnectAsync(IPAddress address, int port, Identity identity, string peer)
    {
        using var timeout = new CancellationTokenSource(Timeout);
        return await RunAsync(await Tcp.ConnectAsync(address, port, timeout.Token), identity, peer, timeout.Token);
    }

    /// <summary>Authenticates an incoming connection.</summary>
    /// <exception cref="InvalidDataException">The other side has a different version or secret.</exception>
    public static async Task<AgentConnection> AcceptAsync(Socket socket, Identity identity)
    {
        using var timeout = new CancellationTokenSource(Timeout);
        return await RunAsync(Tcp.Wrap(socket), identity, null, timeout.Token);
    }

    public static bool IsFailure(Exception exception) => exception is InvalidDataException || Tcp.IsFailure(exception);

    private static async Task<AgentConnection> RunAsync(NetworkStream stream, Identity identity, string? expected, CancellationToken token)
    {
        IDisposable owner = stream;
        try
        {
            var name = Encoding.UTF8.GetBytes(identity.Name);
            byte[] own = [Version, .. RandomNumberGenerator.GetBytes(NonceBytes), checked((byte)name.Length), .. name];
            await stream.WriteAsync(own, token);

            var header = new byte[1 + NonceBytes + 1];
            await stream.ReadExactlyAsync(header, token);
            var peerName = header[0] == Version ? new byte[header[^1]] : throw new InvalidDataException();
            await stream.ReadExactlyAsync(peerName, token);
            var peer = Encoding.UTF8.GetString(peerName);
            var isCaller = expected is not null;
            if (isCaller && peer != expected)
            {
                throw new InvalidDataException(OtherNodeMessage);
            }

            byte[] salt = isCaller ? [.. own, .. header, .. peerName] : [.. header, .. peerName, .. own];
            var (requests, replies) = (identity.Secrets.DeriveKey("requests", salt), identity.Secrets.DeriveKey("replies", salt));
            var connection = new AgentConnection(stream, peer, isCaller ? requests : replies, isCaller ? replies : requests);
            owner = connection;
            if (!isCaller)
            {
                connection.Introduce(identity);
            }

            await connection.AuthenticateAsync(token);
            return connection;
        }
        catch
        {
            owner.Dispose();
            throw;
        }
    }
}
