using RedisLib.Modes.Raft;
using static RedisLib.Tests.Administration.Reports;
using static RedisLib.Tests.Modes.Raft.RaftReports;

namespace RedisLib.Tests.Modes.Raft;

public sealed class LeaderTransferTests
{
    private static readonly RaftNodeReport CurrentLeader = Leader(1, 2, 3, 4, 5);

    [Fact]
    public void The_follower_with_the_highest_applied_index_is_chosen() =>
        Assert.Equal(At(3), Choose(null, Follower(2, of: 1).With(info => info with { AppliedIndex = 9 }), Follower(3, of: 1)));

    [Fact]
    public void The_requested_follower_is_chosen() => Assert.Equal(At(2), Choose(2, Follower(2, of: 1), Follower(3, of: 1)));

    [Fact]
    public void Unresponsive_nodes_learners_and_nodes_of_another_group_cannot_become_leader()
    {
        RaftNodeReport[] others =
        [
            Unresponsive(2),
            Follower(3, of: 1).With(info => info with { IsVoting = false }),
            Follower(4, of: 1).With(info => info with { ClusterId = "other" }),
        ];

        foreach (var port in new[] { 2, 3, 4 })
        {
            Assert.Contains(
                $"h:{port} cannot become the primary",
                Assert.Throws<RedisAdministrationException>(() => Choose(port, others)).Message,
                StringComparison.Ordinal);
        }

        Assert.Contains(
            "no voting follower is reachable",
            Assert.Throws<RedisAdministrationException>(() => Choose(null, others)).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_transfer_to_the_current_leader_is_rejected() =>
        Assert.Contains(
            "h:1 is already the primary",
            Assert.Throws<RedisAdministrationException>(() => Choose(1, Follower(2, of: 1))).Message,
            StringComparison.Ordinal);

    [Fact]
    public void A_transfer_is_complete_when_all_reachable_nodes_follow_the_new_leader()
    {
        RaftNodeReport now = Leader(2, 1, 3).With(info => info with { Term = 2 });

        Assert.Equal("h:2 is not the primary yet", LeaderTransfer.GetPendingReason([Leader(1, 2), Follower(2, of: 1, 1)], At(2)));
        Assert.Equal(
            "h:2 is not the primary yet", LeaderTransfer.GetPendingReason([Follower(1, of: 2, 2), now with { IsServing = false }], At(2)));
        Assert.Equal(
            "h:3 does not recognize the new primary yet",
            LeaderTransfer.GetPendingReason([Follower(1, of: 2, 2, 3), now, Follower(3, of: 1, 1, 2)], At(2)));
        Assert.Null(LeaderTransfer.GetPendingReason([Follower(1, of: 2, 2, 3), now, Unresponsive(3)], At(2)));
    }

    private static RedisEndpoint Choose(int? requested, params RaftNodeReport[] others) =>
        LeaderTransfer.Choose([CurrentLeader, .. others], CurrentLeader, requested is { } port ? At(port) : null).Endpoint;
}
