using RaftNode.Raft.Core.Membership;
using RaftNode.Tests.Raft.Core.Simulation;

namespace RaftNode.Tests.Raft.Core.Scenarios;

public sealed class MembershipScenarios
{
    /// <summary>Scenario B1: two leaders each change the membership, and the first is unaware of the second.</summary>
    [Theory]
    [InlineData("add", "remove")]
    [InlineData("add", "add")]
    [InlineData("remove", "remove")]
    [InlineData("remove", "add")]
    public void B1_changes_of_two_leaders_never_make_two_majorities(string first, string second)
    {
        for (var seed = 0; seed < 20; seed++)
        {
            var group = new RaftGroup(voters: 4, seed);
            group.Write();
            group.Settle();
            var one = group.Leader!;
            group.Isolate(one.Id);
            one.Change(Change(first, 5));
            group.RunUntil(() => group.Leader is { } next && next != one);
            var two = group.Leader!;
            Assert.Equal(ChangeRefusal.NotReady, two.Raft!.IsEstablishedLeader ? ChangeRefusal.NotReady : two.Change(Change(second, 6)));
            group.RunUntil(() => two.Raft.IsEstablishedLeader);
            Assert.Equal(ChangeRefusal.None, two.Change(Change(second, 6)));
            group.Run(2000);
            group.Network.Heal();
            group.Settle();
            group.Write();
        }

        static MembersChange Change(string kind, ulong id) => kind == "add" ? new AddMember(RaftGroup.Member(id)) : new RemoveMember(id - 4);
    }

    /// <summary>Scenario J3: an isolated leader accepts a membership change while the majority elects a new leader.</summary>
    [Fact]
    public void J3_what_an_isolated_leader_was_told_to_change_is_gone_after_it_comes_back()
    {
        var group = new RaftGroup(voters: 3);
        group.Write();
        group.Settle();
        var old = group.Leader!;
        group.Isolate(old.Id);
        var other = group.Members.First(member => member != old).Id;
        Assert.Equal(ChangeRefusal.None, old.Change(new RemoveMember(other)));
        Assert.Equal(2, old.Raft!.Members.VoterCount);
        group.Run(3000);
        group.Write();
        group.Network.Heal();
        group.Settle();

        Assert.Equal(3, old.Raft.Members.VoterCount);
        Assert.All(group.Members, member => Assert.Equal(group.Leader!.Raft!.Members, member.Raft!.Members));
    }

    [Fact]
    public void J11_a_member_is_replaced_by_another_id_and_all_are_restarted()
    {
        var group = new RaftGroup(voters: 3);
        for (var id = 4UL; id < 10; id++)
        {
            group.Write();
            var leader = group.Elect();
            var replaced = group.Members.First(member => member != leader && leader.Raft!.Members.Contains(member.Id));
            replaced.Crash();
            Assert.Equal(ChangeRefusal.None, leader.Change(new RemoveMember(replaced.Id)));
            group.RunUntil(() => leader.Raft!.AreMembersCommitted);
            Assert.Equal(ChangeRefusal.IdTaken, leader.Change(new AddMember(RaftGroup.Member(replaced.Id))));
            Assert.Equal(ChangeRefusal.None, leader.Change(new AddMember(RaftGroup.Member(id))));
            group.Add(id);
            group.RunUntil(() => leader.Raft!.Members.IsVoter(id) && leader.Raft.AreMembersCommitted);
            foreach (var member in group.Members)
            {
                member.Crash();
                member.Start();
            }

            group.Settle();
        }

        Assert.Equal(3, group.Leader!.Raft!.Members.VoterCount);
        Assert.Equal(6, group.Leader.Raft.Members.Retired.Length);
    }

    [Fact]
    public void A_group_grows_from_one_and_shrinks_to_one_again()
    {
        var group = new RaftGroup(voters: 1);
        for (var id = 2UL; id <= 5; id++)
        {
            group.Write();
            Assert.Equal(ChangeRefusal.None, group.Leader!.Change(new AddMember(RaftGroup.Member(id))));
            group.Add(id);
            group.RunUntil(() => group.Leader?.Raft is { AreMembersCommitted: true } leader && leader.Members.IsVoter(id));
        }

        for (var left = 4; left >= 1; left--)
        {
            // The leader removes itself each time.
            var leader = group.Elect();
            Assert.Equal(ChangeRefusal.None, leader.Change(new RemoveMember(leader.Id)));
            group.RunUntil(() => group.Leader?.Raft is { IsEstablishedLeader: true } next && next.Id != leader.Id, 1500);
            Assert.Equal(left, group.Leader!.Raft!.Members.VoterCount);
        }

        group.Write();
    }
}
