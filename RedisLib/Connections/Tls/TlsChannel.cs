using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace RedisLib.Connections.Tls;

/// <summary>The encrypted side of a socket. One thread reads while another writes, as on the socket itself.</summary>
internal sealed class TlsChannel : IDisposable
{
    /// <summary>The bytes that are encrypted at once, four records of TLS: so much more than the kernel takes is kept at most.</summary>
    private const int MostBytesAtOnce = 64 * 1024;

    private readonly SocketStream _socket;
    private readonly SslStream _stream;
    private int _encrypted;

    private TlsChannel(SocketStream socket, SslStream stream)
    {
        _socket = socket;
        _stream = stream;
    }

    /// <summary>Agrees on keys with the server and checks its identity.</summary>
    /// <exception cref="AuthenticationException">The server's certificate is not good, or the two have no version in common.</exception>
    public static TlsChannel Open(NodeSocket socket, RedisTls tls, string host, Deadline deadline, CancellationToken cancellationToken)
    {
        var target = tls.Host ?? host;
        string? problem = null;
        var inner = new SocketStream(socket) { Limit = (deadline, cancellationToken) };
        var stream = new SslStream(inner);
        try
        {
            stream.AuthenticateAsClient(
                tls.CreateOptions?.Invoke(target) ?? OptionsOf(
                    tls, target, (certificate, chain, errors) => problem = CertificateProblem.Of(certificate, chain, errors, target)));
        }
        catch (AuthenticationException exception) when (problem is not null)
        {
            stream.Dispose();
            throw new CertificateException(problem, exception);
        }
        catch (TimeoutException exception)
        {
            // A server of Redis takes the greeting for the beginning of a command, and waits for its end.
            stream.Dispose();
            throw new AuthenticationException("no answer in time", exception);
        }
        catch
        {
            stream.Dispose();
            throw;
        }

        return new TlsChannel(inner, stream);
    }

    /// <summary>Lets reading wait for ever, once the connection is made.</summary>
    public void EndLimit() => _socket.Limit = null;

    /// <summary>
    /// Encrypts the next bytes and sends them. While the kernel has not taken all of them, the answer is 0, and the next call must begin
    /// with the same bytes.
    /// </summary>
    public int SendSome(ReadOnlySpan<byte> bytes)
    {
        if (_encrypted == 0)
        {
            _encrypted = Math.Min(bytes.Length, MostBytesAtOnce);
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

    private static SslClientAuthenticationOptions OptionsOf(
        RedisTls tls, string target, Action<X509Certificate?, X509Chain?, SslPolicyErrors> note) => new()
        {
            TargetHost = target,
            ClientCertificateContext = tls.CreateCertificateContext(),
            CertificateChainPolicy = tls.CreateChainPolicy(),
            CertificateRevocationCheckMode = tls.ChecksRevocation ? X509RevocationMode.Online : X509RevocationMode.NoCheck,
            RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
            {
                note(certificate, chain, errors);
                return errors == SslPolicyErrors.None;
            },
        };
}
