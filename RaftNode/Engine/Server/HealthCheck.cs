using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text;
using RaftNode.Network.Tls;
using RaftNode.Network.Tls.Files;
using RaftNode.Server.Configuration;
using RedisTopologies.Shared;

namespace RaftNode.Server;

/// <summary>
/// Implements <c>--check-health [redis.conf] [--port 6380]</c>, which checks whether the server with these settings is responding. The
/// check is built in so that the container image needs no separate tool.
/// </summary>
internal static class HealthCheck
{
    public const string Option = "--check-health";

    /// <summary>
    /// The socket timeout, in milliseconds. A healthy server replies almost immediately, and orchestrators retry a failed check before
    /// acting.
    /// </summary>
    private const int TimeoutMilliseconds = 3000;

    /// <summary>The maximum number of reply bytes to read, which is enough to show a one-line error.</summary>
    private const int MaxReplyBytes = 1024;

    private static ReadOnlySpan<byte> Pong => "+PONG\r\n"u8;

    /// <summary>Gets the prefix of the NOAUTH error. A server that requires authentication is considered healthy.</summary>
    private static ReadOnlySpan<byte> NoAuthentication => "-NOAUTH "u8;

    /// <summary>Sends PING to the server and writes a one-line message if the check fails.</summary>
    /// <returns>The exit code: 0 if the server is healthy, or 1 if it isn't.</returns>
    public static int Run(ServerConfiguration configuration, TextWriter output)
    {
        try
        {
            using var stream = Open(configuration);
            stream.Write("PING\r\n"u8);
            var reply = ReadLine(stream, stackalloc byte[MaxReplyBytes]);
            if (reply.SequenceEqual(Pong) || reply.StartsWith(NoAuthentication) || reply.StartsWith("-NOPERM "u8))
            {
                return 0;
            }

            output.WriteLine($"Unexpected reply to PING: {Encoding.UTF8.GetString(reply).TrimEnd()}");
        }
        catch (Exception exception) when (exception is SocketException or IOException or AuthenticationException)
        {
            output.WriteLine($"The server is not responding: {exception.GetBaseException().Message}");
        }

        return 1;
    }

    /// <summary>
    /// Connects to the server. TLS is used only as a last resort, because the server might require a client certificate that isn't
    /// configured.
    /// </summary>
    private static Stream Open(ServerConfiguration configuration)
    {
        var settings = configuration.Server;
        if (settings is not { Port: 0, UnixSocket: "", Tls.Port: > 0 })
        {
            return new NetworkStream(Connect(settings, settings.Port), ownsSocket: true);
        }

        var files = new TlsFiles(settings.Tls, configuration.Snapshots.DirectoryPath);
        var context = new TlsConfiguration(files, TimeProvider.System.GetUtcNow());
        var options = context.GetClientOptions();

        // Accept any certificate. The probe sends no secrets, and the configured CA might not be the one that issued the server's
        // certificate.
        options.RemoteCertificateValidationCallback = static (_, certificate, _, _) => certificate is not null;
        if (settings.Tls.ClientCertificates != ClientCertificates.Required)
        {
            options.ClientCertificateContext = null;
        }

        var stream = new SslStream(new NetworkStream(Connect(settings, settings.Tls.Port), ownsSocket: true));
        stream.AuthenticateAsClient(options);
        return stream;
    }

    private static Socket Connect(ServerSettings settings, int port)
    {
        EndPoint endpoint = port > 0
            ? new IPEndPoint(GetAddress(settings), port)
            : new UnixDomainSocketEndPoint(settings.UnixSocket);
        var socket = port > 0
            ? new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp)
            : new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        socket.ReceiveTimeout = socket.SendTimeout = TimeoutMilliseconds;
        if (endpoint is IPEndPoint remote)
        {
            SynRetransmission.DisableForLoopback(socket, remote.Address);
        }

        socket.Connect(endpoint);
        return socket;
    }

    /// <summary>Returns the address to connect to. A wildcard bind address is replaced with the loopback address.</summary>
    private static IPAddress GetAddress(ServerSettings settings) => settings.Bind.Select(address => address.Address).FirstOrDefault() switch
    {
        null => IPAddress.Loopback,
        var address when address.Equals(IPAddress.Any) => IPAddress.Loopback,
        var address when address.Equals(IPAddress.IPv6Any) => IPAddress.IPv6Loopback,
        var address => address,
    };

    private static ReadOnlySpan<byte> ReadLine(Stream stream, Span<byte> buffer)
    {
        var length = 0;
        while (length < buffer.Length && !buffer[..length].EndsWith("\n"u8))
        {
            var count = stream.Read(buffer[length..]);
            if (count == 0)
            {
                break;
            }

            length += count;
        }

        return buffer[..length];
    }
}
