using Microsoft.Extensions.Configuration;
using TestServers;

namespace RedisLib.Tests.Options;

public sealed class TlsAuthorityTests
{
    [Fact]
    public void A_per_connection_CA_overrides_the_shared_CA_file()
    {
        using Certificates own = new(), common = new();
        using var settings = new ConfigurationManager
        {
            ["ConnectionStrings:raft"] = "localhost:1,ssl=true",
            ["ConnectionStrings:cluster"] = "localhost:1,ssl=true",
            ["Redis:TlsAuthorityFile"] = common.AuthorityFile,
            ["Redis:raft:TlsAuthority"] = File.ReadAllText(own.AuthorityFile),
        };

        Assert.Equal(GetTrustedPems(own.Tls), GetTrustedPems(RedisSettings.Read(settings, "raft").Tls!));
        Assert.Equal(GetTrustedPems(common.Tls), GetTrustedPems(RedisSettings.Read(settings, "cluster").Tls!));
    }

    private static string GetTrustedPems(RedisTls tls) => tls.CreateChainPolicy()!.CustomTrustStore.ExportCertificatePems();
}
