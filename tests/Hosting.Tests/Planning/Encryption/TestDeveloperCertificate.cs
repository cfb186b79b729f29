using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using RedisTopologies.Hosting.Planning.Encryption;

namespace Hosting.Tests.Planning.Encryption;

/// <summary>Configures topologies with a generated test certificate instead of the machine's developer certificate.</summary>
internal static class TestDeveloperCertificate
{
    public static IResourceBuilder<T> WithDeveloperCertificate<T>(this IResourceBuilder<T> topology)
        where T : RedisTopologyResource
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256);

        // Like the real developer certificate, this certificate is valid only for server authentication.
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid("1.3.6.1.5.5.7.3.1")], critical: true));
        var now = TimeProvider.System.GetUtcNow();
        using var certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
        var pair = new KeyPair(certificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem());
        topology.Resource.FindDeveloperCertificate = () => pair;
        return topology.WithRuntime(RedisRuntime.Process);
    }

    [ModuleInitializer]
    internal static void DisableMachineCertificate() =>
        Environment.SetEnvironmentVariable("ASPIRE_DEVELOPER_CERTIFICATE_DEFAULT_HTTPS_TERMINATION", "false");
}
