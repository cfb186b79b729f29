namespace RaftNode.Network.Tls.Engines;

/// <summary>Provides the handshake error messages shared by the OpenSSL and SslStream engines.</summary>
internal static class TlsErrors
{
    public const string NoCertificate = "the peer did not present a certificate (tls-auth-clients)";

    public static string Untrusted(string reason) => $"its certificate could not be verified against tls-ca-cert-file: {reason}";

    /// <summary>Converts a TLS library error to a message that identifies the likely cause and the related setting.</summary>
    public static string Explain(string error)
    {
        bool Has(string part) => error.Contains(part, StringComparison.Ordinal);
        return Has("did not return a certificate") ? NoCertificate
            : Has("unsupported protocol") || Has("protocol version") ? $"the peers have no TLS version in common (tls-protocols): {error}"
            : Has("no shared cipher") ? "the peers have no cipher in common (tls-ciphers, tls-ciphersuites)"
            : Has("alert") && (Has("certificate") || Has("unknown ca")) ? $"the peer rejected this server's certificate: {error}"
            : error;
    }
}
