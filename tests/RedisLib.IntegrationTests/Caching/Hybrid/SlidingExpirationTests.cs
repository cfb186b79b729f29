using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Internal;
using RedisLib.Caching.Hybrid;
using TestServers;
using static Microsoft.Extensions.Caching.Hybrid.HybridCacheEntryFlags;

namespace RedisLib.IntegrationTests.Caching.Hybrid;

/// <summary>Tests sliding expiration behavior that doesn't depend on the topology.</summary>
public sealed class SlidingExpirationTests(MasterReplicaInstances instances) : IClassFixture<MasterReplicaInstances>
{
    private static readonly TimeSpan Sliding = TimeSpan.FromMinutes(40);
    private static readonly TimeSpan Lifetime = TimeSpan.FromDays(1);

    private readonly string _key = $"{Guid.NewGuid()}";

    private string StoredKey => $"shop:hybrid:{_key}";

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_local_only_entry_expires_if_it_is_not_read_within_its_sliding_expiration(bool isComputed)
    {
        var clock = new MemoryClock();
        var cache = instances.Start(builder => builder.Services.Configure<MemoryCacheOptions>(memory => memory.Clock = clock));
        var options = new HybridCacheEntryOptions { Expiration = Lifetime, Flags = DisableDistributedCache }.WithSlidingExpiration(Sliding);
        await (isComputed
            ? cache.GetOrCreateAsync(_key, _ => ValueTask.FromResult("value"), options).AsTask()
            : cache.SetAsync(_key, "value", options).AsTask());

        Assert.Equal("value", await PeekAfterAsync(minutes: 39));
        Assert.Equal("value", await PeekAfterAsync(minutes: 39));
        Assert.Null(await PeekAfterAsync(minutes: 41));

        Task<string?> PeekAfterAsync(int minutes)
        {
            clock.UtcNow += TimeSpan.FromMinutes(minutes);
            return cache.PeekAsync(_key);
        }
    }

    [Fact]
    public async Task The_sliding_expiration_from_the_default_options_applies()
    {
        var defaults = new HybridCacheEntryOptions { Expiration = Lifetime }.WithSlidingExpiration(Sliding);
        var cache = instances.Start(builder => builder.Services.AddHybridCache(options => options.DefaultEntryOptions = defaults));

        await cache.SetAsync(_key, "value");

        Assert.InRange(await instances.ExecuteAsync("TTL", StoredKey), 49 * 60, 50 * 60);
    }

    [Fact]
    public async Task A_read_that_bypasses_the_local_cache_also_renews_the_entry()
    {
        await instances.First.SetAsync(_key, "value", new HybridCacheEntryOptions { Expiration = Lifetime }.WithSlidingExpiration(Sliding));
        await instances.ExecuteAsync("EXPIRE", StoredKey, 10 * 60);

        Assert.Equal("value", await instances.Second.PeekAsync(_key, DisableLocalCache));

        await Eventually.Is(async () => await instances.ExecuteAsync("TTL", StoredKey) > 49 * 60);
    }

    [Fact]
    public async Task A_late_renewal_of_a_replaced_entry_does_not_extend_the_new_entry()
    {
        var connection = instances.Build(configure: null).GetRequiredKeyedService<IRedisConnection>("cache");
        var entries = new EntryStore(connection, "shop:", TimeProvider.System);
        var replaced = Entry.NewValue([1]).With([], Sliding);
        await entries.ReplaceAsync(_key, EntryStore.AnyId, Entry.NewValue([2]).With([], Sliding / 10), Lifetime, CancellationToken.None);

        entries.RenewIfDue(_key, replaced);
        await Eventually.Is(() => replaced.RenewAt != long.MaxValue);

        Assert.InRange(await instances.ExecuteAsync("TTL", StoredKey), 1, 5 * 60);
    }

    private sealed class MemoryClock : ISystemClock
    {
        public DateTimeOffset UtcNow { get; set; } = TimeProvider.System.GetUtcNow();
    }
}
