using Microsoft.Extensions.Logging.Abstractions;
using RedisLib.Administration;
using RedisLib.IntegrationTests.Migration;
using RedisLib.Modes.Cluster;
using RedisLib.Slots;
using TestServers;

namespace RedisLib.IntegrationTests.Modes.Cluster;

[Trait("Duration", "Long")]
public sealed class AtomicMigrationTests
{
    private const string Key = "key";

    [ServerFact(CurrentServers.Redis)]
    public Task Redis_8_keeps_a_slot_on_its_source_if_the_target_rejects_writes() =>
        MoveToReadOnlyTargetAsync(CurrentServers.Redis, isStillAtomic: false);

    [ServerFact(CurrentServers.Valkey)]
    public Task Valkey_9_keeps_a_slot_on_its_source_if_the_target_rejects_writes() =>
        MoveToReadOnlyTargetAsync(CurrentServers.Valkey, isStillAtomic: true);

    /// <summary>Creates a migration, disables writes on its target as a restart would, and verifies that the key stays.</summary>
    private static async Task MoveToReadOnlyTargetAsync(string server, bool isStillAtomic)
    {
        var options = new RedisProcessOptions { Executable = CurrentServers.Find(server)!, ConfigLines = ["repl-diskless-sync-delay 0"] };
        var servers = await ClusterServers.StartAsync(options);
        await using var topology = await FormedTopology.CreateAsync(servers);
        var source = (await topology.WriteAsync(Key, "value")).ServedBy;
        await using var nodes = new AdministeredNodes(servers.Specification, NullLoggerFactory.Instance);
        await nodes.WaitUntilReadyAsync(nodes.DataNodes, CancellationToken.None);
        await using var connections = new MoveConnections(new(servers.Specification, nodes), nodes, servers.Specification);
        var reports = await connections.ReadAsync(waitForSlowNodes: true, CancellationToken.None);
        var target = reports.First(report => report.SlotCount > 0 && report.Endpoint != source);
        var move = new SlotMove(reports.Single(report => report.Endpoint == source), target, [HashSlot.Of(Key)]);
        var migration = await AtomicMigration.TryCreateAsync(connections, move);

        await topology.Server(target.Endpoint).SendAsync("CONFIG", "SET", "min-replicas-to-write", 2);

        await Assert.ThrowsAsync<RedisAdministrationException>(() => migration!.RunAsync(() => Task.CompletedTask, CancellationToken.None));
        Assert.Equal("value", await topology.Server(source).SendAsync("GET", Key));
        Assert.Equal(isStillAtomic, await AtomicMigration.TryCreateAsync(connections, move) is not null);
    }
}
