namespace RedisLib.IntegrationTests.Caching.Hybrid;

[Trait("Duration", "Long")]
public sealed class HybridCacheFailoverTests(RaftInstances instances) : IClassFixture<RaftInstances>
{
    [Fact]
    public async Task A_removal_after_a_failover_invalidates_local_copies_and_factory_calls_from_before_it()
    {
        await instances.First.SetAsync("copy", "old");
        await instances.First.WarmAsync("copy", "old");
        var (call, result) = await instances.First.BeginAsync("computed");

        await instances.Topology.KillMasterAsync("key");
        await instances.Second.RemoveAsync(["computed", "copy"]);

        Assert.Equal("new", await instances.First.GetAsync("copy", "new"));
        result.SetResult("old");
        await call;
        Assert.Null(await instances.First.PeekAsync("computed"));
        await instances.First.WarmAsync("copy", "new");
    }
}
