namespace RedisTopologies.Hosting.Configuration;

/// <summary>The PEM files of a node with TLS, and its lines of redis.conf.</summary>
internal static class TlsFiles
{
    /// <summary>The certificate and key for connections that come in.</summary>
    public const string Server = "server.pem";

    /// <summary>The certificate and key for connections to other nodes.</summary>
    public const string Peer = "peer.pem";

    public const string Authority = "authority.pem";

    public static ConfigurationText AddTo(ConfigurationText text, NodeAddress address, string directory) => text
        .Add("port", address.ClearPort)
        .Add("tls-port", address.Port)
        .AddText("tls-cert-file", $"{directory}/{Server}")
        .AddText("tls-key-file", $"{directory}/{Server}")
        .AddText("tls-client-cert-file", $"{directory}/{Peer}")
        .AddText("tls-client-key-file", $"{directory}/{Peer}")
        .AddText("tls-ca-cert-file", $"{directory}/{Authority}")
        // Clients sign in with passwords.
        .Add("tls-auth-clients", "no")
        .Add("tls-replication", "yes")
        .Add("tls-cluster", "yes");
}
