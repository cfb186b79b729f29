namespace RaftNode.Network.Tls.Files;

/// <summary>A TLS setting, file or connection is unusable. The message names the cause in one line, and has no secret.</summary>
internal sealed class TlsException(string message) : IOException(message);
