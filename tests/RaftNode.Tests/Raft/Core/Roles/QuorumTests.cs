using RaftNode.Raft.Core.Roles;

namespace RaftNode.Tests.Raft.Core.Roles;

public sealed class QuorumTests
{
    [Theory]
    [InlineData(new long[] { }, 0)]
    [InlineData(new long[] { 5 }, 5)]
    [InlineData(new long[] { 5, 9 }, 5)]
    [InlineData(new long[] { 1, 9, 5 }, 5)]
    [InlineData(new long[] { 9, 9, 1, 2 }, 2)]
    [InlineData(new long[] { 1, 2, 3, 4, 5 }, 3)]
    public void The_quorum_value_is_the_highest_value_that_a_majority_has_reached(long[] values, long expected) =>
        Assert.Equal(expected, Quorum.GetMajorityValue(values));
}
