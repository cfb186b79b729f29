using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Messages;

namespace RaftNode.Tests.Raft.Core.Roles;

/// <summary>
/// Tests elections after the leader's process exits. Missed heartbeats are weak evidence on a busy machine, but a refused connection shows
/// that the leader is down.
/// </summary>
public sealed class GoneLeaderTests
{
    private readonly TestMember _member = new(settings: new RaftSettings());

    public GoneLeaderTests() => _member.Receive(new HeartbeatRequest(2, 1, 5, 0, 1));

    [Fact]
    public void A_silent_leader_is_waited_for()
    {
        _member.Wait(590);

        Assert.Equal((RaftRole.Follower, 2UL), (_member.Raft.Role, _member.Raft.Leader));
    }

    [Fact]
    public void A_leader_whose_process_has_ended_is_waited_for_until_others_may_help_to_elect_another()
    {
        _member.Raft.Gone(2);

        _member.Wait(290);
        Assert.Equal(RaftRole.Follower, _member.Raft.Role);
        _member.Wait(110);
        Assert.Equal(RaftRole.PreCandidate, _member.Raft.Role);
    }

    [Fact]
    public void That_another_follower_has_ended_changes_nothing()
    {
        _member.Raft.Gone(3);
        _member.Wait(590);

        Assert.Equal(RaftRole.Follower, _member.Raft.Role);
    }

    [Fact]
    public void A_leader_that_is_heard_of_again_is_followed()
    {
        _member.Raft.Gone(2);
        _member.Wait(200);
        _member.Receive(new HeartbeatRequest(2, 1, 5, 0, 2));
        _member.Wait(590);

        Assert.Equal(RaftRole.Follower, _member.Raft.Role);
    }

    [Theory]
    [InlineData(0, 0, 2)]
    [InlineData(1, 0, 2)]
    [InlineData(0, 1, 3)]
    public void Two_members_that_campaign_at_the_same_moment_elect_one_at_once(int entriesOf2, int entriesOf3, ulong elected)
    {
        var (second, third) = (Survivor(2, entriesOf2), Survivor(3, entriesOf3));

        second.Wait(400);
        third.Wait(400);
        Exchange(second, third);

        Assert.Equal((elected, elected), (second.Raft.Leader, third.Raft.Leader));
    }

    [Fact]
    public void The_member_with_the_longer_log_is_elected_as_soon_as_the_loyalty_of_the_other_ends()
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
    private static TestMember Survivor(ulong id, int entries)
    {
        var log = TestMember.Log(voters: 3, term: 5, [.. Enumerable.Repeat(5L, entries)]);
        var member = new TestMember(recovered: log, settings: new RaftSettings(), id: id);
        member.Receive(new HeartbeatRequest(1, id, 5, 0, 1));
        member.Raft.Gone(1);
        return member;
    }

    /// <summary>Delivers messages in batches, so that messages in opposite directions cross in flight. The clocks don't advance.</summary>
    private static void Exchange(params TestMember[] members)
    {
        while (members.SelectMany(member => member.TakeSent<RaftMessage>()).ToList() is { Count: > 0 } messages)
        {
            messages.ForEach(message => Array.Find(members, member => member.Raft.Id == message.To)?.Receive(message));
        }
    }
}
