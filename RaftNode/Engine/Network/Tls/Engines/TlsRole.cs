using RaftNode.Network.Tls.Files;

namespace RaftNode.Network.Tls.Engines;

/// <summary>Specifies the role of the local endpoint in a TLS connection.</summary>
internal enum TlsRole : byte
{
    /// <summary>Accepts a client connection and requests a certificate according to <c>tls-auth-clients</c>.</summary>
    AcceptsClient,

    /// <summary>
    /// Accepts a connection from another node. A certificate is required, and one issued only for server authentication is allowed.
    /// </summary>
    AcceptsNode,

    /// <summary>Accepts an HTTP connection without requesting a certificate, because orchestrator health probes don't have one.</summary>
    AcceptsHttp,

    /// <summary>Connects to another node and requires a valid server certificate.</summary>
    DialsNode,

    /// <summary>
    /// Connects to a server outside the Raft group, such as an import source. The names in its certificate aren't checked.
    /// </summary>
    DialsSource,
}

/// <summary>Provides the role-dependent rules shared by the OpenSSL and SslStream engines.</summary>
internal static class TlsRoles
{
    public static bool IsOutgoing(this TlsRole role) => role is TlsRole.DialsNode or TlsRole.DialsSource;

    public static ClientCertificates GetCertificateMode(this TlsRole role, TlsSettings settings) => role switch
    {
        TlsRole.AcceptsClient => settings.ClientCertificates,
        TlsRole.AcceptsHttp => ClientCertificates.NotRequested,
        _ => ClientCertificates.Required,
    };
}
