using RedisTopologies.Hosting.Configuration;

namespace Hosting.Tests.Configuration;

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

    private static readonly NodeConfiguration Member = Process with
    {
        Address = new NodeAddress("127.0.0.1", 20001, 20002),
        PeerSecret = "known-to-members",
    };

    [Fact]
    public void A_master_process_listens_on_loopback_only_and_keeps_its_data_in_a_file() => Assert.Equal(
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
        replica-announce-ip 127.0.0.1
        replica-announce-port 20001

        """,
        Text(Replication, Process));

    [Fact]
    public void A_server_by_itself_is_told_nothing_of_replication() => Assert.Equal(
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
        Text(new RedisServerResource("cache"), Process));

    [Fact]
    public void A_replica_is_told_its_master() =>
        Assert.EndsWith(
            "replicaof 127.0.0.1 20001\n",
            Text(
                Replication, Process with { Address = new NodeAddress("127.0.0.1", 20002), Master = new NodeAddress("127.0.0.1", 20001) }));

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

        """,
        Text(Cluster, Process with
        {
            Address = new NodeAddress("172.17.0.1", 20001, 20002),
            Directory = "/data",
            IsContainer = true,
        }));

    [Fact]
    public void A_node_that_has_left_its_raft_group_comes_back_with_another_folder()
    {
        Assert.DoesNotContain("raft.folder", Text(Raft, Member), StringComparison.Ordinal);
        Assert.Contains("\nraft.folder raft-2\n", Text(Raft, Member with { Departures = 1 }), StringComparison.Ordinal);
    }

    [Fact]
    public void A_member_of_a_raft_group_keeps_its_data_in_the_log_of_the_group_and_announces_both_its_ports() => Assert.Equal(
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
        raft.election-timeout 600

        """,
        Text(Raft, Member with { Extra = [new("raft.election-timeout", "600")] }));

    [Theory]
    [InlineData("127.0.0.1", "secret", "local")]
    [InlineData("172.17.0.1", "secret", "yes")]
    [InlineData("172.17.0.1", null, "local")]
    public void Nobody_from_elsewhere_can_cut_off_a_member_without_a_password(string address, string? password, string access) =>
        Assert.Contains(
            $"\nenable-debug-command {access}\n",
            Text(Raft, Member with { Address = new NodeAddress(address, 20001, 20002), Password = password }),
            StringComparison.Ordinal);

    [Fact]
    public void A_sentinel_names_no_master_since_it_is_told_of_it_when_the_replicas_are_connected() => Assert.Equal(
        """
        # Written by the AppHost at the first start; the sentinel keeps its state here.
        port 20001
        bind 127.0.0.1 -::1
        protected-mode no
        dir /tmp/redis/cache-1
        sentinel announce-ip 127.0.0.1
        sentinel announce-port 20001
        requirepass secret
        sentinel sentinel-pass secret

        """,
        Text(Sentinel, Process, isSentinel: true));

    [Fact]
    public void A_process_that_announces_another_address_listens_there_too() => Assert.Contains(
        "\nbind 127.0.0.1 172.17.0.1\n", Text(Replication, Process with { Address = new NodeAddress("172.17.0.1", 20001) }));

    [Fact]
    public void Without_a_password_no_line_mentions_one() =>
        Assert.DoesNotContain(
            "pass",
            Text(Replication, Process with { Password = null }) + Text(Sentinel, Process with { Password = null }, isSentinel: true));

    [Theory]
    [InlineData("a\"b\\c", "requirepass \"a\\\"b\\\\c\"")]
    [InlineData("pa#ss", "requirepass \"pa#ss\"")]
    public void A_password_with_special_characters_is_quoted_as_redis_reads_it(string password, string line) =>
        Assert.Contains($"\n{line}\n", Text(Replication, Process with { Password = password }));

    [Fact]
    public void Lines_of_the_user_come_last_so_that_they_win() => Assert.EndsWith(
        "maxmemory 64mb\nappendonly no\n",
        Text(Replication, Process with { Extra = [new("maxmemory", "64mb"), new("appendonly", "no")] }));

    private static string Text(RedisTopologyResource topology, NodeConfiguration configuration, bool isSentinel = false) =>
        topology.ConfigurationOf(new RedisNodeProcessResource("cache-1", "redis-server", "/tmp", topology, isSentinel), configuration);
}
