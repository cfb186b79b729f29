using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text;
using RaftNode.Network.Tls;
using RaftNode.Network.Tls.Files;
using RaftNode.Server.Configuration;

namespace RaftNode.Server;

/// <summary>
/// <c>--check-health [redis.conf] [--port 6380]</c>: whether the server of these settings serves, asked by the same program, so that a
/// container needs no other.
/// </summary>
internal static class HealthCheck
{
    public const string Option = "--check-health";

    /// <summary>A working server answers within a round; an orchestrator asks again before it acts.</summary>
    private const int PatienceMilliseconds = 3000;

    /// <summary>The reply is a line; that much of it says what is wrong.</summary>
    private const int MaxReplyBytes = 1024;

    private static ReadOnlySpan<byte> Pong => "+PONG\r\n"u8;

    /// <summary>A server that asks for the password is up, and serves the clients that have it.</summary>
    private static ReadOnlySpan<byte> NoAuthentication => "-NOAUTH "u8;

    /// <summary>Probes the server, and reports a problem in one line.</summary>
    /// <returns>The exit code: 0 when it serves, 1 when it does not.</returns>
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

            output.WriteLine($"The server answers PING with: {Encoding.UTF8.GetString(reply).TrimEnd()}");
        }
        catch (Exception problem) when (problem is SocketException or IOException or AuthenticationException)
        {
            output.WriteLine($"The server does not answer: {problem.GetBaseException().Message}");
        }

        return 1;
    }

    /// <summary>TLS is the last choice, since the server may ask for a certificate that these settings lack.</summary>
    private static Stream Open(ServerConfiguration configuration)
    {
        var settings = configuration.Server;
        if (settings is not { Port: 0, UnixSocket: "", Tls.Port: > 0 })
        {
            return new NetworkStream(Connect(settings, settings.Port), ownsSocket: true);
        }

        var context = new TlsContext(new TlsFiles(settings.Tls, configuration.Snapshots.Folder), TimeProvider.System.GetUtcNow());
        var options = context.DialingOptions();

        // A probe sends no secret, and the settings need not name the authority of the server's own certificate.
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
            ? new IPEndPoint(AddressOf(settings), port)
            : new UnixDomainSocketEndPoint(settings.UnixSocket);
        var socket = port > 0
            ? new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp)
            : new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        socket.ReceiveTimeout = socket.SendTimeout = PatienceMilliseconds;
        socket.Connect(endpoint);
        return socket;
    }

    /// <summary>An address that means all of the machine's is reached by its own.</summary>
    private static IPAddress AddressOf(ServerSettings settings) => settings.Bind.Select(address => address.Address).FirstOrDefault() switch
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
