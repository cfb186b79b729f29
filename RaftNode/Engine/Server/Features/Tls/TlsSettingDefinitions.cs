using RaftNode.Network.Tls.Files;
using RaftNode.Server.Configuration;

namespace RaftNode.Server.Features.Tls;

/// <summary>
/// Provides the setting definitions for <see cref="TlsSettings"/>. The definitions only store the values and don't apply them.
/// </summary>
internal sealed class TlsSettingDefinitions(ServerSettings server)
{
    public IEnumerable<Setting> ContextSettings =>
    [
        Port("tls-port", () => Tls.Port, value => Tls = Tls with { Port = value }),
        .. Identity(() => Tls.Server, value => Tls = Tls with { Server = value }),
        .. Identity(() => Tls.Client, value => Tls = Tls with { Client = value }),
        Setting.Text("tls-ca-cert-file", () => Tls.CaCertFile, value => Tls = Tls with { CaCertFile = value }),
        Setting.Text("tls-ca-cert-dir", () => Tls.CaCertDirectory, value => Tls = Tls with { CaCertDirectory = value }),
        Setting.Choice(
            "tls-auth-clients",
            [("no", ClientCertificates.NotRequested), ("yes", ClientCertificates.Required), ("optional", ClientCertificates.Optional)],
            () => Tls.ClientCertificates,
            value => Tls = Tls with { ClientCertificates = value }),
        Setting.Create("tls-expected-peer-name", () => Tls.PeerNames, ParseHostNames, value => Tls = Tls with { PeerNames = value }),
        Setting.Text("tls-protocols", () => Tls.Protocols, value => Tls = Tls with { Protocols = value }),
        Setting.Text("tls-ciphers", () => Tls.Ciphers, value => Tls = Tls with { Ciphers = value }),
        Setting.Text("tls-ciphersuites", () => Tls.CipherSuites, value => Tls = Tls with { CipherSuites = value }),
        Setting.Flag("tls-prefer-server-ciphers", () => Tls.PrefersServerCiphers, value => Tls = Tls with { PrefersServerCiphers = value }),
        Setting.Text("tls-dh-params-file", () => Tls.DhParametersFile, value => Tls = Tls with { DhParametersFile = value }),
        Setting.Flag("tls-session-caching", () => Tls.CachesSessions, value => Tls = Tls with { CachesSessions = value }),
        Count("tls-session-cache-size", () => Tls.SessionCacheSize, value => Tls = Tls with { SessionCacheSize = value }),
        Count("tls-session-cache-timeout", () => Tls.SessionSeconds, value => Tls = Tls with { SessionSeconds = value }),
        Setting.Flag("tls-replication", () => Tls.Replication, value => Tls = Tls with { Replication = value }),
        Setting.Flag("tls-cluster", () => Tls.Cluster, value => Tls = Tls with { Cluster = value }),
    ];

    /// <summary>
    /// Gets the settings for the externally reachable ports of a Raft node that listens on both a plaintext port and a TLS port.
    /// </summary>
    public IEnumerable<Setting> AnnouncedPorts =>
    [
        Port("raft.announce-port", () => server.AnnouncedPort, value => server.AnnouncedPort = value),
        Port("raft.announce-tls-port", () => server.AnnouncedTlsPort, value => server.AnnouncedTlsPort = value),
    ];

    private TlsSettings Tls { get => server.Tls; set => server.Tls = value; }

    private static Setting Port(string name, Func<long> read, Action<int> write) =>
        Setting.Number(name, read, value => write((int)value), 0, ushort.MaxValue);

    private static Setting Count(string name, Func<long> read, Action<int> write) =>
        Setting.Number(name, read, value => write((int)value), 0, int.MaxValue);

    private static Setting[] Identity(Func<IdentityFiles> read, Action<IdentityFiles> write) =>
    [
        Setting.Text($"{read().Prefix}-cert-file", () => read().Certificate, value => write(read() with { Certificate = value })),
        Setting.Text($"{read().Prefix}-key-file", () => read().Key, value => write(read() with { Key = value })),
        Setting.Text($"{read().Prefix}-key-file-pass", () => read().Password, value => write(read() with { Password = value })) with
        {
            IsSecret = true,
        },
    ];

    private static string ParseHostNames(string text) =>
        text.Split(' ', StringSplitOptions.RemoveEmptyEntries).All(name => Uri.CheckHostName(name) != UriHostNameType.Unknown)
            ? text
            : throw new SettingException("argument must be host names, separated by spaces");
}
