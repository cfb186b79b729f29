using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Status;
using RedisTopologies.Hosting.Topologies.Raft;

namespace Hosting.Tests.Topologies.Raft;

public sealed class RaftStatusTests
{
    private static readonly RedisTopologyResource Group = new RedisRaftResource("cache", nodes: 2);
    private static readonly RedisEndpoint First = new("127.0.0.1", 1);
    private static readonly RedisEndpoint Second = new("127.0.0.1", 2);
    private static readonly Dictionary<RedisEndpoint, string> Names = new() { [First] = "cache-1", [Second] = "cache-2" };
    private static readonly RaftMemberState Up = new(
        Id: 2, "up", "follower", IsVoting: true, Term: 3, CommitIndex: 40, AppliedIndex: 39, Lag: 1);

    [Theory]
    [InlineData("up", "leader", true, NodeRole.Master, "leader")]
    [InlineData("up", "leader", true, NodeRole.Replica, "leader, not serving")]
    [InlineData("up", "follower", true, NodeRole.Replica, "follower")]
    [InlineData("up", "follower", false, NodeRole.Replica, "learner")]
    [InlineData("up", "pre-candidate", true, NodeRole.Replica, "candidate")]
    [InlineData("up", "candidate", true, NodeRole.Replica, "candidate")]
    [InlineData("loading", "(none)", true, NodeRole.Replica, "loading")]
    [InlineData("joining", "(none)", false, NodeRole.Replica, "joining")]
    [InlineData("uninitialized", "(none)", false, NodeRole.Replica, "no member")]
    public void A_node_shows_its_Raft_role(string state, string role, bool isVoting, NodeRole seenAs, string text) =>
        Assert.Equal(
            text, NodeStatus.GetRoleText(Group, Node(seenAs, Up with { State = state, Role = role, IsVoting = isVoting })));

    [Fact]
    public void A_partitioned_node_is_shown_as_partitioned() => Assert.Equal(
        "partitioned 127.0.0.1:2",
        NodeStatus.GetLinkText(Group, Node(NodeRole.Replica, Up), new InjectedFaults(IsPaused: false, IsPartitioned: true)));

    [Fact]
    public void A_follower_shows_the_name_of_its_leader() => Assert.Equal(
        new Dictionary<string, string> { ["redis.leader"] = "cache-1", ["redis.role"] = "follower" },
        NodeStatus.GetProperties(Group, Node(NodeRole.Replica, Up), default, Names));

    [Fact]
    public void A_node_shows_its_term_commit_index_and_lag() => Assert.Equal(
        new Dictionary<string, string> { ["redis.commit-index"] = "40", ["redis.lag"] = "1", ["redis.term"] = "3" },
        RaftStatus.GetStatistics(Node(NodeRole.Replica, Up)));

    [Fact]
    public void Lag_is_not_shown_when_there_is_no_leader() =>
        Assert.DoesNotContain("redis.lag", RaftStatus.GetStatistics(Node(NodeRole.Replica, Up with { Lag = null })).Keys);

    [Fact]
    public void An_uninitialized_node_shows_no_Raft_statistics() =>
        Assert.Empty(RaftStatus.GetStatistics(Node(NodeRole.Replica, Up with { Id = 0, State = "uninitialized" })));

    [Fact]
    public void The_summary_names_the_leader_and_its_term()
    {
        var leader = new NodeDescription(First, NodeRole.Master, null, [], null) { Raft = Up with { Id = 1, Role = "leader" } };
        var group = new TopologyDescription(
            RedisMode.Raft, TopologyHealth.Healthy, [], [First], [Second], [leader, Node(NodeRole.Replica, Up)]);
        Assert.Equal("2 of 2 up, leader cache-1, term 3", NodeStatus.GetSummary(Group, group, Names, isRetired: false));
        Assert.Equal(
            "1 of 1 up, no leader",
            NodeStatus.GetSummary(Group, group with { Masters = [], Nodes = [Node(NodeRole.Replica, Up)] }, Names, isRetired: false));
    }

    private static NodeDescription Node(NodeRole role, RaftMemberState member) => new(Second, role, First, [], null) { Raft = member };
}
