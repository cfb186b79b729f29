using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using RedisTopologies.Hosting.Planning.Encryption;

namespace RedisTopologies.Hosting.Network.Relay;

/// <summary>Lets a relay read TLS traffic. It presents the node's certificate to the client and opens a new session to the node.</summary>
internal sealed class TlsTerminator : IDisposable
{
    private readonly X509Certificate2 _certificate;

    public TlsTerminator(KeyPair server)
    {
        // Windows can't use a key that exists only in memory for TLS. Loading it from PKCS #12 avoids that.
        using var loaded = X509Certificate2.CreateFromPem(server.Certificate, server.Key);
        _certificate = X509CertificateLoader.LoadPkcs12(loaded.Export(X509ContentType.Pkcs12), password: null);
    }

    public Task<Stream> AcceptAsync(Stream client, CancellationToken cancellationToken) => AuthenticateAsync(
        client, session => session.AuthenticateAsServerAsync(new() { ServerCertificate = _certificate }, cancellationToken));

    /// <summary>Opens a session to a node, which must present the same certificate as the relay.</summary>
    public Task<Stream> ConnectAsync(Stream node, CancellationToken cancellationToken) => AuthenticateAsync(
        node,
        session => session.AuthenticateAsClientAsync(
            new()
            {
                TargetHost = KeyPair.Host,
                RemoteCertificateValidationCallback = (_, presented, _, _) =>
                    presented is not null && presented.GetRawCertData().AsSpan().SequenceEqual(_certificate.RawDataMemory.Span),
            },
            cancellationToken));

    public void Dispose() => _certificate.Dispose();

    private static async Task<Stream> AuthenticateAsync(Stream inner, Func<SslStream, Task> authenticate)
    {
        var session = new SslStream(inner);
        try
        {
            await authenticate(session).ConfigureAwait(false);
            return session;
        }
        catch
        {
            await session.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }
}
