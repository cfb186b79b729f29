namespace RedisTopologies.Hosting.Model.Configuration;

/// <summary>Defines the names of a node's PEM files and generates the TLS settings for redis.conf.</summary>
internal static class TlsFiles
{
    /// <summary>The name of the file that contains the certificate and private key for incoming connections.</summary>
    public const string Server = "server.pem";

    /// <summary>The name of the file that contains the certificate and private key for outgoing connections to other nodes.</summary>
    public const string Peer = "peer.pem";

    public const string CaBundle = "authority.pem";

    public static ConfigFileBuilder AddTo(ConfigFileBuilder text, NodeAddress address, string directory, bool replicatesWithTls) => text
        .Add("port", address.PlaintextPort)
        .Add("tls-port", address.Port)
        .AddText("tls-cert-file", $"{directory}/{Server}")
        .AddText("tls-key-file", $"{directory}/{Server}")
        .AddText("tls-client-cert-file", $"{directory}/{Peer}")
        .AddText("tls-client-key-file", $"{directory}/{Peer}")
        .AddText("tls-ca-cert-file", $"{directory}/{CaBundle}")
        // Clients authenticate with passwords rather than certificates.
        .Add("tls-auth-clients", "no")
        .Add("tls-replication", replicatesWithTls ? "yes" : "no")
        .Add("tls-cluster", "yes");
}
