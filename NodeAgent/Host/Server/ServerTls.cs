using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using NodeAgent.Core.Nodes;
using NodeAgent.Host.Network;

namespace NodeAgent.Host.Server;

/// <summary>Encrypts the connections to the servers of a topology that uses TLS.</summary>
internal sealed class ServerTls
{
    private readonly X509Certificate2Collection _authorities = [];
    private readonly string _hostName;
    private readonly Action<string> _log;
    private string? _lastError;

    /// <summary>Loads the CA certificates to trust.</summary>
    /// <exception cref="StartException">The CA certificates are invalid.</exception>
    public ServerTls(TlsFiles files, string hostName, Action<string> log)
    {
        _hostName = hostName;
        _log = log;
        try
        {
            _authorities.ImportFromPem(files.Authority);
        }
        catch (CryptographicException)
        {
            throw new StartException("TLS_AUTHORITY contains an invalid certificate. Set it to the output of 'base64 -w0 FILE'.");
        }
    }

    /// <summary>Performs the handshake, and returns a stream that owns the connection.</summary>
    /// <exception cref="IOException">The handshake failed.</exception>
    public async Task<Stream> AuthenticateAsync(Stream connection, CancellationToken cancellationToken)
    {
        var policy = Tcp.Trust(_authorities);
        var stream = new SslStream(connection);
        try
        {
            await stream.AuthenticateAsClientAsync(new() { TargetHost = _hostName, CertificateChainPolicy = policy }, cancellationToken);
            _lastError = null;
            return stream;
        }
        catch (AuthenticationException exception)
        {
            if (exception.Message != _lastError)
            {
                _lastError = exception.Message;
                _log($"the TLS handshake with a server failed. Check that TLS_CERTIFICATE is valid for the host name {_hostName}, and "
                    + $"that TLS_AUTHORITY contains its root CA. {exception.Message}");
            }

            throw new IOException(exception.Message, exception);
        }
    }
}
