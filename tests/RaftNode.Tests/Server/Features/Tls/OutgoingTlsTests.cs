using TestServers;
using static TestServers.RaftGroupServers;

namespace RaftNode.Tests.Server.Features.Tls;

/// <summary>
/// Tests SNI and peer name verification on outgoing TLS connections. Setting <c>portable</c> to 1 selects the .NET TLS implementation.
/// </summary>
public sealed class OutgoingTlsTests : IDisposable
{
    private readonly Certificates _certificates = new();

    public void Dispose() => _certificates.Dispose();

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task An_import_sends_sni_and_does_not_check_the_peer_name_of_its_source(int portable)
    {
        var port = FreePorts.Next();
        await using var source = await StartMasterAsync(port);
        await using var router = new SniRouter(port);
        await using var group = new RaftGroupServers();
        var node = await group.AddServerAsync(
            Engine(portable), [.. _certificates.Settings, "--raft.import-tls", "yes", "--tls-expected-peer-name", "group.example"]);
        await group.FormAsync();

        Assert.Equal("OK", await SendForTextAsync(node, "REPLICAOF", "localhost", $"{router.Endpoint.Port}"));

        await Eventually.Is(async () => await SendForTextAsync(node, "GET", "key") == "value");
        Assert.Equal(0, router.Rejected);
    }

    [Fact]
    public async Task A_standalone_replica_sends_sni_and_checks_the_peer_name_of_its_master()
    {
        var port = FreePorts.Next();
        await using var master = await StartMasterAsync(port);
        await using var router = new SniRouter(port);
        await using var replica = await InProcess.StartAsync(
            [.. _certificates.Settings, "--tls-replication", "yes", "--tls-expected-peer-name", "other.example"]);

        await SendAsync(replica, "REPLICAOF", "localhost", $"{router.Endpoint.Port}");
        await Eventually.Is(async () => (await SendForTextAsync(replica, "INFO", "replication")).Contains("tls-expected-peer-name"));
        await SendAsync(replica, "CONFIG", "SET", "tls-expected-peer-name", "127.0.0.1");

        await Eventually.Is(async () => await SendForTextAsync(replica, "GET", "key") == "value");
        Assert.Equal(0, router.Rejected);
    }

    [Fact]
    public async Task Nodes_join_replicate_and_forward_through_routers_that_require_sni()
    {
        int[] ports = [FreePorts.Next(), FreePorts.Next(), FreePorts.Next(), FreePorts.Next()];
        await using SniRouter client0 = new(ports[0]), client1 = new(ports[1]), peer0 = new(ports[2]), peer1 = new(ports[3]);
        SniRouter[] routers = [client0, client1, peer0, peer1];
        await using var group = new RaftGroupServers();
        for (var node = 0; node < 2; node++)
        {
            await group.AddServerAsync(
                Engine(node),
                [
                    .. _certificates.Settings, .. InProcess.LongElectionTimeout, "--tls-cluster", "yes", "--raft.follower-proxy", "yes",
                    "--tls-port", $"{ports[node]}", "--raft.client-addr", $"{routers[node].Endpoint}",
                    "--raft.port", $"{ports[node + 2]}", "--raft.addr", $"{routers[node + 2].Endpoint}",
                ]);
        }

        Assert.StartsWith("OK", await SendForTextAsync(group.Servers[0], "RAFT.CLUSTER", "INIT"));
        Assert.StartsWith("OK", await SendForTextAsync(group.Servers[1], "RAFT.CLUSTER", "JOIN", $"{client0.Endpoint}"));
        var afterJoin = client0.Routed;
        await Eventually.Is(async () => await SendForTextAsync(group.Servers[1], "SET", "key", "value") == "OK");

        await Eventually.Is(() => peer0.Routed > 0 && peer1.Routed > 0);
        Assert.True(client0.Routed > afterJoin);
        Assert.All(routers, router => Assert.Equal(0, router.Rejected));
    }

    private static Dictionary<string, string> Engine(int portable) => new() { [Platform.PortableVariable] = $"{portable}" };

    private async Task<RaftNodeProcess> StartMasterAsync(int tlsPort)
    {
        var master = await InProcess.StartAsync([.. _certificates.Settings, "--tls-port", $"{tlsPort}", "--repl-diskless-sync-delay", "0"]);
        await SendAsync(master, "SET", "key", "value");
        return master;
    }
}
