using System.Net;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using RaftNode.Network.Tls.Engines;
using RaftNode.Network.Tls.Engines.OpenSsl;
using RaftNode.Network.Tls.Engines.Portable;
using RaftNode.Network.Tls.Files;
using RedisTopologies.Shared.CertificateFiles;

namespace RaftNode.Network.Tls;

/// <summary>
/// Holds validated TLS settings and certificates, and can be used from any thread. A configuration change creates a new context, while
/// existing connections keep using the old one.
/// </summary>
internal sealed class TlsContext
{
    private readonly (OpenSslContext Accepting, OpenSslContext Dialing)? _openSsl;
    private SslStreamOptions? _options;

    /// <summary>Creates a context after validating the TLS files and settings.</summary>
    /// <exception cref="TlsException">A setting or file is invalid.</exception>
    public TlsContext(TlsFiles files, DateTimeOffset now)
    {
        try
        {
            Credentials = new TlsCredentials(files, now);
            if (Platform.UsesLinuxCalls && LibSsl.IsInstalled)
            {
                var accepting = new OpenSslContext(Credentials, Credentials.Server, Credentials.ClientAuthorities);
                var isSame = files.Client is null && Credentials.ServerAuthorities.SequenceEqual(Credentials.ClientAuthorities);
                _openSsl = (accepting, isSame ? accepting : new(Credentials, Credentials.Client, Credentials.ServerAuthorities));
            }
            else
            {
                SslStreamOptions.CheckSupport(Settings);
                _options = new SslStreamOptions(Credentials);
            }
        }
        catch (Exception problem) when (problem is CryptographicException or NotSupportedException)
        {
            var cause = problem as TlsFileException ?? files.Server.Certificate.Problem($"is not usable on this system: {problem.Message}");
            throw new TlsException(cause.Message);
        }
    }

    public TlsCredentials Credentials { get; }

    public TlsSettings Settings => Credentials.Settings;

    private SslStreamOptions Options => _options ??= new SslStreamOptions(Credentials);

    /// <summary>Returns the TLS client options for connecting to another node from outside the event loop.</summary>
    public SslClientAuthenticationOptions DialingOptions(string host = "") =>
        Options.ForDialing(TlsRole.DialsMember, ServerNameOf(host), problem => throw new AuthenticationException(problem));

    /// <summary>Creates the TLS engine for a connection. <paramref name="host"/> is empty for an incoming connection.</summary>
    public ITlsEngine CreateEngine(TlsRole role, string host, ByteQueue input, ByteQueue output) =>
        Platform.UsesLinuxCalls && _openSsl is var (accepting, dialing)
            ? new OpenSslEngine(role.IsOutgoing() ? dialing : accepting, role, ServerNameOf(host), role.Demand(Settings), input, output)
            : new SslStreamEngine(Options, role, ServerNameOf(host), input, output);

    /// <summary>
    /// Returns the host name to send as SNI, or an empty string for an IP address. RFC 6066 doesn't allow IP addresses or a trailing dot.
    /// </summary>
    private static string ServerNameOf(string host) => IPAddress.TryParse(host, out _) ? "" : host.TrimEnd('.');
}
