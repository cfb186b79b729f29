using System.Net;
using System.Security.Cryptography;
using System.Text;
using RedisTopologies.Hosting.Planning.Files;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace RedisTopologies.Hosting.Planning.Encryption;

/// <summary>
/// Stores the generated certificate of a persistent topology, because its nodes keep using the certificate after the AppHost exits.
/// </summary>
internal static class PersistentKeys
{
    /// <summary>
    /// The age at which a certificate is renewed, about half of its validity period. Renewing the certificate restarts the nodes.
    /// </summary>
    private static readonly TimeSpan RenewalAge = TimeSpan.FromDays(180);

    /// <summary>Returns the private directory that stores the TLS keys associated with a data directory.</summary>
    public static string GetDirectory(string dataDirectory) =>
        Path.Combine(UserState.Find("keys"), Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(dataDirectory)), 0, 8));

    public static KeyPair GetOrCreate(string dataDirectory, IPAddress address)
    {
        var path = Path.Combine(GetDirectory(dataDirectory), $"{Convert.ToHexStringLower(address.GetAddressBytes())}.pem");
        if (File.Exists(path) && TimeProvider.System.GetUtcNow().UtcDateTime - File.GetLastWriteTimeUtc(path) < RenewalAge
            && File.ReadAllText(path).Split("\n\n") is [var certificate, var key]
            && new KeyPair(certificate, key) is var saved && saved.Matches(AnnounceAddresses.GetGatewayHost(port: 1)))
        {
            return saved;
        }

        var generated = KeyPair.Generate(address);
        PrivateFiles.CreateDirectory(GetDirectory(dataDirectory));
        PrivateFiles.Write(path, $"{generated.Certificate}\n\n{generated.Key}");
        return generated;
    }
}
