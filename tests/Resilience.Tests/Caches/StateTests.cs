using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;
using RedisTopologies.Resilience.Caches;
using StackExchange.Redis;
using TestServers;

namespace Resilience.Tests.Caches;

public sealed class StateTests
{
    [Theory]
    [InlineData("item:1", true, true)]
    [InlineData("item:1:lock", true, true)]
    [InlineData("ticket:1", true, true)]
    [InlineData("price:1", false, true)]
    [InlineData("author:1:block:clock", false, true)]
    [InlineData("authorization:1", false, false)]
    [InlineData("refreshtoken:42", false, false)]
    [InlineData("sessionid:42", false, false)]
    [InlineData("OAuthState:1", false, false)]
    [InlineData("JobLock", false, false)]
    [InlineData("login:lockout:1", false, false)]
    [InlineData("draft:1", false, false)]
    [InlineData("cafe0000-0000-0000-0000-000000000000", false, false)]
    [InlineData("00000000-0000-0000-0000-000000000000", false, false)]
    [InlineData("__MSFT_HCT__products", false, false)]
    public void A_state_word_vetoes_a_whole_cache_but_not_a_prefix(string key, bool byPrefix, bool byWholeCache)
    {
        Assert.Equal((byPrefix, byWholeCache), (IsDisposable(isWholeCache: false), IsDisposable(isWholeCache: true)));

        bool IsDisposable(bool isWholeCache) => new KeyRules(
            new() { CacheKeyPrefixes = { "item:", "ticket:", "_", "cafe" }, StateKeyWords = { "draft:" } },
            isWholeCache, hasSessions: true, onVeto: _ => { }).IsDisposable(key);
    }

    [Fact]
    public async Task A_tagged_session_in_a_disposable_HybridCache_survives_a_stall()
    {
        await using var redis = await RedisProcess.StartAsync();
        using var writer = await CacheApp.StartAsync(redis.Endpoint);
        using var app = await CacheApp.StartAsync($"{redis.Endpoint},syncTimeout=60000", options =>
        {
            CacheApp.Impatient(options);
            options.DisposableCaches.Add("HybridCache");
        });
        await app.FillAsync(Api.Hybrid, "connected");
        await writer.Get<HybridCache>().SetAsync("session:1", "ann", tags: ["user:1"]);

        redis.Pause();
        await Eventually.Is(() => app.Cache.GetAsync(CacheApp.Key).IsCompleted);
        Assert.Equal("loaded", await app.Get<HybridCache>().GetOrCreateAsync("price:1", _ => ValueTask.FromResult("loaded")));
        var session = app.Get<HybridCache>().GetOrCreateAsync("session:1", _ => ValueTask.FromResult("signed out"), tags: ["user:1"]);
        var direct = app.Cache.GetAsync("price:1");
        Assert.False(direct.IsCompleted);
        redis.Resume();

        Assert.Equal("ann", await session);
        Assert.Equal(1, app.CountLogs("contain \"session\" are treated as state"));
    }

    [Fact]
    public async Task Undeclared_cache_keys_still_wait_while_direct_commands_fail_fast()
    {
        await using var redis = await RedisProcess.StartAsync();
        await using var proxy = new TcpProxy(redis.Endpoint);
        using var app = await CacheApp.StartAsync(proxy.Address, options => options.FailFast = true);
        await app.Cache.SetStringAsync("otp:1", "481516");

        proxy.Rejects = true;
        proxy.ResetAll();
        await Eventually.Is(() => app.Get<IConnectionMultiplexer>().GetDatabase().StringGetAsync("key").IsFaulted);
        var code = app.Cache.GetStringAsync("otp:1");
        proxy.Rejects = false;

        Assert.Equal("481516", await code);
    }

    [Fact]
    public async Task No_cache_or_connection_is_created_before_the_app_uses_it()
    {
        var calls = 0;
        using var app = await CacheApp.StartAsync("", register: builder => builder.Services
            .PostConfigure<Microsoft.Extensions.Caching.StackExchangeRedis.RedisCacheOptions>(_ => calls++)
            .PostConfigure<Microsoft.AspNetCore.OutputCaching.StackExchangeRedis.RedisOutputCacheOptions>(_ => calls++)
            .PostConfigure<ConfigurationOptions>(_ => calls++));

        await app.Host.StopAsync();

        Assert.Equal(0, calls);
    }
}
