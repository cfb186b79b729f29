using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using RaftNode.Network.Tls.Files;
using static RaftNode.Network.Tls.Engines.OpenSsl.LibSsl;

namespace RaftNode.Network.Tls.Engines.OpenSsl;

/// <summary>
/// Implements TLS with OpenSSL. A custom BIO reads and writes the byte queues directly, because OpenSSL's memory BIOs don't shrink after
/// growing.
/// </summary>
[SupportedOSPlatform("linux")]
internal sealed unsafe class OpenSslEngine : ITlsEngine
{
    // These values are defined in openssl/ssl.h, bio.h, and x509v3.h.
    private const int VerifyPeer = 0x1;
    private const int FailWithoutCertificate = 0x2;
    private const int AnyPurpose = 7;
    private const int SourceAndSink = 0x400;
    private const int RetryRead = 0x1 | 0x8;
    private const int Flush = 11;
    private const int SetServerName = 55;
    private const int HostNameType = 0;

    private static readonly nint QueueMethod = CreateQueueMethod();

    private readonly ByteQueue _input;
    private readonly ByteQueue _output;
    private readonly nint _ssl;
    private GCHandle<OpenSslEngine> _self;

    /// <summary>
    /// Indicates whether the last OpenSSL call needed more input. This avoids <c>SSL_get_error</c>, which requires clearing the error queue
    /// before every call.
    /// </summary>
    private bool _needsInput;
    private bool _isWithinRecord;

    public OpenSslEngine(
        OpenSslContext context, TlsRole role, string serverName, ClientCertificates certificateMode, ByteQueue input, ByteQueue output)
    {
        (_input, _output, _ssl) = (input, output, SSL_new(context));
        var bio = _ssl == 0 ? 0 : BIO_new(QueueMethod);
        if (bio == 0)
        {
            SSL_free(_ssl);
            throw new TlsException($"OpenSSL could not allocate a new connection: {TakeError()}");
        }

        _self = new(this);
        BIO_set_data(bio, GCHandle<OpenSslEngine>.ToIntPtr(_self));
        SSL_set_bio(_ssl, bio, bio);
        if (certificateMode != ClientCertificates.NotRequested)
        {
            SSL_set_verify(_ssl, VerifyPeer | (certificateMode == ClientCertificates.Required ? FailWithoutCertificate : 0), 0);
        }

        if (serverName.Length > 0 && SSL_ctrl(_ssl, SetServerName, HostNameType, serverName) == 0)
        {
            // OpenSSL rejects a name that is too long for SNI. The handshake can still succeed without it.
            ERR_clear_error();
        }

        if (role.IsOutgoing())
        {
            SSL_set_connect_state(_ssl);
            return;
        }

        // Scope sessions by role, so that a session can't be resumed on a port with stricter certificate requirements.
        _ = SSL_set_session_id_context(_ssl, (byte*)&role, sizeof(TlsRole));
        SSL_set_accept_state(_ssl);
        if (role == TlsRole.AcceptsNode)
        {
            _ = SSL_set_purpose(_ssl, AnyPurpose);
        }
    }

    public byte[]? PeerCertificate
    {
        get
        {
            var certificate = SSL_get0_peer_certificate(_ssl);
            if (certificate == 0)
            {
                return null;
            }

            var der = new byte[i2d_X509(certificate, null)];
            fixed (byte* bytes = der)
            {
                var cursor = bytes;
                _ = i2d_X509(certificate, &cursor);
            }

            return der;
        }
    }

    public bool TryHandshake()
    {
        _needsInput = false;
        var isComplete = SSL_do_handshake(_ssl) == 1;
        return isComplete || _needsInput ? isComplete : throw CreateException();
    }

    public int Read(Span<byte> target)
    {
        if (_input.Length == 0 && !_isWithinRecord)
        {
            return -1;
        }

        _needsInput = false;
        var count = SSL_read(_ssl, target, target.Length);
        _isWithinRecord = count == target.Length;
        return count > 0 ? count : _needsInput ? -1 : count == 0 && ERR_peek_error() == 0 ? 0 : throw CreateException();
    }

    public void Write(ReadOnlySpan<byte> bytes)
    {
        if (SSL_write(_ssl, bytes, bytes.Length) != bytes.Length)
        {
            throw CreateException();
        }
    }

    public void WriteCloseNotify()
    {
        if (SSL_shutdown(_ssl) < 0)
        {
            ERR_clear_error();
        }
    }

    public void Dispose()
    {
        SSL_free(_ssl);
        _self.Dispose();
    }

    private TlsException CreateException()
    {
        var (error, verifyResult) = (TakeError(), SSL_get_verify_result(_ssl));
        return new TlsException(verifyResult != 0
            ? TlsErrors.Untrusted(Marshal.PtrToStringUTF8(X509_verify_cert_error_string(verifyResult))!)
            : TlsErrors.Explain(error ?? "the peer closed the connection"));
    }

    private static nint CreateQueueMethod()
    {
        var method = BIO_meth_new(SourceAndSink, Marshal.StringToCoTaskMemUTF8(nameof(ByteQueue)));
        _ = BIO_meth_set_read(method, &ReadInput);
        _ = BIO_meth_set_write(method, &WriteOutput);
        _ = BIO_meth_set_ctrl(method, &Control);
        return method;
    }

    private static OpenSslEngine GetEngine(nint bio) => GCHandle<OpenSslEngine>.FromIntPtr(BIO_get_data(bio)).Target;

    [UnmanagedCallersOnly]
    private static int ReadInput(nint bio, byte* target, int length)
    {
        var engine = GetEngine(bio);
        if (engine._input.Length > 0)
        {
            return engine._input.MoveTo(new Span<byte>(target, length));
        }

        engine._needsInput = true;
        BIO_set_flags(bio, RetryRead);
        return -1;
    }

    [UnmanagedCallersOnly]
    private static int WriteOutput(nint bio, byte* bytes, int length)
    {
        GetEngine(bio)._output.Add(new ReadOnlySpan<byte>(bytes, length));
        return length;
    }

    [UnmanagedCallersOnly]
    private static nint Control(nint _, int command, nint _1, nint _2) => command == Flush ? 1 : 0;
}
