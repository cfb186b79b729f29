using RaftNode.Tests.Server.Features.Acl;
using TestServers;

namespace RaftNode.Tests.Server.Features.Clients;

public sealed class ClientListTests
{
    [Fact]
    public void CLIENT_LIST_shows_connection_options_and_RESET_keeps_only_the_library_info()
    {
        using var server = new InProcessServer();
        using var client = server.Connect();
        using var other = server.Connect();
        client.Do("CLIENT SETINFO LIB-NAME lib", "CLIENT SETINFO LIB-VER 1.2", "CLIENT CAPA redirect", "CLIENT NO-TOUCH ON");
        Assert.Contains("longer than", client.Text($"CLIENT SETINFO LIB-NAME {new string('x', 1025)}"));

        Assert.Matches(
            @"^id=[^\n]* flags=T [^\n]* lib-name=lib lib-ver=1\.2 capa=r\n$", other.Execute("CLIENT LIST LIB-NAME lib").AsString());

        client.Do("RESET");
        Assert.Matches(" flags=N .* lib-name=lib ", client.Text("CLIENT INFO"));
    }

    [Fact]
    public async Task MAXAGE_and_IDLE_select_clients_once_they_are_old_enough()
    {
        using var server = new InProcessServer();
        using var old = server.Connect();
        using var admin = server.Connect();
        old.Do("CLIENT SETNAME old");

        await Eventually.Is(() => admin.Text("CLIENT LIST IDLE 1").Contains("name=old", StringComparison.Ordinal));

        Assert.Equal("1", admin.Text("CLIENT KILL MAXAGE 1"));
    }
}
