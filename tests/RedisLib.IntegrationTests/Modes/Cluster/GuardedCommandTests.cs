using Microsoft.Extensions.Logging.Abstractions;
using RedisLib.Administration;
using RedisLib.IntegrationTests.Migration;
using RedisLib.Modes.Cluster;
using TestServers;

namespace RedisLib.IntegrationTests.Modes.Cluster;

public sealed class GuardedCommandTests
{
    [Theory]
    [InlineData("+eval")]
    [InlineData("-eval")]
    [Trait("Duration", "Long")]
    public async Task A_failover_is_forced_only_if_the_replica_still_follows_the_examined_master(string rule)
    {
        await using var servers = await ClusterServers.StartAsync(masters: 1);
        await using var nodes = new AdministeredNodes(servers.Specification, NullLoggerFactory.Instance);
        await using var administrator = new ClusterAdministrator(servers.Specification, nodes);
        await administrator.FormAsync(CancellationToken.None);
        var (commands, replica) = (new GuardedCommands(nodes), servers.DataNodes[1]);
        var masterId = await servers.DataNodes[0].SendAsync("CLUSTER", "MYID");
        await replica.SendAsync("ACL", "SETUSER", "default", rule);

        await commands.ForceFailoverAsync(replica.Endpoint, new('0', 40), "TAKEOVER", CancellationToken.None);
        Assert.Contains("role:slave", await replica.SendAsync("INFO", "replication"), StringComparison.Ordinal);

        await commands.ForceFailoverAsync(replica.Endpoint, masterId, "TAKEOVER", CancellationToken.None);
        Assert.Contains("role:master", await replica.SendAsync("INFO", "replication"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_detached_replica_stays_empty_after_a_crash_and_a_master_is_not_detached()
    {
        await using var servers = await ClusterServers.StartAsync(masters: 1, configLines: ["appendonly yes", "appendfsync always"]);
        await using var nodes = new AdministeredNodes(servers.Specification, NullLoggerFactory.Instance);
        await using var administrator = new ClusterAdministrator(servers.Specification, nodes);
        await administrator.FormAsync(CancellationToken.None);
        var (master, replica) = (servers.DataNodes[0], servers.DataNodes[1]);
        await Eventually.Is(async () => await master.SendAsync("SET", "key", "value") == "OK");
        string[] saved = ["db0:keys=1", "aof_rewrite_in_progress:0", "aof_rewrite_scheduled:0"];
        await Eventually.Is(async () => saved.All((await replica.SendAsync("INFO")).Contains));

        await Assert.ThrowsAsync<RedisAdministrationException>(() => DetachAsync(master));
        await DetachAsync(replica);
        await replica.KillAsync();
        await replica.RestartAsync();
        await nodes.WaitUntilReadyAsync([replica.Endpoint], CancellationToken.None);

        Assert.Equal("value", await master.SendAsync("GET", "key"));
        Assert.DoesNotContain("db0", await replica.SendAsync("INFO", "keyspace"), StringComparison.Ordinal);

        Task DetachAsync(RedisProcess node) =>
            administrator.RunAsync(ClusterStep.Create(node.Endpoint, "RESET", "SOFT"), CancellationToken.None);
    }

    [ServerFact(CurrentServers.Valkey)]
    [Trait("Duration", "Long")]
    public async Task A_master_whose_keys_are_in_another_database_is_not_flushed()
    {
        await using var servers = await ClusterServers.StartAsync(
            new RedisProcessOptions { Executable = CurrentServers.Find(CurrentServers.Valkey)!, ConfigLines = ["cluster-databases 2"] },
            masters: 1);
        await using var nodes = new AdministeredNodes(servers.Specification, NullLoggerFactory.Instance);
        await using var administrator = new ClusterAdministrator(servers.Specification, nodes);
        await administrator.FormAsync(CancellationToken.None);
        var master = servers.DataNodes[0];
        const string Write = "redis.call('select', 1) return redis.call('set', KEYS[1], 'value')";
        await Eventually.Is(async () => await master.SendAsync("EVAL", Write, 1, "key") == "OK");

        await Assert.ThrowsAsync<RedisAdministrationException>(
            () => new GuardedCommands(nodes).DetachAsync(master.Endpoint, CancellationToken.None));

        Assert.Contains("db1:keys=1", await master.SendAsync("INFO", "keyspace"), StringComparison.Ordinal);
    }
}
