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
/// Holds validated TLS settings and certificates, and can be used from any thread. A change creates a new instance, while
/// existing connections keep using the old one.
/// </summary>
internal sealed class TlsConfiguration
{
    private readonly (OpenSslContext Accepting, OpenSslContext Dialing)? _openSsl;
    private SslStreamOptions? _options;

    /// <summary>Creates a context after validating the TLS files and settings.</summary>
    /// <exception cref="TlsException">A setting or file is invalid.</exception>
    public TlsConfiguration(TlsFiles files, DateTimeOffset now)
    {
        try
        {
            Credentials = new TlsCredentials(files, now);
            if (Platform.UsesLinuxCalls && LibSsl.IsInstalled)
            {
                var accepting = new OpenSslContext(Credentials, Credentials.Server, Credentials.ClientCaCertificates);
                var isSame = files.Client is null && Credentials.ServerCaCertificates.SequenceEqual(Credentials.ClientCaCertificates);
                _openSsl = (accepting, isSame ? accepting : new(Credentials, Credentials.Client, Credentials.ServerCaCertificates));
            }
            else
            {
                SslStreamOptions.CheckSupport(Settings);
                _options = new SslStreamOptions(Credentials);
            }
        }
        catch (Exception error) when (error is CryptographicException or NotSupportedException)
        {
            var cause = error as TlsFileException
                ?? files.Server.Certificate.CreateException($"is not usable on this system: {error.Message}");
            throw new TlsException(cause.Message);
        }
    }

    public TlsCredentials Credentials { get; }

    public TlsSettings Settings => Credentials.Settings;

    private SslStreamOptions Options => _options ??= new SslStreamOptions(Credentials);

    /// <summary>Returns the TLS client options for connecting to another node from outside the event loop.</summary>
    public SslClientAuthenticationOptions GetClientOptions(string host = "") =>
        Options.CreateClientOptions(TlsRole.DialsNode, GetServerName(host), error => throw new AuthenticationException(error));

    /// <summary>Creates the TLS engine for a connection. <paramref name="host"/> is empty for an incoming connection.</summary>
    public ITlsEngine CreateEngine(TlsRole role, string host, ByteQueue input, ByteQueue output) =>
        Platform.UsesLinuxCalls && _openSsl is var (accepting, dialing)
            ? new OpenSslEngine(
                role.IsOutgoing() ? dialing : accepting, role, GetServerName(host), role.GetCertificateMode(Settings), input, output)
            : new SslStreamEngine(Options, role, GetServerName(host), input, output);

    /// <summary>
    /// Returns the host name to send as SNI, or an empty string for an IP address. RFC 6066 doesn't allow IP addresses or a trailing dot.
    /// </summary>
    private static string GetServerName(string host) => IPAddress.TryParse(host, out _) ? "" : host.TrimEnd('.');
}
