using RaftNode.Raft.Core.Messages;

namespace RaftNode.Tests.Raft.Core.Roles;

/// <summary>Tests how a follower determines the age of its data for stale reads.</summary>
public sealed class DataAgeTests
{
    private readonly TestMember _member = new();

    [Fact]
    public void A_member_that_has_heard_of_no_leader_does_not_know_it() => Assert.Null(_member.Raft.CaughtUpAt);

    [Fact]
    public void It_counts_from_when_all_was_here_that_the_leader_had_committed()
    {
        _member.Receive(new AppendRequest(2, 1, 5, _member.Raft.Last, 1, []));
        var then = _member.Now;
        Assert.Equal(then, _member.Raft.CaughtUpAt);

        _member.Wait(100);
        _member.Receive(new HeartbeatRequest(2, 1, 5, 1, 2) { LeaderCommit = 900 });
        Assert.Equal(then, _member.Raft.CaughtUpAt);

        _member.Receive(new AppendRequest(2, 1, 5, _member.Raft.Last, 2, [TestMember.Entry(5, 2)]));
        Assert.Equal(_member.Now, _member.Raft.CaughtUpAt);
    }

    [Fact]
    public void What_may_have_waited_while_this_process_stood_still_does_not_make_it_younger()
    {
        _member.Receive(new AppendRequest(2, 1, 5, _member.Raft.Last, 1, []));
        var then = _member.Now;
        _member.Wait(1000);

        _member.Receive(new HeartbeatRequest(2, 1, 5, 1, 2));
        _member.Receive(new HeartbeatRequest(2, 1, 5, 1, 3));
        Assert.Equal(then, _member.Raft.CaughtUpAt);

        _member.Wait(60);
        _member.Receive(new HeartbeatRequest(2, 1, 5, 1, 4));
        Assert.Equal(_member.Now, _member.Raft.CaughtUpAt);
    }
}
