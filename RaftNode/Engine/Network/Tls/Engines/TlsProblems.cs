namespace RaftNode.Network.Tls.Engines;

/// <summary>Provides the handshake error messages shared by the OpenSSL and SslStream engines.</summary>
internal static class TlsProblems
{
    public const string NoCertificate = "it has shown no certificate (tls-auth-clients)";

    public static string Untrusted(string reason) => $"its certificate fails the check against tls-ca-cert-file: {reason}";

    /// <summary>Converts a TLS library error to a message that identifies the likely cause and the related setting.</summary>
    public static string Explain(string error)
    {
        bool Has(string part) => error.Contains(part, StringComparison.Ordinal);
        return Has("did not return a certificate") ? NoCertificate
            : Has("unsupported protocol") || Has("protocol version") ? $"the two ends share no version (tls-protocols): {error}"
            : Has("no shared cipher") ? "the two ends share no cipher (tls-ciphers, tls-ciphersuites)"
            : Has("alert") && (Has("certificate") || Has("unknown ca")) ? $"it refuses this server's certificate: {error}"
            : error;
    }
}
