using Microsoft.Extensions.Configuration;
using TestServers;

namespace RedisLib.Tests.Options;

public sealed class TlsAuthorityTests
{
    [Fact]
    public void The_authority_of_a_connection_counts_before_the_file_of_all_connections()
    {
        using Certificates own = new(), common = new();
        using var settings = new ConfigurationManager
        {
            ["ConnectionStrings:raft"] = "localhost:1,ssl=true",
            ["ConnectionStrings:cluster"] = "localhost:1,ssl=true",
            ["Redis:TlsAuthorityFile"] = common.AuthorityFile,
            ["Redis:raft:TlsAuthority"] = File.ReadAllText(own.AuthorityFile),
        };

        Assert.Equal(Trusted(own.Tls), Trusted(RedisSettings.Read(settings, "raft").Tls!));
        Assert.Equal(Trusted(common.Tls), Trusted(RedisSettings.Read(settings, "cluster").Tls!));
    }

    private static string Trusted(RedisTls tls) => tls.CreateChainPolicy()!.CustomTrustStore.ExportCertificatePems();
}
