using Microsoft.Extensions.Caching.Hybrid;
using RedisTopologies.Resilience.Caches;
using TestServers;

namespace Resilience.Tests.Caches;

public sealed class StateTests
{
    [Theory]
    [InlineData("item:1", true, true)]
    [InlineData("price:1", false, true)]
    [InlineData("item:author:clock", true, true)]
    [InlineData("item:1:lock", false, false)]
    [InlineData("auth:session:1", false, false)]
    [InlineData("RefreshTokens_1", false, false)]
    [InlineData("ticket:1", true, true)]
    [InlineData("draft:1", false, false)]
    [InlineData("__MSFT_HCT__session", false, true)]
    public void A_state_word_exempts_a_key_unless_it_is_in_a_named_prefix(string key, bool isDistributedEntry, bool isHybridEntry)
    {
        var rules = new KeyRules(new() { CacheKeyPrefixes = { "item:", "ticket:", "_" }, StateKeyWords = { "draft:" } });

        Assert.Equal((isDistributedEntry, isHybridEntry), (rules.IsDistributedEntry(key), rules.IsHybridEntry(key)));
    }

    [Fact]
    public async Task A_session_in_HybridCache_survives_a_stall()
    {
        await using var redis = await RedisProcess.StartAsync();
        using var writer = await CacheApp.StartAsync(redis.Endpoint);
        using var app = await CacheApp.StartAsync($"{redis.Endpoint},syncTimeout=60000", CacheApp.Impatient);
        await app.FillAsync(Api.Hybrid, "connected");
        await writer.Get<HybridCache>().SetAsync("auth:session:1", "ann");

        redis.Pause();
        var session = app.Get<HybridCache>().GetOrCreateAsync("auth:session:1", _ => ValueTask.FromResult("signed out")).AsTask();
        await Eventually.Is(() => app.Cache.GetAsync(CacheApp.Key).IsCompleted);
        redis.Resume();

        Assert.Equal("ann", await session);
    }
}
