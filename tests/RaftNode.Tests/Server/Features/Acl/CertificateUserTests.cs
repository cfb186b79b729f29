using RedisLib;
using RedisLib.Connections;
using TestServers;

namespace RaftNode.Tests.Server.Features.Acl;

public sealed class CertificateUserTests
{
    [Theory]
    [InlineData("CN", "app", "app", false)]
    [InlineData("URI", "app", "spiffe://shop/app", false)]
    [InlineData("off", "app", "default", false)]
    [InlineData("CN", "retired", "default", true)]
    [InlineData("URI", "stranger", "default", true)]
    public async Task A_client_certificate_authenticates_the_enabled_user_it_names(string field, string name, string user, bool isLogged)
    {
        using var certificates = new Certificates();
        var (port, (file, key)) = (FreePorts.Next(), certificates.Issue(name, $"spiffe://shop/{name}"));
        using var server = new InProcessServer(
        [
            .. certificates.Settings.Chunk(2).Select(setting => $"{setting[0][2..]} {setting[1]}"), $"tls-port {port}",
            $"tls-auth-clients-user {field}", "user app on +@all", "user spiffe://shop/app on +@all", "user retired off +@all",
        ]);
        await using var client = new NodeConnection(new NodeConnectionOptions
        {
            Endpoint = new RedisEndpoint("127.0.0.1", port),
            Tls = certificates.Tls with { CertificateFile = file, KeyFile = key },
            ConnectTimeout = Eventually.DefaultDeadline,
            CommandTimeout = Eventually.DefaultDeadline,
        });
        await client.WaitUntilConnectedAsync();
        using var admin = server.Connect();

        Assert.Equal(user, (await client.SendAsync(RedisCommand.Create("ACL", "WHOAMI"))).AsString());
        Assert.Equal(isLogged, admin.Text("ACL LOG").Contains("reason, tls-cert"));
        Assert.StartsWith("WRONGPASS", admin.Text("AUTH app any"));
    }
}
