namespace RaftNode.Network;

/// <summary>Represents a non-blocking network connection.</summary>
internal interface INetworkSocket : IPollable
{
    /// <summary>The placeholder address for a client that disconnected before its address could be read.</summary>
    const string UnknownAddress = "?:0";

    /// <summary>The number of unacknowledged TCP keepalive probes after which a connection is considered dead.</summary>
    const int KeepAliveProbes = 3;

    /// <summary>
    /// Gets the remote address, such as <c>127.0.0.1:50000</c> or <c>[::1]:50000</c>. For a Unix domain socket, this is the path followed
    /// by <c>:0</c>.
    /// </summary>
    string RemoteAddress { get; }

    /// <summary>Gets the local address, in the same format as <see cref="RemoteAddress"/>.</summary>
    string LocalAddress { get; }

    /// <summary>Gets a value indicating whether the connection uses a Unix domain socket.</summary>
    bool IsUnix { get; }

    /// <summary>Gets a value indicating whether the peer is connected over a loopback address or a Unix domain socket.</summary>
    bool IsLoopback { get; }

    /// <summary>Gets a value indicating whether the connection uses TLS.</summary>
    bool IsEncrypted => false;

    /// <summary>Gets the TLS error that closed the connection, or <see langword="null"/> if there is none.</summary>
    string? TlsError => null;

    /// <summary>
    /// Gets the names in the peer's verified certificate, or <see langword="null"/> if there is none. The certificate is parsed on every
    /// access.
    /// </summary>
    CertificateNames? PeerNames => null;

    /// <summary>Enables TCP keepalive probes after the connection has been idle for the specified number of seconds.</summary>
    void KeepAlive(int seconds);

    /// <summary>
    /// Sets an approximate limit on the unsent bytes buffered in the kernel, so that urgent messages aren't queued behind bulk data.
    /// </summary>
    void LimitUnsent(int bytes);

    /// <summary>Returns the error from a completed connection attempt, or <see langword="null"/> if the attempt succeeded.</summary>
    ConnectError? GetConnectError();

    /// <summary>Receives the available data without blocking.</summary>
    /// <returns>The number of bytes received, 0 if the connection is closed or broken, or -1 if no data is available yet.</returns>
    int Receive(Span<byte> target);

    /// <summary>Sends as much data as possible without blocking.</summary>
    /// <returns>The number of bytes sent, 0 if the send buffer is full, or -1 if the connection is broken.</returns>
    int Send(ReadOnlySpan<byte> bytes);
}
