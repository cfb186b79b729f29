using RaftNode.Network.Tls.Files;

namespace RaftNode.Network.Tls.Engines;

/// <summary>
/// The protocol of one connection, without a socket. It takes records from one queue and adds records to another, and never waits.
/// A failure is a <see cref="TlsException"/>.
/// </summary>
internal interface ITlsEngine : IDisposable
{
    /// <summary>The other end's verified certificate in DER, or null.</summary>
    byte[]? PeerCertificate { get; }

    /// <summary>Continues the handshake, and returns whether it is complete.</summary>
    bool TryHandshake();

    /// <summary>Decrypts.</summary>
    /// <returns>The number of bytes; 0 after the other end's last record; -1 when more input is needed.</returns>
    int Read(Span<byte> target);

    /// <summary>Encrypts all of the bytes.</summary>
    void Write(ReadOnlySpan<byte> bytes);

    /// <summary>Writes the record that ends a connection. It does not throw.</summary>
    void WriteEnd();
}
