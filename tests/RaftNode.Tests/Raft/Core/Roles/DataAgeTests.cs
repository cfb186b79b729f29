using RaftNode.Raft.Core.Messages;

namespace RaftNode.Tests.Raft.Core.Roles;

/// <summary>Tests how a follower determines the age of its data for stale reads.</summary>
public sealed class DataAgeTests
{
    private readonly TestNode _node = new();

    [Fact]
    public void The_data_age_is_unknown_before_the_first_leader_contact() => Assert.Null(_node.Raft.CaughtUpAt);

    [Fact]
    public void The_data_age_counts_from_when_the_node_last_reached_the_leader_commit_index()
    {
        _node.Receive(new AppendRequest(2, 1, 5, _node.Raft.Last, 1, []));
        var then = _node.Now;
        Assert.Equal(then, _node.Raft.CaughtUpAt);

        _node.Wait(100);
        _node.Receive(new HeartbeatRequest(2, 1, 5, 1, 2) { LeaderCommit = 900 });
        Assert.Equal(then, _node.Raft.CaughtUpAt);

        _node.Receive(new AppendRequest(2, 1, 5, _node.Raft.Last, 2, [TestNode.Entry(5, 2)]));
        Assert.Equal(_node.Now, _node.Raft.CaughtUpAt);
    }

    [Fact]
    public void Messages_queued_during_a_process_pause_do_not_reset_the_data_age()
    {
        _node.Receive(new AppendRequest(2, 1, 5, _node.Raft.Last, 1, []));
        var then = _node.Now;
        _node.Wait(1000);

        _node.Receive(new HeartbeatRequest(2, 1, 5, 1, 2));
        _node.Receive(new HeartbeatRequest(2, 1, 5, 1, 3));
        Assert.Equal(then, _node.Raft.CaughtUpAt);

        _node.Wait(60);
        _node.Receive(new HeartbeatRequest(2, 1, 5, 1, 4));
        Assert.Equal(_node.Now, _node.Raft.CaughtUpAt);
    }
}
