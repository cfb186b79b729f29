using System.Diagnostics;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.Hybrid;
using RedisLib.Administration;
using RedisTopologies.Resilience.Caches;
using StackExchange.Redis;
using TestServers;

namespace Resilience.Tests.Caches;

public sealed class InvalidationTests
{
    [Theory]
    [MemberData(nameof(CacheApp.KeyApis), MemberType = typeof(CacheApp))]
    public async Task A_failed_update_or_removal_throws_and_the_entry_is_invalidated_later(Api api)
    {
        await AssertRepairedAsync(api, defers: false, app => Assert.ThrowsAsync<RedisServerException>(() => app.InvalidateAsync(api)));
        await AssertRepairedAsync(api, defers: false, app => Assert.ThrowsAsync<RedisServerException>(() => app.WriteAsync(api, "new")));
    }

    [Fact]
    public Task A_rejected_eviction_returns_as_it_does_without_the_package_and_is_replayed() =>
        AssertRepairedAsync(Api.Output, defers: false, app => app.InvalidateAsync(Api.Output));

    [Theory]
    [MemberData(nameof(CacheApp.Apis), MemberType = typeof(CacheApp))]
    public Task A_deferred_invalidation_returns_and_is_replayed(Api api) =>
        AssertRepairedAsync(api, defers: true, app => app.InvalidateAsync(api));

    [Theory]
    [MemberData(nameof(CacheApp.Apis), MemberType = typeof(CacheApp))]
    public Task A_deferred_update_returns_and_deletes_the_old_value(Api api) =>
        AssertRepairedAsync(api, defers: true, app => app.WriteAsync(api, "new"));

    [Fact]
    public Task A_canceled_invalidation_is_replayed() => AssertRepairedAsync(Api.Async, defers: false, app =>
        Assert.ThrowsAnyAsync<OperationCanceledException>(() => app.Cache.RemoveAsync(CacheApp.Key, new CancellationToken(true))));

    [Fact]
    public async Task Shutting_down_finishes_the_replay()
    {
        await using var redis = await RedisProcess.StartAsync();
        using var app = await CacheApp.StartAsync(redis.Endpoint, options => options.DeferInvalidations = true);
        await app.WriteAsync(Api.Async, "old");
        await redis.RejectWritesAsync();
        await app.WriteAsync(Api.Async, "new");
        await app.WaitForFailedReplayAsync();

        await redis.RejectWritesAsync(false);
        await app.Host.StopAsync();

        Assert.Equal(":0", await redis.RunAsync("DBSIZE"));
    }

    [Fact]
    public async Task An_update_during_a_bypass_waits_until_it_has_taken_effect()
    {
        await using var redis = await RedisProcess.StartAsync();
        using var app = await CacheApp.StartAsync($"{redis.Endpoint},syncTimeout=60000", CacheApp.Impatient);
        using var other = await CacheApp.StartAsync(redis.Endpoint);
        await app.WriteAsync(Api.Async, "old");

        redis.Pause();
        await Eventually.Is(() => app.Cache.GetAsync("item:other").IsCompleted);
        var update = app.WriteAsync(Api.Async, "new");
        Assert.False(update.IsCompleted);
        redis.Resume();

        await update;
        Assert.Equal("new", await other.ReadAsync(Api.Async));
    }

    [Fact]
    public async Task A_skipped_fill_deletes_the_stored_value_only_if_they_differ()
    {
        await using var redis = await RedisProcess.StartAsync();
        using var app = await CacheApp.StartAsync($"{redis.Endpoint},syncTimeout=60000", CacheApp.Impatient);
        await Task.WhenAll(app.WriteAsync(Api.Async, "row", "item:same"), app.WriteAsync(Api.Async, "old row", "item:changed"));

        redis.Pause();
        foreach (var key in new[] { "item:same", "item:changed" })
        {
            Assert.Null(await app.ReadAsync(Api.Async, key));
            await app.WriteAsync(Api.Async, "row", key);
        }

        redis.Resume();
        await Eventually.Is(async () => await redis.RunAsync("EXISTS item:changed") == ":0");
        await Eventually.Is(async () => await app.ReadAsync(Api.Async, "item:same") == "row");
    }

    [Fact]
    public async Task The_miss_of_another_request_does_not_turn_an_update_into_a_fill()
    {
        await using var redis = await RedisProcess.StartAsync();
        using var app = await CacheApp.StartAsync(redis.Endpoint);
        using (new Activity("reader").Start())
        {
            Assert.Null(await app.ReadAsync(Api.Async));
        }

        await redis.RejectWritesAsync();

        await Assert.ThrowsAsync<RedisServerException>(() => app.WriteAsync(Api.Async, "new"));
    }

    [Fact]
    public async Task A_deferred_update_that_arrives_late_is_deleted()
    {
        await using var redis = await RedisProcess.StartAsync();
        await using var proxy = new TcpProxy(redis.Endpoint);
        using var slow = await CacheApp.StartAsync(
            proxy.Endpoint, options => (options.CacheTimeout, options.DeferInvalidations) = (TimeSpan.FromSeconds(1), true));
        using var other = await CacheApp.StartAsync(redis.Endpoint);
        await slow.FillAsync(Api.Async, "first");
        var release = new TaskCompletionSource();
        proxy.Arm("second", afterReply: false, () => release.Task);

        await slow.WriteAsync(Api.Async, "second");
        await other.WriteAsync(Api.Async, "third");
        release.SetResult();

        await Eventually.Is(async () => await other.ReadAsync(Api.Async) is null);
    }

    [Fact]
    public async Task An_entry_that_a_failed_eviction_untagged_is_deleted()
    {
        await using var redis = await RedisProcess.StartAsync();
        await using var proxy = new TcpProxy(redis.Endpoint);
        using var app = await CacheApp.StartAsync(proxy.Endpoint);
        using var other = await CacheApp.StartAsync(redis.Endpoint);
        await other.WriteAsync(Api.Output, "old");
        proxy.Arm("ZREM", afterReply: false, async () =>
        {
            await other.WriteAsync(Api.Output, "untagged");
            await redis.RunAsync("ACL SETUSER default -del -unlink");
        });

        await app.InvalidateAsync(Api.Output);
        await redis.RunAsync("ACL SETUSER default +@all");

        await Eventually.Is(async () => await other.ReadAsync(Api.Output) is null);
    }

    [Fact]
    public async Task A_replayed_tag_does_not_undo_a_later_invalidation()
    {
        await using var redis = await RedisProcess.StartAsync("user app on >secret ~* &* +@all -@write");
        using var app = await CacheApp.StartAsync($"{redis.Endpoint},user=app,password=secret");
        using var other = await CacheApp.StartAsync(redis.Endpoint);
        await Assert.ThrowsAsync<RedisServerException>(() => app.InvalidateAsync(Api.HybridTag));
        await app.WaitForFailedReplayAsync();

        await other.FillAsync(Api.HybridTag, "old");
        await other.InvalidateAsync(Api.HybridTag);
        await redis.RunAsync("ACL SETUSER app +@write");
        await app.WaitForReplayAsync();

        using var fresh = await CacheApp.StartAsync(redis.Endpoint);
        Assert.Null(await fresh.ReadAsync(Api.HybridTag));
    }

    [Fact]
    public async Task A_replayed_tag_does_not_undo_an_invalidation_that_overtakes_it()
    {
        await using var redis = await RedisProcess.StartAsync();
        await using var proxy = new TcpProxy(redis.Endpoint);
        using var app = await CacheApp.StartAsync(proxy.Endpoint);
        using var other = await CacheApp.StartAsync(redis.Endpoint);
        await app.ReadAsync(Api.HybridTag);
        await redis.RejectWritesAsync();
        await Assert.ThrowsAsync<RedisServerException>(() => app.InvalidateAsync(Api.HybridTag));
        await app.WaitForFailedReplayAsync();

        proxy.Arm("HMGET", afterReply: true, async () =>
        {
            await redis.RejectWritesAsync(false);
            await other.WriteAsync(Api.HybridTag, "old");
            await other.InvalidateAsync(Api.HybridTag);
        });
        await app.WaitForReplayAsync();

        using var fresh = await CacheApp.StartAsync(redis.Endpoint);
        Assert.Null(await fresh.ReadAsync(Api.HybridTag));
    }

    [Fact]
    public async Task A_slow_eviction_does_not_make_other_pages_miss()
    {
        await using var redis = await RedisProcess.StartAsync();
        await using var proxy = new TcpProxy(redis.Endpoint);
        using var app = await CacheApp.StartAsync(proxy.Endpoint, options => options.CacheTimeout = TimeSpan.FromSeconds(1));
        await app.FillAsync(Api.Output, "old");
        var release = new TaskCompletionSource();
        proxy.Arm("ZREM", afterReply: false, () => release.Task);

        await app.InvalidateAsync(Api.Output);
        var pending = app.Get<CacheGuards>().DrainAsync(CancellationToken.None);
        release.SetResult();

        Assert.True(pending.IsCompleted);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_write_is_an_update_once_the_entry_has_been_seen_or_filled(bool fills)
    {
        await using var redis = await RedisProcess.StartAsync();
        using var app = await CacheApp.StartAsync(redis.Endpoint);
        using var other = await CacheApp.StartAsync(redis.Endpoint);
        await Task.WhenAll(app.ReadAsync(Api.Async), app.ReadAsync(Api.Async));
        await (fills ? app : other).WriteAsync(Api.Async, "old");
        Assert.Equal("old", await (fills ? other : app).ReadAsync(Api.Async));

        await redis.RejectWritesAsync();

        await Assert.ThrowsAsync<RedisServerException>(() => app.WriteAsync(Api.Async, "new"));
    }

    [Theory]
    [InlineData("tag")]
    [InlineData("*")]
    public async Task An_unreadable_tag_marker_counts_as_an_invalidation(string tag)
    {
        await using var redis = await RedisProcess.StartAsync("user app on >secret ~hybrid:* &* +@all");
        using var writer = await CacheApp.StartAsync(redis.Endpoint);
        await writer.FillAsync(Api.HybridTag, "old");
        await writer.Get<HybridCache>().RemoveByTagAsync(tag);

        using var reader = await CacheApp.StartAsync($"{redis.Endpoint},user=app,password=secret");

        Assert.Null(await reader.ReadAsync(Api.HybridTag));
    }

    [Fact]
    public async Task After_an_overflow_only_rewritten_keys_are_trusted()
    {
        await using var redis = await RedisProcess.StartAsync();
        using var app = await CacheApp.StartAsync(redis.Endpoint, o => (o.MaxPendingInvalidations, o.DeferInvalidations) = (2, true));
        string[] keys = ["item:queued", "item:dropped", "item:removed", "item:thrown"];
        await Task.WhenAll(keys.Select(key => app.WriteAsync(Api.Async, "old", key)));

        await redis.RejectWritesAsync();
        await app.WriteAsync(Api.Async, "new", keys[0]);
        await app.InvalidateAsync(Api.Async, keys[2]);
        await Assert.ThrowsAsync<RedisServerException>(() => app.WriteAsync(Api.Async, "new", keys[1]));
        await Assert.ThrowsAsync<RedisServerException>(() => app.InvalidateAsync(Api.Async, keys[3]));
        await app.WaitForFailedReplayAsync();
        await redis.RejectWritesAsync(false);
        await app.WaitForReplayAsync();

        Assert.Equal(":2", await redis.RunAsync("DBSIZE"));
        Assert.All(await Task.WhenAll(keys.Select(key => app.ReadAsync(Api.Async, key))), Assert.Null);
        await app.FillAsync(Api.Async, "new", keys[1]);
        Assert.Equal(1, app.CountLogs("is full"));
    }

    [Fact]
    public async Task Shutting_down_reports_the_invalidations_that_are_lost()
    {
        await using var redis = await RedisProcess.StartAsync();
        using var app = await CacheApp.StartAsync(redis.Endpoint);
        await redis.RejectWritesAsync();
        await Assert.ThrowsAsync<RedisServerException>(() => app.Cache.SetStringAsync(CacheApp.Key, "new"));

        await app.Host.StopAsync();

        Assert.Equal(1, app.CountLogs("shutting down with 1 pending"));
    }

    [Fact]
    public async Task An_eviction_in_a_cluster_is_confirmed_by_every_shard()
    {
        await using var servers = await ClusterServers.StartAsync(new RedisProcessOptions(), replicasPerMaster: 0);
        await using var administrator = TopologyAdministrator.Create(servers.Specification);
        await administrator.FormAsync(CancellationToken.None);
        using var other = await CacheApp.StartAsync(servers.DataNodes[0].Endpoint);
        var pages = Enumerable.Range(0, 1100).Select(page => $"page{page}").ToArray();
        foreach (var node in servers.DataNodes)
        {
            using var app = await CacheApp.StartAsync(node.Endpoint);
            await Task.WhenAll(pages.Select(page => other.FillAsync(Api.Output, "old", page)));

            await node.RejectWritesAsync();
            await app.InvalidateAsync(Api.Output);
            await app.WaitForFailedReplayAsync();
            await node.RejectWritesAsync(false);
            await app.WaitForReplayAsync();

            Assert.All(await Task.WhenAll(pages.Select(page => other.ReadAsync(Api.Output, page))), Assert.Null);
        }
    }

    private static async Task AssertRepairedAsync(Api api, bool defers, Func<CacheApp, Task> change)
    {
        await using var redis = await RedisProcess.StartAsync();
        using var app = await CacheApp.StartAsync(redis.Endpoint, options => options.DeferInvalidations = defers);
        await app.WriteAsync(api, "old");
        Assert.Equal("old", await app.ReadAsync(api));

        await redis.RejectWritesAsync();
        await change(app);
        await app.WaitForFailedReplayAsync();
        Assert.Null(await app.ReadAsync(api));
        await redis.RejectWritesAsync(false);
        await app.WaitForReplayAsync();

        using var other = await CacheApp.StartAsync(redis.Endpoint);
        Assert.Null(await other.ReadAsync(api));
        await app.FillAsync(api, "new");
    }
}
