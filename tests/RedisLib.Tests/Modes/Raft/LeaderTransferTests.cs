using RedisLib.Modes.Raft;
using static RedisLib.Tests.Administration.Reports;
using static RedisLib.Tests.Modes.Raft.RaftReports;

namespace RedisLib.Tests.Modes.Raft;

public sealed class LeaderTransferTests
{
    private static readonly RaftNodeReport Lead = Leader(1, 2, 3, 4, 5);

    [Fact]
    public void The_follower_that_has_executed_most_takes_over() =>
        Assert.Equal(At(3), Choose(null, Follower(2, of: 1).With(info => info with { AppliedIndex = 9 }), Follower(3, of: 1)));

    [Fact]
    public void The_one_that_is_named_takes_over() => Assert.Equal(At(2), Choose(2, Follower(2, of: 1), Follower(3, of: 1)));

    [Fact]
    public void Who_is_silent_does_not_vote_or_is_of_another_group_does_not()
    {
        RaftNodeReport[] others =
        [
            Silent(2),
            Follower(3, of: 1).With(info => info with { IsVoting = false }),
            Follower(4, of: 1).With(info => info with { ClusterId = "other" }),
        ];

        foreach (var port in new[] { 2, 3, 4 })
        {
            Assert.Contains($"h:{port} cannot become the leader", Assert.Throws<RedisAdministrationException>(() => Choose(port, others)).Message, StringComparison.Ordinal);
        }

        Assert.Contains("no voting follower is reachable", Assert.Throws<RedisAdministrationException>(() => Choose(null, others)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_leader_has_nothing_to_take_over() =>
        Assert.Contains("h:1 is already the leader", Assert.Throws<RedisAdministrationException>(() => Choose(1, Follower(2, of: 1))).Message, StringComparison.Ordinal);

    [Fact]
    public void A_transfer_is_over_when_all_that_answer_follow_the_new_leader()
    {
        RaftNodeReport now = Leader(2, 1, 3).With(info => info with { Term = 2 });

        Assert.Equal("h:2 is not the leader yet", LeaderTransfer.Problem([Leader(1, 2), Follower(2, of: 1, 1)], At(2)));
        Assert.Equal("h:2 is not the leader yet", LeaderTransfer.Problem([Follower(1, of: 2, 2), now with { IsServing = false }], At(2)));
        Assert.Equal("h:3 does not recognize the new leader yet", LeaderTransfer.Problem([Follower(1, of: 2, 2, 3), now, Follower(3, of: 1, 1, 2)], At(2)));
        Assert.Null(LeaderTransfer.Problem([Follower(1, of: 2, 2, 3), now, Silent(3)], At(2)));
    }

    private static RedisEndpoint Choose(int? wanted, params RaftNodeReport[] others) =>
        LeaderTransfer.Choose([Lead, .. others], Lead, wanted is { } port ? At(port) : null).Endpoint;
}
