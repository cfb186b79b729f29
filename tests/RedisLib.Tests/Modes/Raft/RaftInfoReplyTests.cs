using RedisLib.Modes.Raft;

namespace RedisLib.Tests.Modes.Raft;

public sealed class RaftInfoReplyTests
{
    [Fact]
    public void The_state_of_the_node_and_its_peers_is_parsed()
    {
        var info = RaftInfoReply.Parse(
            "raft_version:1\r\nraft_dbid:abc\r\nraft_node_id:2\r\nraft_state:up\r\nraft_role:follower\r\n"
            + "raft_is_voting:yes\r\nraft_leader_id:1\r\n"
            + "raft_current_term:3\r\nraft_num_nodes:3\r\n"
            + "raft_node1:id=1,state=connected,voting=yes,addr=h,port=16379,client=h:6379,"
            + "conn_errors=0,conn_oks=1,match=0,waiting_bytes=0\r\n"
            + "raft_node2:id=3,state=connecting,voting=no,addr=h,port=16381,client=:0,conn_errors=4,conn_oks=0,match=0,waiting_bytes=0\r\n"
            + "raft_commit_index:40\r\nraft_last_applied_index:39\r\n");

        Assert.Equal(("up", "abc", 2, "follower", true), (info.State, info.ClusterId, info.Id, info.Role, info.IsVoting));
        Assert.Equal((1, 3, 40, 39), (info.LeaderId, info.Term, info.CommitIndex, info.AppliedIndex));
        Assert.Equal(
            [
                new RaftPeer(1, new RedisEndpoint("h", 6379), IsConnected: true, IsVoting: true),
                new RaftPeer(3, null, IsConnected: false, IsVoting: false),
            ],
            info.Peers);
        Assert.Equal(new RedisEndpoint("h", 6379), info.LeaderEndpoint);
        Assert.True(info.IsMember);
    }

    [Fact]
    public void The_reply_of_an_uninitialized_node_is_parsed()
    {
        var info = RaftInfoReply.Parse("raft_version:1\r\nraft_state:uninitialized\r\nraft_role:(none)\r\nraft_node_id:0\r\n");

        Assert.True(info.IsUninitialized);
        Assert.False(info.IsMember);
        Assert.Equal((-1, ""), (info.LeaderId, info.ClusterId));
        Assert.Null(info.LeaderEndpoint);
    }
}
