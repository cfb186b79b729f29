using RedisLib.Modes.Raft;
using static RedisLib.Tests.Administration.Reports;
using static RedisLib.Tests.Modes.Raft.RaftReports;

namespace RedisLib.Tests.Modes.Raft;

public sealed class NodeRemovalTests
{
    [Fact]
    public void The_leader_removes_a_node_whether_or_not_it_is_reachable()
    {
        Assert.Equal("h:1 RAFT.NODE REMOVE 3", GetNextStep(3, Leader(1, 2, 3), Follower(2, of: 1, 1, 3), Follower(3, of: 1, 1, 2)));
        Assert.Equal("h:1 RAFT.NODE REMOVE 3", GetNextStep(3, Leader(1, 2, 3), Follower(2, of: 1, 1, 3), Unresponsive(3)));
    }

    [Fact]
    public void A_leader_transfers_leadership_before_it_is_removed() =>
        Assert.Equal("h:1 RAFT.TRANSFER_LEADER", GetNextStep(1, Leader(1, 2, 3), Follower(2, of: 1, 1, 3), Follower(3, of: 1, 1, 2)));

    [Fact]
    public void Removing_a_node_that_is_not_in_the_group_does_nothing() =>
        Assert.Null(GetNextStep(3, Leader(1, 2), Follower(2, of: 1, 1), NewNode(3)));

    [Fact]
    public void The_last_voter_cannot_be_removed() =>
        Assert.StartsWith(
            "h:1 is the only voter",
            Assert.Throws<RedisAdministrationException>(() => GetNextStep(1, Leader(1))).Message,
            StringComparison.Ordinal);

    [Fact]
    public void A_node_cannot_be_removed_if_the_group_would_lose_quorum()
    {
        RaftNodeReport[] reports = [Leader(1, 2, 3), Follower(2, of: 1, 1, 3), Unresponsive(3)];

        var error = Assert.Throws<RedisAdministrationException>(() => GetNextStep(2, reports));

        Assert.StartsWith("Removing h:2 would leave only 1 of 2 voters reachable", error.Message, StringComparison.Ordinal);
        Assert.Throws<RedisAdministrationException>(() => GetNextStep(1, reports));
    }

    private static string? GetNextStep(int leaving, params RaftNodeReport[] reports) =>
        FormatStep(NodeRemoval.Next(reports, RaftHealthEvaluator.FindLeader(reports)!, At(leaving)));
}
