namespace RaftNode.Network.Tls.Files;

/// <summary>
/// Thrown when a TLS setting or file is invalid or a TLS connection fails. The message is a single line and contains no secrets.
/// </summary>
internal sealed class TlsException(string message) : IOException(message);
