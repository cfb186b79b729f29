using RaftNode.Network.Tls.Files;

namespace RaftNode.Network.Tls.Engines;

/// <summary>The part that this end has in a connection.</summary>
internal enum TlsRole : byte
{
    /// <summary>Asks for a certificate as <c>tls-auth-clients</c> says.</summary>
    AcceptsClient,

    /// <summary>Requires a certificate, which may be one for servers only.</summary>
    AcceptsMember,

    /// <summary>Asks for no certificate, since the probes of orchestrators have none.</summary>
    AcceptsHttp,

    /// <summary>Requires a server's certificate.</summary>
    DialsMember,

    /// <summary>Connects to a server outside the group, such as the source of an import. Its names aren't checked.</summary>
    DialsSource,
}

/// <summary>The rules of the roles, for both engines.</summary>
internal static class TlsRoles
{
    public static bool IsOutgoing(this TlsRole role) => role is TlsRole.DialsMember or TlsRole.DialsSource;

    public static ClientCertificates Demand(this TlsRole role, TlsSettings settings) => role switch
    {
        TlsRole.AcceptsClient => settings.ClientCertificates,
        TlsRole.AcceptsHttp => ClientCertificates.NotAsked,
        _ => ClientCertificates.Required,
    };
}
