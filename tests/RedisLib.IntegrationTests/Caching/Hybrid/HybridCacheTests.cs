using System.ComponentModel;
using Microsoft.Extensions.Caching.Hybrid;
using TestServers;
using static Microsoft.Extensions.Caching.Hybrid.HybridCacheEntryFlags;

namespace RedisLib.IntegrationTests.Caching.Hybrid;

/// <summary>Tests the guarantees of the hybrid cache. Each topology has a derived test class.</summary>
public abstract class HybridCacheTests(Instances instances)
{
    public static TheoryData<string, HybridCacheEntryFlags> Changes => new()
    {
        { "set", None }, { "remove", None }, { "tag", None }, { "wildcard", None }, { "refresh", None },
        { "set", DisableDistributedCache }, { "remove", DisableDistributedCache }, { "tag", DisableDistributedCache },
        { "refresh", DisableDistributedCache },
    };

    protected string Key { get; } = $"größe &={Guid.NewGuid()}";

    protected string StoredKey => $"shop:hybrid:{Key}";

    protected Instances Instances => instances;

    protected HybridCache First => instances.First;

    protected HybridCache Second => instances.Second;

    [Theory]
    [MemberData(nameof(Changes))]
    public async Task A_change_invalidates_the_local_copy_in_another_instance(string change, HybridCacheEntryFlags flags)
    {
        await First.GetAsync(Key, "old", flags);
        await First.WarmAsync(Key, "old");

        await instances.ExpectAsync(First, Key, await ChangeAsync(change));
    }

    [Theory]
    [MemberData(nameof(Changes))]
    public async Task A_factory_call_started_before_a_change_is_not_shared_with_later_callers(string change, HybridCacheEntryFlags flags)
    {
        var (early, result) = await First.BeginAsync(Key, flags);
        await ChangeAsync(change);
        await CatchUpAsync();

        var late = First.GetAsync(Key, "new", flags);
        result.SetResult("old");

        Assert.Equal("old", await early);
        Assert.Equal("new", await late);
    }

    [Theory]
    [InlineData("set")]
    [InlineData("remove")]
    [InlineData("tag")]
    [InlineData("refresh")]
    public async Task A_refresh_that_began_before_a_change_stores_nothing(string change)
    {
        await First.SetAsync(Key, "initial", tags: [Key]);
        var (refresh, result) = await First.BeginAsync(Key, DisableLocalCacheRead | DisableDistributedCacheRead);
        Assert.Equal("initial", await Second.GetAsync(Key, "computed", DisableLocalCache));
        var expected = await ChangeAsync(change);

        result.SetResult("old");
        await refresh;

        Assert.Equal(expected, await Second.PeekAsync(Key, DisableLocalCache));
    }

    [Fact]
    public async Task An_original_object_is_served_until_another_instance_replaces_it()
    {
        var original = new Price(1);
        await First.SetAsync(Key, original);
        Assert.Same(original, await First.GetAsync(Key, new Price(3)));

        await Second.SetAsync(Key, new Price(2));

        await Eventually.Is(async () => await First.GetAsync(Key, new Price(3), DisableDistributedCacheRead) == new Price(2));
    }

    [Fact]
    public async Task Removing_a_tag_does_not_affect_entries_without_that_tag()
    {
        await First.SetAsync(Key, "stays", tags: ["a"]);
        await First.SetAsync($"{Key}2", "goes", tags: ["a", "b"]);

        await Second.RemoveByTagAsync("b");

        Assert.Null(await Second.PeekAsync($"{Key}2", DisableLocalCache));
        Assert.Equal("stays", await Second.PeekAsync(Key, DisableLocalCache));
    }

    [Fact]
    public async Task A_missing_entry_is_computed_once_for_all_callers_of_all_instances()
    {
        var computations = 0;

        var values = await Task.WhenAll(Enumerable.Range(0, 40).Select(async caller => await (caller % 2 == 0 ? First : Second)
            .GetOrCreateAsync(Key, _ => new ValueTask<int>(Interlocked.Increment(ref computations)))));

        Assert.All(values, value => Assert.Equal(1, value));
    }

    [Fact]
    public async Task Another_instance_takes_over_when_a_lease_expires_and_the_old_owner_stores_nothing()
    {
        var (paused, result) = await First.BeginAsync(Key);
        var takeover = Second.BeginAsync(Key);
        Assert.InRange(await instances.ExecuteAsync("PTTL", StoredKey), 1, 10_000);
        Assert.False(takeover.IsCompleted);

        await instances.ExecuteAsync("PEXPIRE", StoredKey, 0);
        var (next, nextResult) = await takeover;
        result.SetResult("old");
        await paused;
        Assert.Null(await First.PeekAsync(Key, DisableLocalCache));
        nextResult.SetResult("new");
        await next;

        await instances.ExpectAsync(First, Key, "new");
    }

    [Fact]
    public async Task A_failed_factory_call_releases_its_key_immediately()
    {
        var (call, result) = await First.BeginAsync(Key);

        result.SetException(new FormatException());

        await Assert.ThrowsAsync<FormatException>(() => call);
        Assert.Equal(0, await instances.ExecuteAsync("EXISTS", StoredKey));
    }

    [Fact]
    public async Task An_entry_expires_on_time()
    {
        await First.SetAsync(Key, "value", new() { Expiration = TimeSpan.FromMilliseconds(100) });

        await Eventually.Is(async () => await Second.PeekAsync(Key) is null);
    }

    [Fact]
    public async Task Reads_by_another_instance_renew_a_sliding_entry_up_to_its_absolute_expiration()
    {
        const long Minute = 60_000;
        var options = new HybridCacheEntryOptions { Expiration = TimeSpan.FromMinutes(130) };
        await First.SetAsync(Key, "value", options.WithSlidingExpiration(TimeSpan.FromMinutes(40)));
        await Second.WarmAsync(Key, "value");
        Assert.InRange(await instances.ExecuteAsync("PTTL", StoredKey), 49 * Minute, 50 * Minute);

        await AgeAndReadAsync(left: 10 * Minute, renewed: 50 * Minute);
        await AgeAndReadAsync(left: 5 * Minute, renewed: 45 * Minute);
        await AgeAndReadAsync(left: 3 * Minute, renewed: 3 * Minute);

        async Task AgeAndReadAsync(long left, long renewed)
        {
            await instances.ExecuteAsync("PEXPIRE", StoredKey, left);
            await Eventually.Is(async () =>
                await Second.PeekAsync(Key) == "value" && await instances.ExecuteAsync("PTTL", StoredKey) > renewed - Minute);
            await Second.WarmAsync(Key, "value");
            Assert.InRange(await instances.ExecuteAsync("PTTL", StoredKey), renewed - Minute, renewed);
        }
    }

    [Fact]
    public async Task A_computed_entry_gets_a_TTL_of_its_sliding_expiration_plus_25_percent()
    {
        var options = new HybridCacheEntryOptions { Expiration = TimeSpan.FromDays(1) }.WithSlidingExpiration(TimeSpan.FromMinutes(40));

        await First.GetOrCreateAsync(Key, _ => ValueTask.FromResult("value"), options);

        Assert.InRange(await instances.ExecuteAsync("TTL", StoredKey), 49 * 60, 50 * 60);
    }

    /// <summary>
    /// Waits until the first instance has received earlier invalidations. This matters for the wildcard tag, the only tag that the instance
    /// may have cached locally.
    /// </summary>
    private async Task CatchUpAsync()
    {
        await Second.SetAsync($"{Key}-mark", "mark");
        await instances.ExpectAsync(First, $"{Key}-mark", "mark");
    }

    /// <summary>Applies the specified change through the second instance and returns the entry's expected value afterward.</summary>
    private async Task<string?> ChangeAsync(string change)
    {
        await (change switch
        {
            "set" => Second.SetAsync(Key, "new").AsTask(),
            "refresh" => Second.GetAsync(Key, "new", DisableLocalCacheRead | DisableDistributedCacheRead),
            "remove" => Second.RemoveAsync(Key).AsTask(),
            _ => Second.RemoveByTagAsync(change == "tag" ? Key : "*").AsTask(),
        });
        return change is "set" or "refresh" ? "new" : null;
    }

    [ImmutableObject(immutable: true)]
    protected sealed record Price(decimal Amount);
}

public sealed class SentinelHybridCacheTests(SentinelInstances instances) : HybridCacheTests(instances), IClassFixture<SentinelInstances>;

public sealed class ClusterHybridCacheTests(ClusterInstances instances) : HybridCacheTests(instances), IClassFixture<ClusterInstances>;

public sealed class RaftHybridCacheTests(RaftInstances instances) : HybridCacheTests(instances), IClassFixture<RaftInstances>;
