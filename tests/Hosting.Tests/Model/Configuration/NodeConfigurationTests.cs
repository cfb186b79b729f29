using RedisTopologies.Hosting.Model.Configuration;

namespace Hosting.Tests.Model.Configuration;

public sealed class NodeConfigurationTests
{
    private static readonly RedisTopologyResource Replication = new RedisReplicationResource("cache", replicas: 1);
    private static readonly RedisTopologyResource Sentinel = new RedisSentinelResource("cache", replicas: 1, sentinels: 1);
    private static readonly RedisTopologyResource Cluster = new RedisClusterResource("cache", masters: 3, replicasPerMaster: 0);
    private static readonly RedisTopologyResource Raft = new RedisRaftResource("cache", nodes: 3);

    private static readonly NodeConfiguration Process = new()
    {
        Address = new NodeAddress("127.0.0.1", 20001),
        Directory = "/tmp/redis/cache-1",
        IsContainer = false,
        Password = "secret",
    };

    private static readonly NodeConfiguration RaftProcess = Process with
    {
        Address = new NodeAddress("127.0.0.1", 20001, 20002),
        PeerSecret = "known-to-members",
    };

    [Fact]
    public void A_master_process_listens_only_on_loopback_and_enables_AOF() => Assert.Equal(
        """
        # Written by the AppHost at every start of the node.
        port 20001
        bind 127.0.0.1 -::1
        protected-mode no
        dir /tmp/redis/cache-1
        requirepass secret
        save ""
        appendonly yes
        masterauth secret
        replica-serve-stale-data yes
        repl-diskless-sync-delay 0

        """,
        Render(Replication, Process));

    [Fact]
    public void A_standalone_server_has_no_replication_settings() => Assert.Equal(
        """
        # Written by the AppHost at every start of the node.
        port 20001
        bind 127.0.0.1 -::1
        protected-mode no
        dir /tmp/redis/cache-1
        requirepass secret
        save ""
        appendonly yes

        """,
        Render(new RedisServerResource("cache"), Process));

    [Fact]
    public void A_cluster_container_announces_its_address_with_both_ports() => Assert.Equal(
        """
        # Written by the AppHost at every start of the node.
        port 20001
        bind * -::*
        protected-mode no
        dir /data
        requirepass secret
        save ""
        appendonly yes
        masterauth secret
        replica-serve-stale-data yes
        repl-diskless-sync-delay 0
        cluster-enabled yes
        cluster-config-file nodes.conf
        cluster-node-timeout 1500
        cluster-port 20002
        cluster-announce-ip 172.17.0.1
        cluster-announce-port 20001
        cluster-announce-bus-port 20002
        cluster-require-full-coverage no
        cluster-allow-reads-when-down yes
        cluster-allow-replica-migration no

        """,
        Render(Cluster, Process with
        {
            Address = new NodeAddress("172.17.0.1", 20001, 20002),
            Directory = "/data",
            IsContainer = true,
        }));

    [Fact]
    public void A_node_that_left_its_Raft_group_rejoins_with_a_new_directory()
    {
        Assert.DoesNotContain("raft.folder", Render(Raft, RaftProcess), StringComparison.Ordinal);
        Assert.Contains("\nraft.folder raft-2\n", Render(Raft, RaftProcess with { RemovalCount = 1 }), StringComparison.Ordinal);
    }

    [Fact]
    public void A_Raft_node_stores_its_data_in_the_Raft_log_and_announces_both_ports() => Assert.Equal(
        """
        # Written by the AppHost at every start of the node.
        port 20001
        bind 127.0.0.1 -::1
        protected-mode no
        dir /tmp/redis/cache-1
        requirepass secret
        raft.enabled yes
        raft.port 20002
        raft.addr 127.0.0.1:20002
        raft.client-addr 127.0.0.1:20001
        cluster-service-name cache
        raft.secret known-to-members
        enable-debug-command local
        trace-spans-per-second 0
        raft.election-timeout 600

        """,
        Render(Raft, RaftProcess with { Extra = [new("raft.election-timeout", "600")] }));

    [Theory]
    [InlineData("127.0.0.1", "secret", "local")]
    [InlineData("172.17.0.1", "secret", "yes")]
    [InlineData("172.17.0.1", null, "local")]
    public void Remote_DEBUG_access_to_a_Raft_node_requires_a_password(string address, string? password, string access) =>
        Assert.Contains(
            $"\nenable-debug-command {access}\n",
            Render(Raft, RaftProcess with { Address = new NodeAddress(address, 20001, 20002), Password = password }),
            StringComparison.Ordinal);

    [Fact]
    public void The_initial_sentinel_configuration_does_not_monitor_a_master() => Assert.Equal(
        """
        # Written at every start of the sentinel, which also stores its state here.
        port 20001
        bind 127.0.0.1 -::1
        protected-mode no
        dir /tmp/redis/cache-1

        """,
        Render(Sentinel, Process, isSentinel: true));

    [Fact]
    public void A_process_also_listens_on_its_announced_address() => Assert.Contains(
        "\nbind 127.0.0.1 172.17.0.1\n", Render(Replication, Process with { Address = new NodeAddress("172.17.0.1", 20001) }));

    [Fact]
    public void The_configuration_has_no_password_settings_when_no_password_is_set() =>
        Assert.DoesNotContain(
            "pass",
            Render(Replication, Process with { Password = null }) + Render(Sentinel, Process with { Password = null }, isSentinel: true));

    [Theory]
    [InlineData("a\"b\\c", "requirepass \"a\\\"b\\\\c\"")]
    [InlineData("pa#ss", "requirepass \"pa#ss\"")]
    public void A_password_with_special_characters_is_quoted_in_Redis_syntax(string password, string line) =>
        Assert.Contains($"\n{line}\n", Render(Replication, Process with { Password = password }));

    [Fact]
    public void User_settings_come_last_so_that_they_take_precedence() => Assert.EndsWith(
        "maxmemory 64mb\nappendonly no\n",
        Render(Replication, Process with { Extra = [new("maxmemory", "64mb"), new("appendonly", "no")] }));

    private static string Render(RedisTopologyResource topology, NodeConfiguration configuration, bool isSentinel = false) =>
        topology.BuildConfiguration(new RedisNodeProcessResource("cache-1", "redis-server", "/tmp", topology, isSentinel), configuration);
}
