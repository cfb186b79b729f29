using RedisLib.Administration;
using RedisLib.IntegrationTests.Migration;
using TestServers;

namespace RedisLib.IntegrationTests.Modes.Cluster;

/// <summary>
/// A formation whose replica waits for its copy. The nodes are administered at their plain ports and replicate over their TLS ports, so
/// the replica seems to dial a former address of its master until it has the data.
/// </summary>
public sealed class SlowCopyTests
{
    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 2)]
    public async Task One_formation_points_a_replica_at_its_master_again_only_if_it_has_forgotten_it(bool forgets, int commands)
    {
        using var certificates = new Certificates();
        int[] busPorts = [FreePorts.Next(), FreePorts.Next()];
        await using var master = await StartAsync(certificates, busPorts[0]);
        await using var replica = await StartAsync(certificates, busPorts[1]);
        await using var administrator = TopologyAdministrator.Create(new()
        {
            Mode = RedisMode.Cluster,
            DataNodes = [new(master.Endpoint, busPorts[0]), new(replica.Endpoint, busPorts[1])],
            Masters = 1,
        });

        var forming = administrator.FormAsync(CancellationToken.None);
        await WaitUntilPointedAndLookedAtAsync(replica);
        if (forgets)
        {
            Assert.Equal("OK", await replica.AskAsync("CLUSTER", "RESET", "SOFT"));
            await WaitUntilPointedAndLookedAtAsync(replica);
        }

        await master.AskAsync("CONFIG", "SET", "repl-diskless-sync-delay", 0);
        await forming;

        Assert.Equal(commands, await CallsAsync(replica, "cluster|replicate"));
    }

    private static Task<RedisProcess> StartAsync(Certificates certificates, int busPort) => RedisProcess.StartAsync(
        "cluster-enabled yes",
        $"cluster-port {busPort}",
        $"tls-port {FreePorts.Next()}",
        $"tls-ca-cert-file {certificates.AuthorityFile}",
        $"tls-cert-file {certificates.ServerFile}",
        $"tls-key-file {certificates.ServerKeyFile}",
        "tls-auth-clients no",
        "tls-cluster yes",
        "tls-replication yes",
        "repl-diskless-sync-delay 3600");

    /// <summary>The formation looks at the nodes once a round, so some further looks mean that it has acted on what it saw.</summary>
    private static async Task WaitUntilPointedAndLookedAtAsync(RedisProcess replica)
    {
        await Eventually.Is(
            async () => (await replica.AskAsync("INFO", "replication")).Contains("role:slave"), AdministeredNodes.StepTimeout);
        var looks = await CallsAsync(replica, "cluster|nodes");
        await Eventually.Is(async () => await CallsAsync(replica, "cluster|nodes") >= looks + 5, AdministeredNodes.StepTimeout);
    }

    private static async Task<int> CallsAsync(RedisProcess node, string command) =>
        int.Parse((await node.AskAsync("INFO", "commandstats")).Split($"cmdstat_{command}:calls=")[1].Split(',')[0]);
}
