using RedisLib.Modes.Raft;
using static RedisLib.Tests.Administration.Reports;
using static RedisLib.Tests.Modes.Raft.RaftReports;

namespace RedisLib.Tests.Modes.Raft;

public sealed class MemberRemovalTests
{
    [Fact]
    public void A_member_is_removed_by_the_leader_whether_it_answers_or_not()
    {
        Assert.Equal("h:1 RAFT.NODE REMOVE 3", NextOf(3, Leader(1, 2, 3), Follower(2, of: 1, 1, 3), Follower(3, of: 1, 1, 2)));
        Assert.Equal("h:1 RAFT.NODE REMOVE 3", NextOf(3, Leader(1, 2, 3), Follower(2, of: 1, 1, 3), Silent(3)));
    }

    [Fact]
    public void A_leader_hands_over_first() =>
        Assert.Equal("h:1 RAFT.TRANSFER_LEADER", NextOf(1, Leader(1, 2, 3), Follower(2, of: 1, 1, 3), Follower(3, of: 1, 1, 2)));

    [Fact]
    public void Who_is_no_member_has_nothing_to_leave() => Assert.Null(NextOf(3, Leader(1, 2), Follower(2, of: 1, 1), Newcomer(3)));

    [Fact]
    public void The_last_member_stays() =>
        Assert.StartsWith("h:1 is the only voter", Assert.Throws<RedisAdministrationException>(() => NextOf(1, Leader(1))).Message, StringComparison.Ordinal);

    [Fact]
    public void A_member_stays_without_whom_the_others_could_agree_on_nothing()
    {
        RaftNodeReport[] reports = [Leader(1, 2, 3), Follower(2, of: 1, 1, 3), Silent(3)];

        var refusal = Assert.Throws<RedisAdministrationException>(() => NextOf(2, reports));

        Assert.StartsWith("Removing h:2 would leave only 1 of 2 voters reachable", refusal.Message, StringComparison.Ordinal);
        Assert.Throws<RedisAdministrationException>(() => NextOf(1, reports));
    }

    private static string? NextOf(int leaving, params RaftNodeReport[] reports) =>
        TextOf(MemberRemoval.Next(reports, RaftJudge.FindLeader(reports)!, At(leaving)));
}
