using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace RedisTopologies.Hosting.Planning.Encryption;

/// <summary>Represents a self-signed certificate for <see cref="Host"/> and its private key, both in PEM format.</summary>
internal sealed record KeyPair(string Certificate, string Key)
{
    /// <summary>
    /// The host name that clients validate instead of a node's address. Every version of the developer certificate contains this name.
    /// </summary>
    public const string Host = "localhost";

    /// <summary>
    /// The validity period of a generated certificate. The certificate is also backdated by this amount because the clock of a container
    /// engine's virtual machine may be behind.
    /// </summary>
    private static readonly TimeSpan Validity = TimeSpan.FromDays(365);

    /// <summary>
    /// Generates a self-signed certificate for server and client authentication. It isn't a CA certificate, so it can't sign other
    /// certificates.
    /// </summary>
    public static KeyPair Generate(IPAddress address)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);

        // Use a unique subject, because OpenSSL looks up trusted certificates by subject and tries only the first match.
        var request = new CertificateRequest($"CN=Redis topology {Guid.NewGuid():N}", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(Host);
        names.AddDnsName($"*.{AnnounceAddresses.ContainerDomain}");
        names.AddDnsName(AnnounceAddresses.ContainerHost);
        names.AddIpAddress(address);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForEndEntity(critical: true));
        Oid server = new("1.3.6.1.5.5.7.3.1"), client = new("1.3.6.1.5.5.7.3.2");
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([server, client], critical: false));
        var now = TimeProvider.System.GetUtcNow();
        using var certificate = request.CreateSelfSigned(now - Validity, now + Validity);
        return new KeyPair(certificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem());
    }

    /// <summary>Determines whether the certificate is valid for a host name.</summary>
    public bool Matches(string host)
    {
        using var certificate = X509Certificate2.CreateFromPem(Certificate);
        return certificate.MatchesHostname(host);
    }

    /// <summary>Returns only the certificate, so that the private key isn't exposed.</summary>
    public override string ToString() => Certificate;
}
