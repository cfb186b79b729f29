using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using RaftNode.Network.Tls.Engines;
using RaftNode.Network.Tls.Files;

namespace RaftNode.Network.Tls;

/// <summary>
/// TLS around a socket. A <see cref="TlsPoller"/> drives the handshake, and reports the socket once that is over. The port for members
/// takes clear text too, so that a group can change over member by member; the transport judges <see cref="IsEncrypted"/>.
/// </summary>
/// <param name="inner">The underlying socket.</param>
/// <param name="context">The certificates and settings.</param>
/// <param name="role">The role of this end.</param>
/// <param name="host">The host of an outgoing connection, which is sent as SNI. Empty for an accepted connection.</param>
internal sealed class TlsSocket(INetworkSocket inner, TlsContext context, TlsRole role, string host = "") : INetworkSocket
{
    private const byte AlertRecord = 21;
    private const byte HandshakeRecord = 22;
    private const byte MajorVersion = 3;

    /// <summary>The bytes of one system call: four records. A slow reader has no more than this waiting in encrypted form.</summary>
    private const int BatchBytes = 64 * 1024;

    /// <summary>More output than a batch and a handshake: the other end provokes answers of the protocol without reading them.</summary>
    private const int MaxOutputBytes = 4 * BatchBytes;

    private readonly ByteQueue _input = new();
    private readonly ByteQueue _output = new();
    private ITlsEngine? _engine;
    private ConnectProblem? _problem;
    private bool _isOpen;
    private bool _hasInputEnded;

    /// <summary>The output that has to leave before the last byte of a <see cref="Send"/> counts as sent.</summary>
    private int _owedBytes;

    public INetworkSocket Inner => inner;

    public int Descriptor => inner.Descriptor;

    public string RemoteAddress => inner.RemoteAddress;

    public string LocalAddress => inner.LocalAddress;

    public bool IsUnix => inner.IsUnix;

    public bool IsLoopback => inner.IsLoopback;

    public bool IsEncrypted => _engine is not ClearEngine;

    public string? TlsProblem => _problem?.Message;

    public CertificateNames? PeerNames => ReadPeerCertificate(CertificateNames.Of);

    /// <summary>Whether any byte of a handshake has come. A probe of the port sends none.</summary>
    public bool HasHeard { get; private set; }

    /// <summary>The readiness that the handshake waits for; none once it has succeeded or failed.</summary>
    public Readiness Awaited { get; private set; } = role.IsOutgoing() ? Readiness.Write : Readiness.Read;

    /// <summary>Whether <see cref="Receive"/> may have bytes or the end to report, of which the system knows nothing any more.</summary>
    public bool HasUnread { get; private set; }

    /// <summary>Is called when a receive leaves <see cref="HasUnread"/> set.</summary>
    public Action? LeftUnread { get; set; }

    /// <summary>Whether the first bytes of a connection begin a handshake.</summary>
    public static bool IsGreeting(ReadOnlySpan<byte> bytes) => bytes is [HandshakeRecord, MajorVersion, ..];

    public void KeepAlive(int seconds) => inner.KeepAlive(seconds);

    public void LimitUnsent(int bytes) => inner.LimitUnsent(bytes);

    public ConnectProblem? ConnectProblem() => _problem;

    public void ContinueHandshake()
    {
        try
        {
            _problem = role.IsOutgoing() && _engine is null ? inner.ConnectProblem() : null;
            _isOpen = _isOpen || (_problem is null && TryHandshake());
            if (!TryFlush() && !_isOpen)
            {
                Fail("the connection is broken");
            }
        }
        catch (TlsException problem)
        {
            Fail(problem.Message);
        }

        Awaited = _problem is not null ? Readiness.None : _output.Length > 0 ? Readiness.Write : _isOpen ? Readiness.None : Readiness.Read;

        // The first request may have come with the end of the handshake.
        HasUnread = Awaited == Readiness.None;
    }

    public int Receive(Span<byte> target)
    {
        if (Awaited != Readiness.None)
        {
            return -1;
        }

        _hasInputEnded = _hasInputEnded || _problem is not null || (!HasUnread && !TryFill());
        var count = Decrypt(target);
        HasUnread = _hasInputEnded || count == target.Length;
        if (HasUnread)
        {
            LeftUnread?.Invoke();
        }

        return count > 0 ? count : _hasInputEnded ? 0 : -1;
    }

    /// <summary>
    /// Encrypted bytes cannot be taken back. So the last byte counts as unsent until the system has them all, and the caller offers it
    /// again. No other call sends these bytes: the other end never gets a byte that counts as unsent.
    /// </summary>
    public int Send(ReadOnlySpan<byte> bytes)
    {
        if (_problem is not null || Awaited != Readiness.None || bytes.IsEmpty)
        {
            return _problem is null ? 0 : -1;
        }

        var count = 1;
        if (_owedBytes == 0)
        {
            count = Math.Min(bytes.Length, BatchBytes);
            try
            {
                _engine!.Write(bytes[..count]);
            }
            catch (TlsException problem)
            {
                Fail(problem.Message);
                return -1;
            }

            _owedBytes = _output.Length;
        }

        return !TryFlush() ? -1 : _owedBytes > 0 ? count - 1 : count;
    }

    public void Dispose()
    {
        if (_isOpen && _problem is null)
        {
            _engine!.WriteEnd();
            FlushUnlessOwed();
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
            throw new TlsException(HasHeard
                ? "it has closed the connection during the handshake, and may refuse this server's certificate or its names"
                : "it has closed the connection without an answer, and may have no TLS at this port");
        }

        if (!HasHeard && _input.Bytes is [var first, ..])
        {
            HasHeard = true;
            if (first is not (HandshakeRecord or AlertRecord))
            {
                _engine = role == TlsRole.AcceptsMember ? new ClearEngine(_input, _output) : throw new TlsException("it speaks clear text");
                return true;
            }
        }

        var isComplete = (HasHeard || role.IsOutgoing())
            && (_engine ??= context.CreateEngine(role, host, _input, _output)).TryHandshake();
        return isComplete && (role == TlsRole.AcceptsMember || role.IsOutgoing()) && MemberProblem() is { } problem
            ? throw new TlsException(problem)
            : isComplete;
    }

    /// <summary>A cipher without authentication, if <c>tls-ciphers</c> allows one, completes a handshake without a certificate.</summary>
    private string? MemberProblem() => _engine!.PeerCertificate is null ? TlsProblems.NoCertificate
        : role == TlsRole.DialsSource || context.Settings.PeerNames.Length == 0 ? null
        : ReadPeerCertificate(context.Credentials.MemberProblem, fallback: "its certificate is malformed");

    private T? ReadPeerCertificate<T>(Func<X509Certificate2, T?> read, T? fallback = null)
        where T : class
    {
        try
        {
            using var certificate = _engine?.PeerCertificate is { } der ? X509CertificateLoader.LoadCertificate(der) : null;
            return certificate is null ? fallback : read(certificate);
        }
        catch (Exception problem) when (problem is CryptographicException or System.Formats.Asn1.AsnContentException)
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

            FlushUnlessOwed();
            return _output.Length <= MaxOutputBytes ? total : throw new TlsException("it does not read the answers to its messages");
        }
        catch (TlsException problem)
        {
            Fail(problem.Message);
            return total;
        }
    }

    /// <summary>Receives records, and returns whether more may come.</summary>
    private bool TryFill()
    {
        var count = inner.Receive(_input.Reserve(BatchBytes));
        _input.Advance(Math.Max(0, count));
        return count != 0;
    }

    /// <summary>Sends as many records as fit, and returns whether the connection is intact.</summary>
    private bool TryFlush()
    {
        var sent = _output.Length == 0 ? 0 : inner.Send(_output.Bytes);
        var gone = sent < 0 ? _output.Length : sent;
        _output.Drop(gone);
        _owedBytes = Math.Max(0, _owedBytes - gone);
        return sent >= 0;
    }

    private void FlushUnlessOwed()
    {
        if (_output.Length > 0 && _owedBytes == 0)
        {
            TryFlush();
        }
    }

    /// <summary>Notes the cause, and sends the alert that tells it to the other end.</summary>
    private void Fail(string problem)
    {
        _problem ??= new ConnectProblem($"TLS has failed: {problem}", IsRefused: false);
        _hasInputEnded = true;
        FlushUnlessOwed();
    }
}
