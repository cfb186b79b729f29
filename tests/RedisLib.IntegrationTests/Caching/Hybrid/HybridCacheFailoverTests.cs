namespace RedisLib.IntegrationTests.Caching.Hybrid;

[Trait("Duration", "Long")]
public sealed class HybridCacheFailoverTests(RaftInstances instances) : IClassFixture<RaftInstances>
{
    [Fact]
    public async Task A_removal_by_the_next_leader_ends_copies_and_computations_from_the_time_of_the_dead_one()
    {
        await instances.First.SetAsync("copy", "old");
        await instances.First.WarmAsync("copy", "old");
        var (call, result) = await instances.First.BeginAsync("computed");

        await instances.Topology.LoseMasterAsync("key");
        await instances.Second.RemoveAsync(["computed", "copy"]);

        Assert.Equal("new", await instances.First.GetAsync("copy", "new"));
        result.SetResult("old");
        await call;
        Assert.Null(await instances.First.PeekAsync("computed"));
        await instances.First.WarmAsync("copy", "new");
    }
}
