using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace RedisTopologies.Hosting.Encryption;

/// <summary>Finds the certificate that <c>dotnet dev-certs https --trust</c> makes.</summary>
/// <remarks>Aspire's service for it is experimental, and does not exist yet when nodes get their endpoints.</remarks>
internal static class DeveloperCertificate
{
    /// <summary>The extension that marks the certificate. Its content is the version.</summary>
    private const string Mark = "1.3.6.1.4.1.311.84.1.1";

    private static readonly Lazy<KeyPair?> Trusted = new(Read);

    /// <summary>The certificate, or null where there is no trusted one or Aspire's settings keep it from servers.</summary>
    public static KeyPair? Find(IDistributedApplicationBuilder builder)
    {
        var options = builder.Services.Select(service => service.ImplementationInstance).OfType<DistributedApplicationOptions>()
            .LastOrDefault();
        return IsOn("ASPIRE_DEVELOPER_CERTIFICATE_DEFAULT_TRUST", options?.TrustDeveloperCertificate)
            && IsOn("ASPIRE_DEVELOPER_CERTIFICATE_DEFAULT_HTTPS_TERMINATION", options?.DeveloperCertificateDefaultHttpsTerminationEnabled)
                ? Trusted.Value
                : null;

        bool IsOn(string setting, bool? option) => builder.Configuration[setting]?.Trim().ToUpperInvariant() switch
        {
            "FALSE" or "0" => false,
            "TRUE" or "1" => true,
            _ => option ?? true,
        };
    }

    private static KeyPair? Read()
    {
        try
        {
            using var store = new X509Store(StoreName.My, StoreLocation.CurrentUser, OpenFlags.ReadOnly);
            var newest = store.Certificates
                .Where(certificate => certificate.Extensions[Mark] is not null && certificate.HasPrivateKey && IsTrusted(certificate))
                .MaxBy(certificate => (certificate.Extensions[Mark]!.RawData.FirstOrDefault(), certificate.NotAfter));
            using var key = newest?.GetRSAPrivateKey();
            return key is null ? null : new KeyPair(newest!.ExportCertificatePem(), Export(key));
        }
        catch (CryptographicException)
        {
            // The user has no store, or the system does not hand the key out.
            return null;
        }
    }

    private static bool IsTrusted(X509Certificate2 certificate)
    {
        using var chain = new X509Chain { ChainPolicy = { RevocationMode = X509RevocationMode.NoCheck } };
        return chain.Build(certificate);
    }

    /// <summary>Windows hands out keys of its store in encrypted form only.</summary>
    private static string Export(RSA key)
    {
        var cipher = new PbeParameters(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, iterationCount: 1);
        using var copy = RSA.Create();
        copy.ImportFromEncryptedPem(key.ExportEncryptedPkcs8PrivateKeyPem(Mark, cipher), Mark);
        return copy.ExportPkcs8PrivateKeyPem();
    }
}
