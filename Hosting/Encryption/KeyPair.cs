using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using RedisTopologies.Hosting.Runtime;

namespace RedisTopologies.Hosting.Encryption;

/// <summary>A self-signed certificate for <see cref="Host"/> and its key, both in PEM form.</summary>
internal sealed record KeyPair(string Certificate, string Key)
{
    /// <summary>The name that all versions of the developer certificate have. Clients check it in place of a node's address.</summary>
    public const string Host = "localhost";

    /// <summary>Longer than any run. It holds for the past too, since the clock of a container engine's machine may be behind.</summary>
    private static readonly TimeSpan Validity = TimeSpan.FromDays(365);

    /// <summary>Makes a certificate for servers and clients. It is no authority, so its key can sign no other one.</summary>
    public static KeyPair Generate(IPAddress address)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);

        // OpenSSL looks trusted certificates up by their subject, and tries only the first of several.
        var request = new CertificateRequest($"CN=Redis topology {Guid.NewGuid():N}", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(Host);

        // Containers reach the relay by this name, or by the second address.
        names.AddDnsName(AnnounceAddresses.ContainerHost);
        foreach (var one in new[] { address, AnnounceAddresses.ForContainers() }.Distinct())
        {
            names.AddIpAddress(one);
        }

        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForEndEntity(critical: true));
        Oid server = new("1.3.6.1.5.5.7.3.1"), client = new("1.3.6.1.5.5.7.3.2");
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([server, client], critical: false));
        var now = TimeProvider.System.GetUtcNow();
        using var certificate = request.CreateSelfSigned(now - Validity, now + Validity);
        return new KeyPair(certificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem());
    }

    /// <summary>The certificate alone: the key is a secret.</summary>
    public override string ToString() => Certificate;
}
