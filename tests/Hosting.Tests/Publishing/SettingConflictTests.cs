using Hosting.Tests.Publishing.Environments;
using RedisLib;
using RedisTopologies.Hosting.Publishing;
using RedisTopologies.Hosting.Publishing.Agent;

namespace Hosting.Tests.Publishing;

/// <summary>Tests which redis.conf settings stop publishing.</summary>
public sealed class SettingConflictTests
{
    [Theory]
    [InlineData(RedisMode.MasterReplica, "BIND", "127.0.0.1 ::1", "bind")]
    [InlineData(RedisMode.MasterReplica, "\"Port\"", "7000", "port")]
    [InlineData(RedisMode.MasterReplica, " daemonize", "'YES'", "daemonize")]
    [InlineData(RedisMode.MasterReplica, "dir", "/Data", "dir")]
    [InlineData(RedisMode.MasterReplica, "slaveof other", "6379", "slaveof")]
    [InlineData(RedisMode.MasterReplica, "primaryauth", "TopSecret", "primaryauth")]
    [InlineData(RedisMode.MasterReplica, "user", "topology-agent on >TopSecret", "user topology-agent")]
    [InlineData(RedisMode.Sentinel, "requirepass", "TopSecret", "requirepass")]
    [InlineData(RedisMode.Sentinel, "aclfile", "users.acl", "aclfile")]
    [InlineData(RedisMode.Sentinel, "slave-announce-ip", "10.0.0.1", "slave-announce-ip")]
    [InlineData(RedisMode.Sentinel, "rename-command", "\"Publish\" TopSecret", "rename-command publish")]
    [InlineData(RedisMode.Cluster, "cluster-enabled", "no", "cluster-enabled")]
    [InlineData(RedisMode.Cluster, "cluster-announce-ip", "10.0.0.1", "cluster-announce-ip")]
    [InlineData(RedisMode.Cluster, "tls-cluster", "no", "tls-cluster")]
    [InlineData(RedisMode.Cluster, "tls-port", "0", "tls-port")]
    [InlineData(RedisMode.Raft, "rename-command", "RAFT.INFO \"\"", "rename-command raft.info")]
    public void A_setting_that_breaks_nodes_is_named_without_its_value(RedisMode mode, string key, string value, string expected)
    {
        var topology = Add(mode).WithRedisConfiguration(key, value);

        var error = Assert.Throws<DistributedApplicationException>(() => Check(topology)).Message;

        Assert.StartsWith($"cache can't be published with the setting '{expected}'. ", error, StringComparison.Ordinal);
        Assert.DoesNotContain("TopSecret", error, StringComparison.OrdinalIgnoreCase);
    }

    [Theory]
    [InlineData(RedisMode.MasterReplica, "bind", "0.0.0.0")]
    [InlineData(RedisMode.MasterReplica, "Daemonize", "No")]
    [InlineData(RedisMode.MasterReplica, "port", "\"6379\"")]
    [InlineData(RedisMode.MasterReplica, "rename-command", "PUBLISH \"\"")]
    [InlineData(RedisMode.Sentinel, "rename-command", "ACL \"\"")]
    [InlineData(RedisMode.Sentinel, "unixsocket", "/tmp/redis.sock")]
    [InlineData(RedisMode.Cluster, "cluster-enabled", "YES")]
    [InlineData(RedisMode.Raft, "aclfile", "users.acl")]
    public void A_harmless_setting_is_published(RedisMode mode, string key, string value) =>
        Assert.Null(Record.Exception(() => Check(Add(mode).WithRedisConfiguration(key, value))));

    [Theory]
    [InlineData(RedisMode.MasterReplica, "tls-auth-clients", "yes", true)]
    [InlineData(RedisMode.MasterReplica, "tls-auth-clients", "optional", false)]
    [InlineData(RedisMode.Sentinel, "tls-replication", "no", true)]
    [InlineData(RedisMode.Cluster, "tls-cluster", "No", true)]
    public void With_TLS_a_setting_that_prevents_connections_is_rejected(RedisMode mode, string key, string value, bool isRejected)
    {
        var error = Record.Exception(() => Check(Add(mode).WithTls().WithRedisConfiguration(key, value)));

        Assert.Equal(isRejected ? $"cache can't be published with the setting '{key}'" : null, error?.Message.Split('.')[0]);
    }

    [Fact]
    public void RaftNode_needs_the_commands_of_its_agent()
    {
        var topology = Add(RedisMode.MasterReplica).WithRaftNode().WithRedisConfiguration("rename-command", "CONFIG \"\"");

        Assert.Throws<DistributedApplicationException>(() => Check(topology));
    }

    [Theory]
    [InlineData("publish", false)]
    [InlineData("publish", true)]
    [InlineData("publish-manifest", false)]
    public async Task Every_publisher_checks_the_settings(string step, bool hasEnvironment)
    {
        using var run = new PipelineRun();

        var error = await run.RunAsync(step, builder =>
        {
            if (hasEnvironment)
            {
                builder.AddResource(new StandInEnvironment("target"));
            }

            builder.AddRedisSentinel("cache").WithRedisConfiguration("port", "0").PublishAsContainer();
        });

        Assert.Contains("cache can't be published with the setting 'port'.", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_settings_do_not_matter_if_no_nodes_are_published()
    {
        using var run = new PipelineRun();

        Assert.Empty(await run.RunAsync(
            "publish", builder => builder.AddRedisSentinel("cache").WithRedisConfiguration("port", "0").PublishAsConnectionString()));
    }

    private static IResourceBuilder<RedisTopologyResource> Add(RedisMode mode) =>
        TestTopologies.Add(TestApplication.NewBuilder("--publisher", "compose"), mode);

    private static void Check(IResourceBuilder<RedisTopologyResource> topology) =>
        SettingConflicts.Reject(TopologyDeployment.Create(topology.Resource));
}
