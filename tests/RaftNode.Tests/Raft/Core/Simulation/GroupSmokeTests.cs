namespace RaftNode.Tests.Raft.Core.Simulation;

public sealed class GroupSmokeTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(5)]
    public void A_group_elects_a_leader_and_commits(int voters)
    {
        var group = new RaftGroup(voters);
        for (var i = 0; i < 100; i++)
        {
            group.Write();
        }

        group.Settle();
        Assert.Equal(1, group.Leaders.Elections);
        Assert.Equal(102, group.Logs.Committed);
    }
}
