using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace RaftNode.Tests.Server.Features.Tls;

/// <summary>
/// A test client that sends inline commands over TLS. It accepts any server certificate and exposes the certificate's subject.
/// </summary>
internal sealed class TlsClient(SslStream stream) : IDisposable
{
    private static readonly TimeSpan IoTimeout = TimeSpan.FromSeconds(30);

    private readonly StreamReader _reader = new(stream, Encoding.Latin1);

    public string Subject => stream.RemoteCertificate!.Subject;

    public static async Task<TlsClient> ConnectAsync(
        int port, (string File, string Key)? certificate = null, SslProtocols protocols = SslProtocols.None)
    {
        var stream = new SslStream(new TcpClient("127.0.0.1", port).GetStream());
        await stream.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
        {
            TargetHost = "",
            AllowTlsResume = false,
            EnabledSslProtocols = protocols,
            CertificateChainPolicy = new() { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck },
            RemoteCertificateValidationCallback = (_, presented, _, _) => presented is not null,
            ClientCertificateContext = certificate is var (file, key)
                ? SslStreamCertificateContext.Create(X509Certificate2.CreateFromPemFile(file, key), null, offline: true)
                : null,
        }).WaitAsync(IoTimeout);
        return new TlsClient(stream);
    }

    /// <summary>Returns the subject of the server's certificate, or <see langword="null"/> if the connection or a PING fails.</summary>
    public static async Task<string?> ProbeAsync(
        int port, (string File, string Key)? certificate = null, SslProtocols protocols = SslProtocols.None)
    {
        try
        {
            using var client = await ConnectAsync(port, certificate, protocols);
            return await client.ExecuteAsync("PING") == "+PONG" ? client.Subject : null;
        }
        catch (Exception error) when (error is IOException or AuthenticationException or SocketException)
        {
            return null;
        }
    }

    public Task SendAsync(string text) => stream.WriteAsync(Encoding.Latin1.GetBytes(text)).AsTask().WaitAsync(IoTimeout);

    public Task<string?> ReadLineAsync() => _reader.ReadLineAsync().WaitAsync(IoTimeout);

    public async Task<string?> ExecuteAsync(string command)
    {
        await SendAsync(command + "\r\n");
        return await ReadLineAsync();
    }

    public void Dispose() => _reader.Dispose();
}
