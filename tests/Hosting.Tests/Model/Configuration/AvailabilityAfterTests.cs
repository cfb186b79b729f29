namespace Hosting.Tests.Model.Configuration;

public sealed class AvailabilityAfterTests
{
    [Fact]
    public void The_wait_is_set_in_code_or_in_the_configuration_and_a_Raft_group_ignores_the_default()
    {
        var builder = TestApplication.NewBuilder("--Topologies:Defaults:AvailabilityAfterMilliseconds=2500");
        var wait = TimeSpan.FromMinutes(1);

        Assert.Null(builder.AddRedisSentinel("unset").Resource.Settings.AvailabilityAfter);
        Assert.Equal(wait, builder.AddRedisSentinel("code").WithAvailabilityAfter(wait).Resource.Settings.AvailabilityAfter);
        Assert.Equal(TimeSpan.FromSeconds(2.5), Read(builder.AddRedisCluster("cluster")));
        Assert.Null(Read(builder.AddRedisRaft("raft")));

        TimeSpan? Read(IResourceBuilder<RedisTopologyResource> topology) => topology
            .WithConfiguration(builder.Configuration.GetSection($"Topologies:{topology.Resource.Name}"))
            .Resource.Settings.AvailabilityAfter;
    }

    [Fact]
    public void A_Raft_group_rejects_the_setting()
    {
        var builder = TestApplication.NewBuilder("--Topologies:raft:AvailabilityAfterMilliseconds=1000");
        var raft = builder.AddRedisRaft("raft");

        var inCode = Assert.Throws<DistributedApplicationException>(() => raft.WithAvailabilityAfter(TimeSpan.FromSeconds(1)));
        var configured = Assert.Throws<DistributedApplicationException>(
            () => raft.WithConfiguration(builder.Configuration.GetSection("Topologies:raft")));

        Assert.StartsWith("raft: WithAvailabilityAfter can't be used: a Raft group needs a majority", inCode.Message);
        Assert.StartsWith("Topologies:raft:AvailabilityAfterMilliseconds: a Raft group needs a majority", configured.Message);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(-1)]
    [InlineData(int.MaxValue + 1L)]
    public void A_wait_that_is_out_of_range_is_rejected(long milliseconds) => Assert.Throws<ArgumentOutOfRangeException>(
        () => TestApplication.NewBuilder().AddRedisSentinel("cache").WithAvailabilityAfter(TimeSpan.FromMilliseconds(milliseconds)));
}
