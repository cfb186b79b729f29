using ApiService.Tests.Support;
using TestServers;

namespace ApiService.Tests.Clients;

public sealed class ClientCertificateTests
{
    [Theory]
    [InlineData("RedisLib")]
    [InlineData("StackExchange")]
    public async Task A_client_uses_an_encrypted_pfx_file_and_a_ca_that_is_not_first_in_its_bundle(string client)
    {
        using Certificates certificates = new(), other = new();
        var folder = Path.GetDirectoryName(certificates.ServerFile)!;
        certificates.Issue("client", "client");
        var commands = "openssl pkcs12 -export -in client.pem -inkey client.key -passout pass:secret -out client.pfx && "
            + $"(openssl x509 -in {other.AuthorityFile}; openssl x509 -in authority.pem -trustout) >bundle";
        await Tool.RunAsync("sh", ["-c", commands], folder);
        await using var server = await RedisProcess.StartAsync(
            new RedisProcessOptions { Certificates = certificates, ConfigLines = ["tls-auth-clients yes"] });
        await using var api = new RunningApi(new Dictionary<string, string>
        {
            ["ConnectionStrings:master-replica"] = $"{server.Endpoint},ssl=true",
            ["Redis:Mode"] = "master-replica",
            ["Redis:Client"] = client,
            ["Redis:ConnectTimeout"] = "10000",
            ["Redis:CommandTimeout"] = "10000",
            ["Redis:OperationTimeout"] = "20000",
            ["Redis:TlsAuthorityFile"] = $"{folder}/bundle",
            ["Redis:TlsCertificateFile"] = $"{folder}/client.pfx",
            ["Redis:TlsKeyPassword"] = "secret",
        });

        await api.WriteAsync("/cache", "key", "stored");

        Assert.Contains("stored", (await api.GetAsync("/cache?key=key")).ToString(), StringComparison.Ordinal);
    }
}
