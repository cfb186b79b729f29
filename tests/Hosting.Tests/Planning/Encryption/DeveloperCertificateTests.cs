using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using RedisTopologies.Hosting.Planning.Encryption;
using TestServers;

namespace Hosting.Tests.Planning.Encryption;

public sealed class DeveloperCertificateTests
{
    [Fact]
    public void The_key_in_Aspires_cache_is_used_only_if_it_matches_the_certificate()
    {
        using var home = new TemporaryDirectory();
        using RSA key = RSA.Create(), other = RSA.Create();
        using var certificate = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddDays(1));
        Assert.Null(DeveloperCertificate.ReadCached(certificate, home.Path));

        Assert.Equal(key.ExportPkcs8PrivateKeyPem(), Read(key.ExportPkcs8PrivateKeyPem()));
        Assert.All([other.ExportPkcs8PrivateKeyPem(), key.ExportRSAPublicKeyPem(), string.Empty], cached => Assert.Null(Read(cached)));

        string? Read(string cached)
        {
            var name = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(certificate.Thumbprint)));
            File.WriteAllText($"{Directory.CreateDirectory($"{home.Path}/.aspire/dev-certs/https").FullName}/{name}.key", cached);
            return DeveloperCertificate.ReadCached(certificate, home.Path)?.Key;
        }
    }
}
