using RedisLib.Administration;
using RedisLib.Administration.Replication;
using RedisLib.Resp;
using RedisLib.Slots;

namespace RedisLib.Tests.Administration;

public sealed class ReplyTests
{
    private static readonly RedisEndpoint Queried = new("asked", 7000);

    [Fact]
    public void A_CLUSTER_NODES_line_is_parsed_with_its_owned_and_migrating_slots()
    {
        var node = Assert.Single(ClusterNodesReply.Parse(
            "07c3 127.0.0.1:30001@31001,host.name myself,master - 0 1426238317239 4 connected 0-5460 7 [7->-e7d1] [93-<-292f]\n", Queried));

        Assert.Equal("07c3", node.Id);
        Assert.Equal(new RedisEndpoint("127.0.0.1", 30001), node.Endpoint);
        Assert.Equal(31001, node.BusPort);
        Assert.Equal(["myself", "master"], node.Flags);
        Assert.Null(node.MasterId);
        Assert.Equal(4, node.ConfigEpoch);
        Assert.True(node.IsLinkConnected);
        Assert.Equal([new SlotRange(0, 5460), new SlotRange(7, 7)], node.Slots);
        Assert.Equal([new OpenSlot(7, "07c3", "e7d1"), new OpenSlot(93, "292f", "07c3")], node.OpenSlots);
    }

    [Fact]
    public void A_node_without_an_address_has_no_endpoint_and_an_empty_host_defaults_to_the_queried_host()
    {
        var nodes = ClusterNodesReply.Parse(
            "a :0@0 slave,noaddr b 0 0 1 disconnected\nb :7001@17001 myself,master - 0 0 1 connected\n", Queried);

        Assert.Null(nodes[0].Endpoint);
        Assert.Equal("b", nodes[0].MasterId);
        Assert.Equal(new RedisEndpoint("asked", 7001), nodes[1].Endpoint);
    }

    [Fact]
    public void A_server_cannot_name_a_Unix_socket_as_its_master_or_replica()
    {
        var replica = RoleReply.ParseInfo("role:slave\r\nmaster_host:!/some/socket\r\nmaster_port:0\r\n")!;
        var master = RoleReply.ParseInfo("role:master\r\nslave0:ip=!/some/socket,port=0,state=online\r\n")!;

        Assert.Null(replica.Master!.Value.SocketPath);
        Assert.Null(Assert.Single(master.Replicas).SocketPath);
    }

    [Fact]
    public void Fields_of_cluster_info_keep_their_order() => Assert.Equal(
        ["cluster_state", "cluster_slots_assigned"], InfoReply.Parse("cluster_state:ok\r\ncluster_slots_assigned:16384\r\n").Keys);

    [Fact]
    public void ROLE_on_a_master_lists_its_replicas()
    {
        var role = RoleReply.Parse(Array(
            RespValue.BulkString("master"),
            RespValue.Integer(42),
            Array(Array(RespValue.BulkString("r"), RespValue.BulkString("1"), RespValue.BulkString("40")))));

        Assert.Equal((NodeRole.Master, 42), (role.Role, role.Offset));
        Assert.Equal([new RedisEndpoint("r", 1)], role.Replicas);
    }

    [Theory]
    [InlineData("connected", true, false)]
    [InlineData("sync", false, true)]
    [InlineData("connect", false, false)]
    public void ROLE_on_a_replica_reports_its_master_and_link_state(string state, bool isLinkUp, bool isCopying)
    {
        var role = RoleReply.Parse(Array(
            RespValue.BulkString("slave"),
            RespValue.BulkString("m"),
            RespValue.Integer(1),
            RespValue.BulkString(state),
            RespValue.Integer(7)));

        Assert.Equal(new RedisEndpoint("m", 1), role.Master);
        Assert.Equal((isLinkUp, isCopying), (role.IsLinkUp, role.IsCopying));
    }

    [Fact]
    public void INFO_reports_the_same_role_details_as_ROLE()
    {
        var master = RoleReply.ParseInfo(
            "# Replication\r\nrole:master\r\nconnected_slaves:2\r\nslave0:ip=r,port=1,state=online,offset=40,lag=0\r\n"
            + "slave1:ip=r,port=2,state=wait_bgsave,offset=0,lag=0\r\nmaster_repl_offset:42\r\n")!;
        var replica = RoleReply.ParseInfo(
            "role:slave\r\nmaster_host:m\r\nmaster_port:1\r\nmaster_link_status:down\r\n"
            + "master_sync_in_progress:1\r\nslave_repl_offset:7\r\n")!;

        Assert.Equal((NodeRole.Master, 42), (master.Role, master.Offset));
        Assert.Equal([new RedisEndpoint("r", 1)], master.Replicas);
        Assert.Equal(
            (NodeRole.Replica, new RedisEndpoint("m", 1), false, true, 7),
            (replica.Role, replica.Master, replica.IsLinkUp, replica.IsCopying, replica.Offset));
        Assert.Null(RoleReply.ParseInfo("# Server\r\nredis_version:7.4.0\r\n"));
    }

    [Fact]
    public void HELLO_reports_the_role_but_not_the_link_state()
    {
        var role = RoleReply.ParseHello(Array(
            RespValue.BulkString("mode"),
            RespValue.BulkString("standalone"),
            RespValue.BulkString("role"),
            RespValue.BulkString("replica")))!;

        Assert.Equal((NodeRole.Replica, false), (role.Role, role.IsLinkKnown));
    }

    private static RespValue Array(params RespValue[] items) => RespValue.Aggregate(RespType.Array, items);
}
