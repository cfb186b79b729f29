using System.Net;
using System.Text;
using RedisLib;
using RedisTopologies.Hosting.Configuration;
using RedisTopologies.Hosting.Runtime;

namespace RedisTopologies.Hosting.Encryption;

/// <summary>The encryption of a topology while the AppHost runs.</summary>
/// <param name="Server">The certificate that nodes show to clients.</param>
/// <param name="Peer">The one with which they connect to each other: a cluster's bus refuses the developer certificate as a client.</param>
/// <param name="KeepsClearPorts">Whether TLS came on by itself. It then has further ports, and the others stay as they are.</param>
internal sealed record TlsPlan(KeyPair Server, KeyPair Peer, bool KeepsClearPorts)
{
    /// <summary>Whether the certificate was made for this run, so that the machine does not trust it.</summary>
    public bool IsGenerated => Server == Peer;

    public RedisTls Client =>
        new() { Host = KeyPair.Host, Authority = Convert.ToBase64String(Encoding.ASCII.GetBytes(Server.Certificate)) };

    /// <summary>The files of each node, by their names.</summary>
    public Dictionary<string, string> FilesTrusting(TlsPlan? other) => new(StringComparer.Ordinal)
    {
        [TlsFiles.Server] = $"{Server.Certificate}\n{Server.Key}\n",
        [TlsFiles.Peer] = $"{Peer.Certificate}\n{Peer.Key}\n",
        [TlsFiles.Authority] = $"{Server.Certificate}\n{Peer.Certificate}\n{other?.Server.Certificate}",
    };

    /// <summary>The encryption by the settings and by this machine, or null for none.</summary>
    public static TlsPlan? Decide(RedisTopologyResource topology, RuntimeDecision runtime, IPAddress announced)
    {
        if (!(topology.Settings.Tls ?? ComesOnByItself(topology, runtime)))
        {
            return null;
        }

        var generated = NodeLifetime.IsPersistent(topology)
            ? PersistentKeys.GetOrCreate(topology.Settings.DataDirectory!, announced)
            : KeyPair.Generate(announced);
        return new TlsPlan(topology.FindDeveloperCertificate() ?? generated, generated, KeepsClearPorts: topology.Settings.Tls is null);
    }

    public override string ToString() => $"{(IsGenerated ? "a certificate of this run" : "the developer certificate")}, "
        + (KeepsClearPorts ? "beside the clear ports; WithTls(false) or the setting Tls switches it off" : "and no clear ports");

    /// <summary>TLS that was not asked for must break no client of the clear ports, no TLS by hand, no server without it.</summary>
    private static bool ComesOnByItself(RedisTopologyResource topology, RuntimeDecision runtime) =>
        topology.ServesClearAndTlsClients
        && !topology.Settings.Configuration.Exists(line => line.Key.StartsWith("tls-", StringComparison.OrdinalIgnoreCase))
        && topology.FindDeveloperCertificate() is not null
        && (runtime.IsContainer
            ? ServerRelease.OfImage(topology.Settings.Image) is not null
            : Machine.HasTls(runtime.ExecutableOf(topology.Settings)));
}
