using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace RedisLib.Connections.Tls;

/// <summary>Provides TLS encryption over a socket. One thread can read while another thread writes.</summary>
internal sealed class TlsChannel : IDisposable
{
    /// <summary>
    /// The maximum number of bytes to encrypt at a time (four TLS records). This limits how much data is buffered when the socket isn't
    /// writable.
    /// </summary>
    private const int MaxWriteBytes = 64 * 1024;

    private readonly SocketStream _socket;
    private readonly SslStream _stream;
    private int _encrypted;

    private TlsChannel(SocketStream socket, SslStream stream)
    {
        _socket = socket;
        _stream = stream;
    }

    /// <summary>Performs the TLS handshake and validates the server's certificate.</summary>
    /// <exception cref="AuthenticationException">The certificate is invalid, or the TLS negotiation failed or timed out.</exception>
    public static TlsChannel Open(NodeSocket socket, RedisTls tls, string host, Deadline deadline, CancellationToken cancellationToken)
    {
        var target = tls.Host ?? host;
        string? error = null;
        var inner = new SocketStream(socket) { Limit = (deadline, cancellationToken) };
        var stream = new SslStream(inner);
        try
        {
            stream.AuthenticateAsClient(
                tls.CreateOptions?.Invoke(target) ?? CreateOptions(
                    tls, target, (certificate, chain, errors) => error = CertificateError.Describe(certificate, chain, errors, target)));
        }
        catch (AuthenticationException exception) when (error is not null)
        {
            stream.Dispose();
            throw new CertificateException(error, exception);
        }
        catch (TimeoutException exception)
        {
            // A Redis server without TLS treats the ClientHello as an incomplete command and never replies, so report the timeout as a TLS
            // error.
            stream.Dispose();
            throw new AuthenticationException("the server did not respond in time", exception);
        }
        catch
        {
            stream.Dispose();
            throw;
        }

        return new TlsChannel(inner, stream);
    }

    /// <summary>Removes the handshake deadline so that reads wait indefinitely.</summary>
    public void ClearDeadline() => _socket.Limit = null;

    /// <summary>
    /// Encrypts and sends the next chunk of data. Returns the number of bytes consumed, or 0 if the chunk hasn't been fully sent, in which
    /// case the next call must pass the same data.
    /// </summary>
    public int SendSome(ReadOnlySpan<byte> bytes)
    {
        if (_encrypted == 0)
        {
            _encrypted = Math.Min(bytes.Length, MaxWriteBytes);
            _stream.Write(bytes[.._encrypted]);
        }

        if (!_socket.TryFlush())
        {
            return 0;
        }

        var sent = _encrypted;
        _encrypted = 0;
        return sent;
    }

    public int Receive(Span<byte> buffer) => _stream.Read(buffer);

    public void Dispose() => _stream.Dispose();

    private static SslClientAuthenticationOptions CreateOptions(
        RedisTls tls, string target, Action<X509Certificate?, X509Chain?, SslPolicyErrors> onValidated) => new()
        {
            TargetHost = target,
            ClientCertificateContext = tls.CreateCertificateContext(),
            CertificateChainPolicy = tls.CreateChainPolicy(),
            CertificateRevocationCheckMode = tls.ChecksRevocation ? X509RevocationMode.Online : X509RevocationMode.NoCheck,
            RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
            {
                onValidated(certificate, chain, errors);
                return errors == SslPolicyErrors.None;
            },
        };
}
