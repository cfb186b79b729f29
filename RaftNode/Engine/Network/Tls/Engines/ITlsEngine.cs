using RaftNode.Network.Tls.Files;

namespace RaftNode.Network.Tls.Engines;

/// <summary>
/// Implements the TLS protocol for one connection, without performing I/O. The engine reads records from an input queue, writes records to
/// an output queue, and doesn't block. Errors are thrown as <see cref="TlsException"/>.
/// </summary>
internal interface ITlsEngine : IDisposable
{
    /// <summary>Gets the peer's verified certificate in DER format, or <see langword="null"/> if there is none.</summary>
    byte[]? PeerCertificate { get; }

    /// <summary>Advances the handshake and returns whether it is complete.</summary>
    bool TryHandshake();

    /// <summary>Decrypts buffered input into the destination.</summary>
    /// <returns>The number of bytes decrypted, 0 if the peer has closed the TLS session, or -1 if more input is needed.</returns>
    int Read(Span<byte> target);

    /// <summary>Encrypts all of the specified bytes and adds them to the output queue.</summary>
    void Write(ReadOnlySpan<byte> bytes);

    /// <summary>Writes the TLS close_notify alert. This method doesn't throw.</summary>
    void WriteCloseNotify();
}
