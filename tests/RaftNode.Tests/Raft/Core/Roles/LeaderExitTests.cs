using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Messages;

namespace RaftNode.Tests.Raft.Core.Roles;

/// <summary>
/// Tests elections after the leader's process exits. Missed heartbeats are weak evidence on a busy machine, but a refused connection shows
/// that the leader is down.
/// </summary>
public sealed class LeaderExitTests
{
    private readonly TestNode _node = new(settings: new RaftSettings());

    public LeaderExitTests() => _node.Receive(new HeartbeatRequest(2, 1, 5, 0, 1));

    [Fact]
    public void A_follower_waits_the_full_timeout_for_an_unresponsive_leader()
    {
        _node.Wait(590);

        Assert.Equal((RaftRole.Follower, 2UL), (_node.Raft.Role, _node.Raft.Leader));
    }

    [Fact]
    public void After_the_leader_exits_an_election_starts_as_soon_as_leader_stickiness_expires()
    {
        _node.Raft.ReportExited(2);

        _node.Wait(290);
        Assert.Equal(RaftRole.Follower, _node.Raft.Role);
        _node.Wait(110);
        Assert.Equal(RaftRole.PreCandidate, _node.Raft.Role);
    }

    [Fact]
    public void The_exit_of_another_follower_does_not_shorten_the_election_timeout()
    {
        _node.Raft.ReportExited(3);
        _node.Wait(590);

        Assert.Equal(RaftRole.Follower, _node.Raft.Role);
    }

    [Fact]
    public void A_new_heartbeat_restores_the_normal_election_timeout()
    {
        _node.Raft.ReportExited(2);
        _node.Wait(200);
        _node.Receive(new HeartbeatRequest(2, 1, 5, 0, 2));
        _node.Wait(590);

        Assert.Equal(RaftRole.Follower, _node.Raft.Role);
    }

    [Theory]
    [InlineData(0, 0, 2)]
    [InlineData(1, 0, 2)]
    [InlineData(0, 1, 3)]
    public void Two_simultaneous_candidates_elect_a_leader_without_a_split_vote(int entriesOf2, int entriesOf3, ulong elected)
    {
        var (second, third) = (Survivor(2, entriesOf2), Survivor(3, entriesOf3));

        second.Wait(400);
        third.Wait(400);
        Exchange(second, third);

        Assert.Equal((elected, elected), (second.Raft.Leader, third.Raft.Leader));
    }

    [Fact]
    public void The_node_with_the_longer_log_is_elected_as_soon_as_leader_stickiness_expires()
    {
        var (ahead, behind) = (Survivor(2, entries: 1), Survivor(3, entries: 0));
        ahead.Wait(400);
        behind.Wait(290);
        Exchange(ahead, behind);
        Assert.Equal(RaftRole.PreCandidate, ahead.Raft.Role);

        behind.Wait(110);
        Exchange(ahead, behind);

        Assert.Equal(RaftRole.Leader, ahead.Raft.Role);
    }

    /// <summary>Creates a follower of node 1 that has just learned that node 1's process exited.</summary>
    private static TestNode Survivor(ulong id, int entries)
    {
        var log = TestNode.Log(voters: 3, term: 5, [.. Enumerable.Repeat(5L, entries)]);
        var node = new TestNode(recovered: log, settings: new RaftSettings(), id: id);
        node.Receive(new HeartbeatRequest(1, id, 5, 0, 1));
        node.Raft.ReportExited(1);
        return node;
    }

    /// <summary>Delivers messages in batches, so that messages in opposite directions cross in flight. The clocks don't advance.</summary>
    private static void Exchange(params TestNode[] nodes)
    {
        while (nodes.SelectMany(node => node.TakeSent<RaftMessage>()).ToList() is { Count: > 0 } messages)
        {
            messages.ForEach(message => Array.Find(nodes, node => node.Raft.Id == message.To)?.Receive(message));
        }
    }
}
