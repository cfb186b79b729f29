namespace RaftNode.Network;

/// <summary>A connection whose calls never wait.</summary>
internal interface INetworkSocket : IPollable
{
    /// <summary>The address of a client that disconnected before its address was read.</summary>
    const string Gone = "?:0";

    /// <summary>Probes that stay unanswered until a connection counts as broken.</summary>
    const int KeepAliveProbes = 3;

    /// <summary>
    /// The address of the client: <c>127.0.0.1:50000</c>, <c>[::1]:50000</c>, or the path of the Unix socket and <c>:0</c>.
    /// </summary>
    string RemoteAddress { get; }

    /// <summary>The address that the client is connected to, in the same form.</summary>
    string LocalAddress { get; }

    /// <summary>Whether it came by a Unix socket.</summary>
    bool IsUnix { get; }

    /// <summary>Whether the client is on this machine.</summary>
    bool IsLoopback { get; }

    /// <summary>Whether the connection uses TLS.</summary>
    bool IsEncrypted => false;

    /// <summary>The reason why TLS has ended the connection, or null.</summary>
    string? TlsProblem => null;

    /// <summary>The names of the other end's verified certificate, or null. Each call parses the certificate.</summary>
    CertificateNames? PeerNames => null;

    /// <summary>Turns on keep-alive probes after the given seconds of silence.</summary>
    void KeepAlive(int seconds);

    /// <summary>Limits the unsent bytes in the kernel, roughly, so that urgent data does not queue behind much other data.</summary>
    void LimitUnsent(int bytes);

    /// <summary>Why the attempt to connect has failed, once it is over; null when it has not.</summary>
    ConnectProblem? ConnectProblem();

    /// <summary>Receives the available bytes.</summary>
    /// <returns>The number of bytes; 0 at the end of the stream or when the connection is broken; -1 when there is nothing yet.</returns>
    int Receive(Span<byte> target);

    /// <summary>Sends as many bytes as fit.</summary>
    /// <returns>The number of bytes, 0 when there is no room now; -1 when the connection is broken.</returns>
    int Send(ReadOnlySpan<byte> bytes);
}
