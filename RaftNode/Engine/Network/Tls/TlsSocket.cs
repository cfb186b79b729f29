using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using RaftNode.Network.Tls.Engines;
using RaftNode.Network.Tls.Files;

namespace RaftNode.Network.Tls;

/// <summary>
/// Wraps a socket with TLS. A <see cref="TlsPoller"/> drives the handshake and reports the socket when the handshake finishes.
/// </summary>
/// <remarks>
/// The Raft peer port also accepts plaintext connections, so that a group can switch to TLS one node at a time. The transport checks
/// <see cref="IsEncrypted"/> to decide whether to allow them.
/// </remarks>
/// <param name="inner">The underlying socket.</param>
/// <param name="context">The TLS certificates and settings.</param>
/// <param name="role">The role of the local endpoint.</param>
/// <param name="host">The host name to send as SNI for an outgoing connection. Empty for an incoming connection.</param>
internal sealed class TlsSocket(INetworkSocket inner, TlsConfiguration context, TlsRole role, string host = "") : INetworkSocket
{
    private const byte AlertRecord = 21;
    private const byte HandshakeRecord = 22;
    private const byte MajorVersion = 3;

    /// <summary>
    /// The number of bytes to process per system call, equal to four TLS records. This also limits the encrypted data buffered for a slow
    /// reader.
    /// </summary>
    private const int BatchBytes = 64 * 1024;

    /// <summary>
    /// The maximum size of the output buffer. Exceeding it means that the peer is triggering TLS protocol responses without reading them.
    /// </summary>
    private const int MaxOutputBytes = 4 * BatchBytes;

    private readonly ByteQueue _input = new();
    private readonly ByteQueue _output = new();
    private ITlsEngine? _engine;
    private ConnectError? _error;
    private bool _isOpen;
    private bool _hasInputEnded;

    /// <summary>
    /// The number of encrypted bytes that must still be flushed before the last byte passed to <see cref="Send"/> is reported as sent.
    /// </summary>
    private int _unflushedBytes;

    public INetworkSocket Inner => inner;

    public int Descriptor => inner.Descriptor;

    public string RemoteAddress => inner.RemoteAddress;

    public string LocalAddress => inner.LocalAddress;

    public bool IsUnix => inner.IsUnix;

    public bool IsLoopback => inner.IsLoopback;

    public bool IsEncrypted => _engine is not PlaintextEngine;

    public string? TlsError => _error?.Message;

    public CertificateNames? PeerNames => ReadPeerCertificate(CertificateNames.FromCertificate);

    /// <summary>
    /// Gets a value indicating whether any data has been received from the peer. Port probes connect without sending data.
    /// </summary>
    public bool HasReceivedData { get; private set; }

    /// <summary>
    /// Gets the I/O event that the handshake is waiting for, or <see cref="Readiness.None"/> once the handshake has succeeded or failed.
    /// </summary>
    public Readiness Awaited { get; private set; } = role.IsOutgoing() ? Readiness.Write : Readiness.Read;

    /// <summary>
    /// Gets a value indicating whether <see cref="Receive"/> may have buffered data or an end of stream to report, even if the underlying
    /// socket isn't readable.
    /// </summary>
    public bool HasUnread { get; private set; }

    /// <summary>Gets or sets a callback that is invoked when <see cref="HasUnread"/> is still set after a receive.</summary>
    public Action? UnreadAvailable { get; set; }

    /// <summary>Determines whether the first bytes received on a connection are the start of a TLS handshake.</summary>
    public static bool IsHandshakeStart(ReadOnlySpan<byte> bytes) => bytes is [HandshakeRecord, MajorVersion, ..];

    public void KeepAlive(int seconds) => inner.KeepAlive(seconds);

    public void LimitUnsent(int bytes) => inner.LimitUnsent(bytes);

    public ConnectError? GetConnectError() => _error;

    public void ContinueHandshake()
    {
        try
        {
            _error = role.IsOutgoing() && _engine is null ? inner.GetConnectError() : null;
            _isOpen = _isOpen || (_error is null && TryHandshake());
            if (!TryFlush() && !_isOpen)
            {
                Fail("the connection was lost during the handshake");
            }
        }
        catch (TlsException error)
        {
            Fail(error.Message);
        }

        Awaited = _error is not null ? Readiness.None : _output.Length > 0 ? Readiness.Write : _isOpen ? Readiness.None : Readiness.Read;

        // The first request may have arrived together with the last handshake message.
        HasUnread = Awaited == Readiness.None;
    }

    public int Receive(Span<byte> target)
    {
        if (Awaited != Readiness.None)
        {
            return -1;
        }

        _hasInputEnded = _hasInputEnded || _error is not null || (!HasUnread && !TryFill());
        var count = Decrypt(target);
        HasUnread = _hasInputEnded || count == target.Length;
        if (HasUnread)
        {
            UnreadAvailable?.Invoke();
        }

        return count > 0 ? count : _hasInputEnded ? 0 : -1;
    }

    /// <summary>Encrypts and sends data.</summary>
    /// <remarks>
    /// Encryption can't be undone, so the last byte is reported as unsent until all of the encrypted data has been written to the socket,
    /// and the caller must pass that byte again. No other method flushes this data, so the peer never receives a byte that was reported as
    /// unsent.
    /// </remarks>
    public int Send(ReadOnlySpan<byte> bytes)
    {
        if (_error is not null || Awaited != Readiness.None || bytes.IsEmpty)
        {
            return _error is null ? 0 : -1;
        }

        var count = 1;
        if (_unflushedBytes == 0)
        {
            count = Math.Min(bytes.Length, BatchBytes);
            try
            {
                _engine!.Write(bytes[..count]);
            }
            catch (TlsException error)
            {
                Fail(error.Message);
                return -1;
            }

            _unflushedBytes = _output.Length;
        }

        return !TryFlush() ? -1 : _unflushedBytes > 0 ? count - 1 : count;
    }

    public void Dispose()
    {
        if (_isOpen && _error is null)
        {
            _engine!.WriteCloseNotify();
            FlushUnlessSending();
        }

        _engine?.Dispose();
        (_engine, _isOpen) = (null, false);
        _input.Drop(_input.Length);
        _output.Drop(_output.Length);
        inner.Dispose();
    }

    private bool TryHandshake()
    {
        if (!TryFill())
        {
            throw new TlsException(HasReceivedData
                ? "the peer closed the connection during the handshake, possibly because it rejected this server's certificate or its names"
                : "the peer closed the connection without responding, possibly because it does not use TLS on this port");
        }

        if (!HasReceivedData && _input.Bytes is [var first, ..])
        {
            HasReceivedData = true;
            if (first is not (HandshakeRecord or AlertRecord))
            {
                _engine = role == TlsRole.AcceptsNode
                    ? new PlaintextEngine(_input, _output)
                    : throw new TlsException("the peer is not using TLS");
                return true;
            }
        }

        var isComplete = (HasReceivedData || role.IsOutgoing())
            && (_engine ??= context.CreateEngine(role, host, _input, _output)).TryHandshake();
        return isComplete && (role == TlsRole.AcceptsNode || role.IsOutgoing()) && ValidatePeer() is { } error
            ? throw new TlsException(error)
            : isComplete;
    }

    /// <summary>
    /// Validates the peer's certificate and returns an error message, or <see langword="null"/> if it is acceptable. The certificate can be
    /// missing after a successful handshake if <c>tls-ciphers</c> allows an anonymous cipher.
    /// </summary>
    private string? ValidatePeer() => _engine!.PeerCertificate is null ? TlsErrors.NoCertificate
        : role == TlsRole.DialsSource || context.Settings.PeerNames.Length == 0 ? null
        : ReadPeerCertificate(context.Credentials.ValidatePeerName, fallback: "its certificate is malformed");

    private T? ReadPeerCertificate<T>(Func<X509Certificate2, T?> read, T? fallback = null)
        where T : class
    {
        try
        {
            using var certificate = _engine?.PeerCertificate is { } der ? X509CertificateLoader.LoadCertificate(der) : null;
            return certificate is null ? fallback : read(certificate);
        }
        catch (Exception error) when (error is CryptographicException or System.Formats.Asn1.AsnContentException)
        {
            return fallback;
        }
    }

    private int Decrypt(Span<byte> target)
    {
        var total = 0;
        try
        {
            while (!_hasInputEnded && total < target.Length && _engine!.Read(target[total..]) is >= 0 and var count)
            {
                total += count;
                _hasInputEnded = count == 0;
            }

            FlushUnlessSending();
            return _output.Length <= MaxOutputBytes ? total : throw new TlsException("the peer is not reading TLS responses");
        }
        catch (TlsException error)
        {
            Fail(error.Message);
            return total;
        }
    }

    /// <summary>Reads encrypted data into the input buffer. Returns <see langword="false"/> if the connection is closed.</summary>
    private bool TryFill()
    {
        var count = inner.Receive(_input.Reserve(BatchBytes));
        _input.Advance(Math.Max(0, count));
        return count != 0;
    }

    /// <summary>Sends as much buffered output as possible. Returns <see langword="false"/> if the connection is broken.</summary>
    private bool TryFlush()
    {
        var sent = _output.Length == 0 ? 0 : inner.Send(_output.Bytes);
        var consumed = sent < 0 ? _output.Length : sent;
        _output.Drop(consumed);
        _unflushedBytes = Math.Max(0, _unflushedBytes - consumed);
        return sent >= 0;
    }

    private void FlushUnlessSending()
    {
        if (_output.Length > 0 && _unflushedBytes == 0)
        {
            TryFlush();
        }
    }

    /// <summary>Records the error and tries to send the pending TLS alert to the peer.</summary>
    private void Fail(string error)
    {
        _error ??= new ConnectError($"TLS has failed: {error}", IsRefused: false);
        _hasInputEnded = true;
        FlushUnlessSending();
    }
}
