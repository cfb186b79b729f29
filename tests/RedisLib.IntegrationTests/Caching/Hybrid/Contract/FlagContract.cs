using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;
using static Microsoft.Extensions.Caching.Hybrid.HybridCacheEntryFlags;

namespace RedisLib.IntegrationTests.Caching.Hybrid.Contract;

/// <summary>Contract tests for entry flags, options, keys and tags.</summary>
public abstract class FlagContract(Implementation implementation) : ContractSuite(implementation)
{
    private const HybridCacheEntryFlags Refresh = DisableLocalCacheRead | DisableDistributedCacheRead;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_value_is_found_in_each_level_that_the_writer_and_the_reader_both_allow(bool usesSet)
    {
        await Task.WhenAll(CombinationsBelow(DisableUnderlyingData).Select((write, index) => CheckAsync(First, Second, write, index)));

        async Task CheckAsync(HybridCache writer, HybridCache other, HybridCacheEntryFlags write, int index)
        {
            // Cycle through the two highest flags, which must not affect which cache level a value is found in.
            foreach (var levels in CombinationsBelow(DisableUnderlyingData))
            {
                var read = levels | (HybridCacheEntryFlags)((index + (int)levels) % 4 * (int)DisableUnderlyingData);
                var key = $"{write}/{read}";
                await (usesSet
                    ? writer.SetAsync(key, "written", new() { Flags = write }).AsTask()
                    : writer.GetAsync(key, "written", write));

                var isLocal = !write.HasFlag(DisableLocalCacheWrite) && !read.HasFlag(DisableLocalCacheRead);
                var isShared = !write.HasFlag(DisableDistributedCacheWrite) && !read.HasFlag(DisableDistributedCacheRead);
                var miss = read.HasFlag(DisableUnderlyingData) ? null : "computed";
                Assert.Equal((key, isShared ? "written" : null), (key, await other.PeekAsync(key, read)));
                Assert.Equal((key, isLocal || isShared ? "written" : miss), (key, await writer.GetAsync(key, "computed", read)));
            }
        }
    }

    [Fact]
    public async Task A_read_fills_the_local_cache_unless_its_flags_forbid_it()
    {
        foreach (var flags in CombinationsBelow(DisableUnderlyingData))
        {
            var key = $"{flags}";
            await First.SetAsync(key, "value");

            await Second.PeekAsync(key, flags);

            var isLocal = (flags & (DisableLocalCacheWrite | DisableDistributedCacheRead)) == None;
            Assert.Equal((key, isLocal ? "value" : null), (key, await Second.PeekAsync(key, DisableDistributedCache)));
        }
    }

    [Fact]
    public async Task A_local_value_hides_the_shared_one_until_a_call_bypasses_it()
    {
        await First.SetAsync(Key, "shared");
        await First.SetAsync(Key, "local", new() { Flags = DisableDistributedCacheWrite });

        Assert.Equal("local", await First.PeekAsync(Key));
        Assert.Equal("shared", await Second.PeekAsync(Key));
        Assert.Equal("shared", await First.PeekAsync(Key, DisableLocalCache));
        Assert.Equal("local", await First.PeekAsync(Key));
        Assert.Equal("shared", await First.PeekAsync(Key, DisableLocalCacheRead));
        Assert.Equal("shared", await First.PeekAsync(Key));
    }

    [Fact]
    public async Task The_old_value_is_served_during_a_refresh_and_after_a_failed_one()
    {
        await First.GetAsync(Key, "old", Refresh);
        var (refresh, result) = await First.BeginAsync(Key, Refresh);
        Assert.Equal("old", await Second.PeekAsync(Key, DisableLocalCache));

        result.SetException(new FormatException());
        await Assert.ThrowsAsync<FormatException>(() => refresh);
        Assert.Equal("old", await Second.PeekAsync(Key, DisableLocalCache));

        Assert.Equal("new", await First.GetAsync(Key, "new", Refresh));
        Assert.Equal("new", await Second.PeekAsync(Key, DisableLocalCache));
    }

    [Fact]
    public async Task The_flags_of_a_call_replace_the_default_flags()
    {
        var cache = Deployment.Start(hybrid => hybrid.Services.Configure<HybridCacheOptions>(options => options.DefaultEntryOptions = new()
        {
            Flags = DisableDistributedCache,
        }));

        await cache.GetAsync("default", "value");
        await cache.GetAsync("none", "value", None);

        Assert.Null(await Second.PeekAsync("default"));
        Assert.Equal("value", await Second.PeekAsync("none"));
    }

    [Theory]
    [InlineData(null, null, 5)]
    [InlineData(60, null, 60)]
    [InlineData(null, 60, 60)]
    [InlineData(60, 10, 10)]
    [InlineData(10, 60, 10)]
    public async Task A_local_entry_expires_at_its_local_expiration(int? minutes, int? localMinutes, int expected)
    {
        await First.SetAsync(Key, "value", new()
        {
            Expiration = minutes is { } overall ? TimeSpan.FromMinutes(overall) : null,
            LocalCacheExpiration = localMinutes is { } local ? TimeSpan.FromMinutes(local) : null,
            Flags = DisableDistributedCache,
        });

        Deployment.AgeLocalEntries(TimeSpan.FromMinutes(expected - 1));
        Assert.Equal("value", await First.PeekAsync(Key));
        Deployment.AgeLocalEntries(TimeSpan.FromMinutes(2));
        Assert.Null(await First.PeekAsync(Key));
    }

    [Theory]
    [InlineData(None)]
    [InlineData(DisableLocalCache)]
    [InlineData(DisableDistributedCache)]
    public async Task Each_kind_of_removal_removes_an_entry(HybridCacheEntryFlags flags)
    {
        string[] keys = ["by key", "by keys", "by tag", "by tags", "by wildcard"];
        await Task.WhenAll(keys.Select(key => First.GetAsync(key, "value", flags)));

        await First.RemoveAsync(keys[0]);
        await First.RemoveAsync([keys[1]]);
        await First.RemoveByTagAsync(keys[2]);
        await First.RemoveByTagAsync([keys[3]]);
        await First.RemoveByTagAsync((string)null!);
        var remaining = await Task.WhenAll(keys.Select(key => First.PeekAsync(key, flags)));
        await First.RemoveByTagAsync("*");

        Assert.Equal([null, null, null, null, "value"], remaining.AsEnumerable());
        Assert.Null(await First.PeekAsync(keys[4], flags));
    }

    [Theory]
    [InlineData(None)]
    [InlineData(DisableDistributedCacheRead)]
    [InlineData(DisableDistributedCache)]
    public async Task Concurrent_callers_share_one_factory_call(HybridCacheEntryFlags flags)
    {
        var (first, result) = await First.BeginAsync(Key, flags);
        var others = Enumerable.Range(0, 10).Select(_ => First.GetAsync(Key, "second", flags)).ToArray();

        result.SetResult("first");

        Assert.All(await Task.WhenAll([first, .. others]), value => Assert.Equal("first", value));
    }

    [Fact]
    public async Task An_invalid_key_is_not_cached()
    {
        foreach (var key in new[] { null!, "", " ", new string('k', 1025) })
        {
            var first = await First.GetOrCreateAsync(key, _ => ValueTask.FromResult(1));
            Assert.Equal((1, 2), (first, await First.GetOrCreateAsync(key, _ => ValueTask.FromResult(2))));
        }
    }

    [Fact]
    public async Task Keys_with_unpaired_surrogates_stay_distinct_and_local()
    {
        string[] keys = ["a\uD800", "a\uD801", "a\uFFFD", "a\uD83D\uDE00"];
        foreach (var (index, key) in keys.Index())
        {
            Assert.Equal(index + 1, await GetAsync(First, key, index + 1));
            Assert.Equal(index + 1, await GetAsync(First, key, 0));
            Assert.Equal(index < 2 ? 0 : index + 1, await GetAsync(Second, key, 0));
        }

        static ValueTask<int> GetAsync(HybridCache cache, string key, int value) =>
            cache.GetOrCreateAsync(key, _ => new ValueTask<int>(value));
    }

    [Fact]
    public async Task Only_RedisLib_discards_a_factory_value_if_a_newer_value_was_set()
    {
        var (slow, result) = await First.BeginAsync(Key);
        await First.SetAsync(Key, "new");

        result.SetResult("old");
        await slow;

        Assert.Equal(IsRedisLib ? "new" : "old", await First.PeekAsync(Key));
    }

    [Fact]
    public async Task Only_RedisLib_sets_a_value_despite_DisableUnderlyingData()
    {
        await First.SetAsync(Key, "value", new() { Flags = DisableUnderlyingData });

        Assert.Equal(IsRedisLib ? "value" : null, await First.PeekAsync(Key));
    }

    [Fact]
    public async Task Only_RedisLib_accepts_control_characters_in_keys_and_blank_tags()
    {
        await First.GetAsync("a\n", "value");
        var failure = await Record.ExceptionAsync(async () => await First.SetAsync(Key, "value", tags: [" "]));

        Assert.Equal(IsRedisLib ? "value" : null, await First.PeekAsync("a\n"));
        Assert.Equal(IsRedisLib, failure is null);
    }
}

public sealed class MicrosoftFlagTests() : FlagContract(Implementation.Microsoft);

public sealed class RedisLibFlagTests() : FlagContract(Implementation.RedisLib);
