using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace RedisTopologies.Hosting.Planning.Encryption;

/// <summary>Finds the ASP.NET Core developer certificate created by <c>dotnet dev-certs https --trust</c>.</summary>
/// <remarks>
/// Aspire's developer certificate service is experimental, and it isn't available yet when the endpoints of the nodes are created.
/// </remarks>
internal static class DeveloperCertificate
{
    /// <summary>
    /// The OID of the X.509 extension that identifies the developer certificate. The extension's value is the certificate version.
    /// </summary>
    private const string ExtensionOid = "1.3.6.1.4.1.311.84.1.1";

    private static readonly Lazy<KeyPair?> Trusted = new(Read);

    /// <summary>Returns the trusted developer certificate, or null if there is none or Aspire's settings disable its use.</summary>
    public static KeyPair? Find(IDistributedApplicationBuilder builder)
    {
        var options = builder.Services.Select(service => service.ImplementationInstance).OfType<DistributedApplicationOptions>()
            .LastOrDefault();
        return IsEnabled("ASPIRE_DEVELOPER_CERTIFICATE_DEFAULT_TRUST", options?.TrustDeveloperCertificate)
            && IsEnabled(
                "ASPIRE_DEVELOPER_CERTIFICATE_DEFAULT_HTTPS_TERMINATION", options?.DeveloperCertificateDefaultHttpsTerminationEnabled)
                ? Trusted.Value
                : null;

        bool IsEnabled(string setting, bool? option) => builder.Configuration[setting]?.Trim().ToUpperInvariant() switch
        {
            "FALSE" or "0" => false,
            "TRUE" or "1" => true,
            _ => option ?? true,
        };
    }

    /// <summary>Returns the developer certificates in the user's store, including those that aren't trusted.</summary>
    public static X509Certificate2[] ListAll()
    {
        using var store = new X509Store(StoreName.My, StoreLocation.CurrentUser, OpenFlags.ReadOnly);
        return [.. store.Certificates.Where(certificate => certificate.Extensions[ExtensionOid] is not null)];
    }

    /// <summary>Returns a certificate with the key that Aspire has cached for it, or null if the cache has no matching key.</summary>
    /// <remarks>On macOS, exporting the key from the certificate store asks for the keychain password.</remarks>
    internal static KeyPair? ReadCached(X509Certificate2 certificate, string homeDirectory)
    {
        try
        {
            var name = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(certificate.Thumbprint)));
            using var key = RSA.Create();
            key.ImportFromPem(File.ReadAllText(Path.Combine(homeDirectory, ".aspire", "dev-certs", "https", $"{name}.key")));
            return key.ExportRSAPublicKey().SequenceEqual(certificate.GetPublicKey())
                ? new KeyPair(certificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem())
                : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException or CryptographicException)
        {
            return null;
        }
    }

    private static KeyPair? Read()
    {
        try
        {
            var newest = ListAll()
                .Where(certificate => certificate.HasPrivateKey && IsTrusted(certificate))
                .MaxBy(certificate => (certificate.Extensions[ExtensionOid]!.RawData.FirstOrDefault(), certificate.NotAfter));
            if (newest is not null && ReadCached(newest, Environment.GetFolderPath(Environment.SpecialFolder.UserProfile)) is { } cached)
            {
                return cached;
            }

            using var key = newest?.GetRSAPrivateKey();
            return key is null ? null : new KeyPair(newest!.ExportCertificatePem(), Export(key));
        }
        catch (CryptographicException)
        {
            // The user has no certificate store, or the private key can't be exported.
            return null;
        }
    }

    private static bool IsTrusted(X509Certificate2 certificate)
    {
        using var chain = new X509Chain { ChainPolicy = { RevocationMode = X509RevocationMode.NoCheck } };
        return chain.Build(certificate);
    }

    /// <summary>
    /// Exports a private key as unencrypted PEM. The key is first exported encrypted, because the Windows certificate store doesn't allow
    /// plaintext export.
    /// </summary>
    private static string Export(RSA key)
    {
        var cipher = new PbeParameters(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, iterationCount: 1);
        using var copy = RSA.Create();
        copy.ImportFromEncryptedPem(key.ExportEncryptedPkcs8PrivateKeyPem(ExtensionOid, cipher), ExtensionOid);
        return copy.ExportPkcs8PrivateKeyPem();
    }
}
