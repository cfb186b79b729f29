namespace RaftNode.Network.Tls.Files;

/// <summary>Specifies whether clients must present a certificate (<c>tls-auth-clients</c>).</summary>
internal enum ClientCertificates
{
    Required,
    Optional,
    NotRequested,
}

/// <summary>
/// Contains the <c>tls-*</c> settings. Their names, defaults, and meanings match redis.conf. An empty string means that a setting is not
/// set.
/// </summary>
internal sealed record TlsSettings
{
    public int Port { get; init; }

    public IdentityFiles Server { get; init; } = new("tls");

    /// <summary>Gets the certificate and key for outgoing connections. If they are not set, the server certificate is used.</summary>
    public IdentityFiles Client { get; init; } = new("tls-client");

    public string CaCertFile { get; init; } = "";

    public string CaCertDirectory { get; init; } = "";

    public ClientCertificates ClientCertificates { get; init; }

    /// <summary>
    /// Gets the space-separated host names expected in peer certificates. A node's certificate must match at least one of them.
    /// </summary>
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

    /// <summary>
    /// Gets a value indicating whether nodes use TLS to connect to each other. Either <c>tls-replication</c> or <c>tls-cluster</c> enables
    /// this, because a Raft group serves both purposes.
    /// </summary>
    public bool IsPeerTlsEnabled => Replication || Cluster;

    /// <summary>Parses <see cref="Protocols"/> into TLS minor version numbers, such as 3 for TLS 1.3.</summary>
    /// <exception cref="TlsException">A protocol name is not recognized.</exception>
    public int[] MinorVersions() => string.IsNullOrWhiteSpace(Protocols)
        ? [2, 3]
        : Array.ConvertAll(Protocols.ToUpperInvariant().Split(' ', StringSplitOptions.RemoveEmptyEntries), name => name switch
        {
            "TLSV1" => 0,
            "TLSV1.1" => 1,
            "TLSV1.2" => 2,
            "TLSV1.3" => 3,
            _ => throw new TlsException("tls-protocols must be a space-separated list of TLSv1, TLSv1.1, TLSv1.2 or TLSv1.3"),
        });
}

/// <summary>
/// Specifies the files of a certificate and its private key. The names of the corresponding settings start with <paramref name="Prefix"/>.
/// </summary>
internal sealed record IdentityFiles(string Prefix, string Certificate = "", string Key = "", string Password = "")
{
    /// <summary>Returns only the certificate path, so that the password is not exposed.</summary>
    public override string ToString() => Certificate;
}
