using RedisLib.Administration;
using RedisLib.IntegrationTests.Migration;
using TestServers;

namespace RedisLib.IntegrationTests.Modes.Cluster;

/// <summary>Tests cluster formation while a replica is waiting for its initial synchronization.</summary>
/// <remarks>
/// The nodes are administered on their non-TLS ports but replicate over their TLS ports. Until it has synchronized, the replica therefore
/// appears to be using an outdated address for its master.
/// </remarks>
public sealed class SlowSyncTests
{
    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 2)]
    [Trait("Duration", "Long")]
    public async Task Formation_resends_CLUSTER_REPLICATE_only_if_the_replica_forgot_its_master(bool forgets, int commands)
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
        await WaitUntilReplicaIsPolledAsync(replica);
        if (forgets)
        {
            Assert.Equal("OK", await replica.SendAsync("CLUSTER", "RESET", "SOFT"));
            await WaitUntilReplicaIsPolledAsync(replica);
        }

        await master.SendAsync("CONFIG", "SET", "repl-diskless-sync-delay", 0);
        await forming;

        Assert.Equal(commands, await GetCallCountAsync(replica, "cluster|replicate"));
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

    /// <summary>
    /// Waits until the node is a replica and cluster formation has polled it five more times. Formation polls once per iteration, so by
    /// then it has acted on the replica's state.
    /// </summary>
    private static async Task WaitUntilReplicaIsPolledAsync(RedisProcess replica)
    {
        await Eventually.Is(
            async () => (await replica.SendAsync("INFO", "replication")).Contains("role:slave"), AdministeredNodes.StepTimeout);
        var polls = await GetCallCountAsync(replica, "cluster|nodes");
        await Eventually.Is(async () => await GetCallCountAsync(replica, "cluster|nodes") >= polls + 5, AdministeredNodes.StepTimeout);
    }

    private static async Task<int> GetCallCountAsync(RedisProcess node, string command) =>
        int.Parse((await node.SendAsync("INFO", "commandstats")).Split($"cmdstat_{command}:calls=")[1].Split(',')[0]);
}
