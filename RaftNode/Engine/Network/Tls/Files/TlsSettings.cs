namespace RaftNode.Network.Tls.Files;

/// <summary>The values of <c>tls-auth-clients</c>.</summary>
internal enum ClientCertificates
{
    Required,
    Optional,
    NotAsked,
}

/// <summary>The <c>tls-</c> settings. Names, defaults and meanings are those of redis.conf; an empty text means none.</summary>
internal sealed record TlsSettings
{
    public int Port { get; init; }

    public IdentityFiles Server { get; init; } = new("tls");

    /// <summary>The certificate for outgoing connections, if it is not the server's.</summary>
    public IdentityFiles Client { get; init; } = new("tls-client");

    public string AuthorityFile { get; init; } = "";

    public string AuthorityFolder { get; init; } = "";

    public ClientCertificates ClientCertificates { get; init; }

    /// <summary>Host names, separated by spaces. A member's certificate must have one of them.</summary>
    public string PeerNames { get; init; } = "";

    public string Protocols { get; init; } = "";

    public string Ciphers { get; init; } = "";

    public string CipherSuites { get; init; } = "";

    public bool PrefersServerCiphers { get; init; }

    public string DhParametersFile { get; init; } = "";

    public bool CachesSessions { get; init; } = true;

    public int SessionCacheSize { get; init; } = 20 * 1024;

    public int SessionSeconds { get; init; } = 300;

    public bool Replication { get; init; }

    public bool Cluster { get; init; }

    /// <summary>Whether members use TLS among themselves. A group is both replication and cluster, so either setting says so.</summary>
    public bool BetweenMembers => Replication || Cluster;

    /// <summary>Parses <see cref="Protocols"/> into the minor versions: 3 stands for TLS 1.3.</summary>
    /// <exception cref="TlsException">A name is unknown.</exception>
    public int[] MinorVersions() => string.IsNullOrWhiteSpace(Protocols)
        ? [2, 3]
        : Array.ConvertAll(Protocols.ToUpperInvariant().Split(' ', StringSplitOptions.RemoveEmptyEntries), name => name switch
        {
            "TLSV1" => 0,
            "TLSV1.1" => 1,
            "TLSV1.2" => 2,
            "TLSV1.3" => 3,
            _ => throw new TlsException("tls-protocols takes TLSv1, TLSv1.1, TLSv1.2 and TLSv1.3, separated by spaces"),
        });
}

/// <summary>The files of a certificate and its key. The names of their settings begin with <paramref name="Prefix"/>.</summary>
internal sealed record IdentityFiles(string Prefix, string Certificate = "", string Key = "", string Password = "")
{
    /// <summary>Leaves the password out.</summary>
    public override string ToString() => Certificate;
}
