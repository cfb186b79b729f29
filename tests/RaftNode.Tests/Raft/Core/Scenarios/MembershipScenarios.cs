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
    public void B1_membership_changes_by_two_leaders_never_create_disjoint_quorums(string first, string second)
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
            Assert.Equal(
                MembershipError.NotReady, two.Raft!.IsEstablishedLeader ? MembershipError.NotReady : two.Change(Change(second, 6)));
            group.RunUntil(() => two.Raft.IsEstablishedLeader);
            Assert.Equal(MembershipError.None, two.Change(Change(second, 6)));
            group.Run(2000);
            group.Network.Heal();
            group.Settle();
            group.Write();
        }

        static MembershipChange Change(string kind, ulong id) =>
            kind == "add" ? new AddMember(RaftGroup.Member(id)) : new RemoveMember(id - 4);
    }

    /// <summary>Scenario J3: an isolated leader accepts a membership change while the majority elects a new leader.</summary>
    [Fact]
    public void J3_a_membership_change_on_an_isolated_leader_is_discarded_when_it_rejoins()
    {
        var group = new RaftGroup(voters: 3);
        group.Write();
        group.Settle();
        var old = group.Leader!;
        group.Isolate(old.Id);
        var other = group.Nodes.First(node => node != old).Id;
        Assert.Equal(MembershipError.None, old.Change(new RemoveMember(other)));
        Assert.Equal(2, old.Raft!.Members.VoterCount);
        group.Run(3000);
        group.Write();
        group.Network.Heal();
        group.Settle();

        Assert.Equal(3, old.Raft.Members.VoterCount);
        Assert.All(group.Nodes, node => Assert.Equal(group.Leader!.Raft!.Members, node.Raft!.Members));
    }

    [Fact]
    public void J11_a_node_is_replaced_with_a_new_ID_and_all_nodes_are_restarted()
    {
        var group = new RaftGroup(voters: 3);
        for (var id = 4UL; id < 10; id++)
        {
            group.Write();
            var leader = group.Elect();
            var replaced = group.Nodes.First(node => node != leader && leader.Raft!.Members.Contains(node.Id));
            replaced.Crash();
            Assert.Equal(MembershipError.None, leader.Change(new RemoveMember(replaced.Id)));
            group.RunUntil(() => leader.Raft!.AreMembersCommitted);
            Assert.Equal(MembershipError.IdTaken, leader.Change(new AddMember(RaftGroup.Member(replaced.Id))));
            Assert.Equal(MembershipError.None, leader.Change(new AddMember(RaftGroup.Member(id))));
            group.Add(id);
            group.RunUntil(() => leader.Raft!.Members.IsVoter(id) && leader.Raft.AreMembersCommitted);
            foreach (var node in group.Nodes)
            {
                node.Crash();
                node.Start();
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
            Assert.Equal(MembershipError.None, group.Leader!.Change(new AddMember(RaftGroup.Member(id))));
            group.Add(id);
            group.RunUntil(() => group.Leader?.Raft is { AreMembersCommitted: true } leader && leader.Members.IsVoter(id));
        }

        for (var left = 4; left >= 1; left--)
        {
            // The leader removes itself each time.
            var leader = group.Elect();
            Assert.Equal(MembershipError.None, leader.Change(new RemoveMember(leader.Id)));
            group.RunUntil(() => group.Leader?.Raft is { IsEstablishedLeader: true } next && next.Id != leader.Id, 1500);
            Assert.Equal(left, group.Leader!.Raft!.Members.VoterCount);
        }

        group.Write();
    }
}
