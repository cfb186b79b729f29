using System.Net;
using System.Security.Cryptography;
using System.Text;
using RedisTopologies.Hosting.Planning.Files;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace RedisTopologies.Hosting.Planning.Encryption;

/// <summary>
/// Stores the generated certificate and node secret of a persistent topology, because its nodes keep using them after the AppHost exits.
/// </summary>
internal static class PersistentKeys
{
    private const int SecretLength = 64;

    /// <summary>
    /// The age at which a certificate is renewed, about half of its validity period. Renewing the certificate restarts the nodes.
    /// </summary>
    private static readonly TimeSpan RenewalAge = TimeSpan.FromDays(180);

    /// <summary>Returns the private directory that stores the TLS keys associated with a data directory.</summary>
    public static string GetDirectory(string dataDirectory) =>
        Path.Combine(UserState.Find("keys"), Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(dataDirectory)), 0, 8));

    /// <summary>Returns the secret with which the nodes' agents authenticate each other.</summary>
    /// <param name="dataDirectory">The data directory of a persistent topology, or null to generate a secret for one run.</param>
    public static string GetNodeSecret(string? dataDirectory)
    {
        var secret = RandomNumberGenerator.GetHexString(SecretLength);
        if (dataDirectory is null)
        {
            return secret;
        }

        var path = Path.Combine(GetDirectory(dataDirectory), "node-secret");
        if (File.Exists(path) && File.ReadAllText(path) is { Length: SecretLength } saved)
        {
            return saved;
        }

        PrivateFiles.CreateDirectory(GetDirectory(dataDirectory));
        PrivateFiles.Write(path, secret);
        return secret;
    }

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
