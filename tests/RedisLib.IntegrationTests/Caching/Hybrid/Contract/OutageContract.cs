using TestServers;
using static Microsoft.Extensions.Caching.Hybrid.HybridCacheEntryFlags;

namespace RedisLib.IntegrationTests.Caching.Hybrid.Contract;

/// <summary>Contract tests for the behavior while the distributed cache is unavailable.</summary>
public abstract class OutageContract(Implementation implementation) : ContractSuite(implementation)
{
    [Fact]
    public async Task Local_only_entries_work_without_waiting_for_the_second_level()
    {
        Deployment.OptionalCallTimeout = null;
        await First.GetAsync("earlier", "value", DisableDistributedCache);
        await Deployment.StopSecondLevelAsync();

        // A call that waited for Redis would block for the full OperationTimeout and exceed this deadline.
        await UseAsync().WaitAsync(Eventually.DefaultDeadline);

        async Task UseAsync()
        {
            Assert.Equal("value", await First.PeekAsync("earlier", DisableDistributedCache));
            Assert.Equal("first", await First.GetAsync(Key, "first", DisableDistributedCache));
            Assert.Equal("first", await First.GetAsync(Key, "second", DisableDistributedCache));
            await First.SetAsync(Key, "set", new() { Flags = DisableDistributedCacheWrite });
            Assert.Equal("set", await First.GetAsync(Key, "third"));
        }
    }

    [Fact]
    public async Task The_factory_runs_during_an_outage_and_only_RedisLib_does_not_cache_shared_values_locally()
    {
        await StartWithoutSecondLevelAsync();

        await Task.WhenAll(CombinationsBelow(DisableCompression).Select(async flags =>
        {
            var key = $"{flags}";
            var computes = !flags.HasFlag(DisableUnderlyingData);
            var isKept = (flags & DisableLocalCache) == None && (!IsRedisLib || flags.HasFlag(DisableDistributedCacheWrite));

            Assert.Equal((key, computes ? "first" : null), (key, await First.GetAsync(key, "first", flags)));
            Assert.Equal((key, !computes ? null : isKept ? "first" : "second"), (key, await First.GetAsync(key, "second", flags)));
        }));
    }

    [Fact]
    public async Task Removals_throw_and_still_remove_local_entries()
    {
        await StartWithoutSecondLevelAsync();
        string[] keys = ["by key", "by tag", "by wildcard"];
        await Task.WhenAll(keys.Select(key => First.GetAsync(key, "value", DisableDistributedCache)));

        await Assert.ThrowsAnyAsync<Exception>(async () => await First.RemoveAsync(keys[0]));
        await Assert.ThrowsAnyAsync<Exception>(async () => await First.RemoveByTagAsync(keys[1]));
        var remaining = await Task.WhenAll(keys.Select(key => First.PeekAsync(key, DisableDistributedCache)));
        await Assert.ThrowsAnyAsync<Exception>(async () => await First.RemoveByTagAsync("*"));

        Assert.Equal([null, null, "value"], remaining.AsEnumerable());
        Assert.Null(await First.PeekAsync(keys[2], DisableDistributedCache));
    }

    [Fact]
    public async Task Only_RedisLib_throws_if_SetAsync_cannot_reach_the_distributed_cache()
    {
        await StartWithoutSecondLevelAsync();

        var failure = await Record.ExceptionAsync(async () => await First.SetAsync(Key, "value"));

        Assert.Equal(IsRedisLib ? typeof(RedisUnavailableException) : null, failure?.GetType());
    }

    private Task StartWithoutSecondLevelAsync()
    {
        Deployment.OperationTimeout = TimeSpan.FromMilliseconds(50);
        return Deployment.StopSecondLevelAsync();
    }
}

public sealed class MicrosoftOutageTests() : OutageContract(Implementation.Microsoft);

public sealed class RedisLibOutageTests() : OutageContract(Implementation.RedisLib)
{
    [Fact]
    public async Task Changes_by_other_instances_reach_a_local_only_entry_again_after_an_outage()
    {
        Deployment.OptionalCallTimeout = null;
        await Deployment.StopSecondLevelAsync();
        await First.GetAsync(Key, "value", DisableDistributedCache);

        await Deployment.RestartRedisAsync();

        await Eventually.Is(async () =>
        {
            await Second.RemoveAsync(Key);
            return await First.PeekAsync(Key, DisableDistributedCache) is null;
        });
    }
}
