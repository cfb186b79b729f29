using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.DependencyInjection;
using RedisLib.IntegrationTests.Caching.Hybrid.Contract;
using TestServers;
using static Microsoft.Extensions.Caching.Hybrid.HybridCacheEntryFlags;

namespace RedisLib.IntegrationTests.Caching.Hybrid;

/// <summary>
/// Contract tests for the features added in HybridCache 11: factories that take a <see cref="HybridCacheEntryContext"/>, and
/// <c>LocalSize</c>.
/// </summary>
public abstract class ContextContract(Implementation implementation) : ContractSuite(implementation)
{
    private static readonly HybridCacheEntryFlags[] WriteFlags =
        [None, DisableLocalCacheWrite, DisableDistributedCacheWrite, DisableLocalCacheWrite | DisableDistributedCacheWrite];

    [Fact]
    public async Task A_hit_is_served_from_memory()
    {
        await GetAsync(First, Key, "value", _ => { });

        await Eventually.Is(async () => await GetAsync(First, Key, "other", _ => { }) is "value" and var first
            && ReferenceEquals(first, await GetAsync(First, Key, "other", _ => { })));
    }

    [Fact]
    public async Task The_context_starts_with_the_options_of_the_call()
    {
        var (hour, minute) = (TimeSpan.FromHours(1), TimeSpan.FromMinutes(1));
        var options = new HybridCacheEntryOptions { Expiration = hour, LocalCacheExpiration = minute, Flags = None, LocalSize = 7 };
        HybridCacheEntryContext seen = null!;

        await GetAsync(First, Key, "value", context => seen = context, options.WithSlidingExpiration(hour));

        Assert.Equal((hour, minute, None, 7L), (seen.Expiration, seen.LocalCacheExpiration, seen.Flags, seen.LocalSize));
    }

    [Fact]
    public async Task Only_RedisLib_fills_the_context_from_the_default_options()
    {
        var hour = TimeSpan.FromHours(1);
        var cache = Deployment.Start(hybrid => hybrid.Services.Configure<HybridCacheOptions>(
            options => options.DefaultEntryOptions = new() { Expiration = hour, Flags = DisableCompression }));
        HybridCacheEntryContext seen = null!;

        await GetAsync(cache, Key, "value", context => seen = context);

        Assert.Equal(IsRedisLib ? hour : null, seen.Expiration);
        Assert.Equal(IsRedisLib ? DisableCompression : null, seen.Flags);
        Assert.Equal(60, await Deployment.GetTtlMinutesAsync(Key));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(600)]
    public async Task The_factory_chooses_the_expiration(int minutes)
    {
        await GetAsync(First, Key, "value", context => context.Expiration = TimeSpan.FromMinutes(minutes));

        Assert.Equal(minutes, await Deployment.GetTtlMinutesAsync(Key));
    }

    [Fact]
    public async Task The_factory_chooses_the_local_expiration()
    {
        await GetAsync(First, Key, "value", context => context.LocalCacheExpiration = TimeSpan.FromMinutes(1));
        Assert.Equal("value", await First.PeekAsync(Key, DisableDistributedCache));

        Deployment.AgeLocalEntries(TimeSpan.FromMinutes(2));

        Assert.Null(await First.PeekAsync(Key, DisableDistributedCache));
    }

    [Fact]
    public async Task The_write_flags_of_the_factory_replace_those_of_the_call()
    {
        var pairs = CombinationsBelow(DisableUnderlyingData).SelectMany(_ => WriteFlags, (one, other) => (one, other));
        foreach (var (initial, chosen) in pairs)
        {
            var key = $"{initial}/{chosen}";

            Assert.Equal("value", await GetAsync(First, key, "value", context => context.Flags = chosen, new() { Flags = initial }));

            var local = chosen.HasFlag(DisableLocalCacheWrite) ? null : "value";
            var shared = chosen.HasFlag(DisableDistributedCacheWrite) ? null : "value";
            Assert.Equal((key, local, shared), (key, await First.PeekAsync(key, DisableDistributedCache), await Second.PeekAsync(key)));
        }
    }

    [Fact]
    public async Task LocalSize_is_the_size_of_a_local_entry()
    {
        var cache = Deployment.Start(hybrid => hybrid.Services.Configure<MemoryCacheOptions>(memory => memory.SizeLimit = 100));
        var large = new string('x', 101);

        await cache.SetAsync("by options", large, new() { Flags = DisableDistributedCache, LocalSize = 1 });
        Assert.Equal(large, await cache.PeekAsync("by options"));
        await GetAsync(cache, "by context", "x", context => context.LocalSize = 101, new() { Flags = DisableDistributedCache });
        Assert.Null(await cache.PeekAsync("by context"));
    }

    [Fact]
    public async Task A_negative_LocalSize_is_rejected()
    {
        await Assert.ThrowsAnyAsync<ArgumentException>(async () => await First.SetAsync(Key, 1, new() { LocalSize = -1 }));
        await Assert.ThrowsAnyAsync<ArgumentException>(() => GetAsync(First, Key, "value", context => context.LocalSize = -1));
        Assert.Equal("next", await First.GetAsync(Key, "next"));
    }

    [Fact]
    public async Task The_factory_gets_a_context_even_for_an_invalid_key() =>
        Assert.Equal("value", await GetAsync(First, " ", "value", Assert.NotNull));

    [Fact]
    public async Task The_factory_runs_while_the_second_level_is_down()
    {
        Deployment.OperationTimeout = TimeSpan.FromMilliseconds(50);
        await Deployment.StopSecondLevelAsync();

        Assert.Equal("value", await GetAsync(First, "shared", "value", _ => { }));
        Assert.Equal("value", await GetAsync(First, Key, "value", context => context.Flags = DisableDistributedCacheWrite));
        Assert.Equal("value", await First.PeekAsync(Key));
    }

    protected static Task<string> GetAsync(
        HybridCache cache, string key, string value, Action<HybridCacheEntryContext> configure, HybridCacheEntryOptions? options = null) =>
        cache.GetOrCreateAsync(
            key,
            (HybridCacheEntryContext context, CancellationToken _) =>
            {
                configure(context);
                return ValueTask.FromResult(value);
            },
            options,
            ["tag"]).AsTask();
}

public sealed class MicrosoftContextTests() : ContextContract(Implementation.Microsoft);

public sealed class RedisLibContextTests() : ContextContract(Implementation.RedisLib)
{
    [Theory]
    [InlineData(None, None)]
    [InlineData(None, DisableDistributedCacheWrite)]
    [InlineData(DisableDistributedCache, None)]
    [InlineData(DisableDistributedCacheRead, None)]
    public async Task A_slow_factory_does_not_overwrite_a_newer_value(HybridCacheEntryFlags initial, HybridCacheEntryFlags chosen)
    {
        await First.GetOrCreateAsync(
            Key,
            async (HybridCacheEntryContext context, CancellationToken token) =>
            {
                await Second.SetAsync(Key, "new", cancellationToken: token);
                context.Flags = chosen;
                return "old";
            },
            new() { Flags = initial });

        Assert.Equal("new", await First.PeekAsync(Key));
    }

    [Fact]
    public async Task Tags_outlive_an_expiration_that_the_factory_extended()
    {
        var day = TimeSpan.FromDays(1);

        await GetAsync(First, Key, "value", context => context.Expiration = day);
        await GetAsync(First, "local", "value", context => context.Expiration = day, new() { Flags = DisableDistributedCache });

        Assert.True(await Deployment.GetTtlAsync("hybrid-tag:tag") > day);
        await Eventually.Is(async () => await Deployment.GetTtlAsync("hybrid-private:local") > day);
    }
}
