using RedisLib.IntegrationTests.Modes;
using RedisLib.IntegrationTests.Modes.Raft;
using TestServers;

namespace RedisLib.IntegrationTests.NearCaching;

/// <summary>
/// Tests the near cache on a Raft group, where a read that immediately follows an acknowledged write must return the new value.
/// </summary>
public sealed class ExactCacheTests
{
    [Fact]
    [Trait("Duration", "Long")]
    public Task No_read_is_stale_after_a_write() => AssertFreshReadAfterAsync((_, _) => Task.CompletedTask);

    [Fact]
    public Task No_read_is_stale_after_the_invalidation_connection_hangs() => AssertFreshReadAfterAsync((_, links) => Task.Run(links.Hang));

    [Fact]
    [Trait("Duration", "Long")]
    public Task No_read_is_stale_after_the_leader_closes_client_connections() =>
        AssertFreshReadAfterAsync((group, _) => SendToLeaderAsync(group, "CLIENT", "KILL", "TYPE", "NORMAL"));

    [Fact]
    public Task No_read_is_stale_after_a_leadership_transfer() =>
        AssertFreshReadAfterAsync((group, _) => SendToLeaderAsync(group, "RAFT.TRANSFER_LEADER"));

    [Fact]
    [Trait("Duration", "Long")]
    public Task No_read_is_stale_after_the_leader_stops_responding() =>
        AssertFreshReadAfterAsync(async (group, _) => (await group.Servers.LeaderAsync()).Pause());

    [Fact]
    public async Task Only_hashes_bypass_the_cache_until_the_user_is_granted_HPTTL()
    {
        string[] fields = ["field"];
        await using var group = await RaftGroup.CreateAsync(options => options.WithLongTimeouts(), count: 1);
        await SetUserAsync("on", ">p", "~*", "+@all", "-hpttl");
        await group.WriteAsync("key", "value");
        using var logs = new RecordedLogs();
        var clock = new SkippingClock();
        var options = RaftGroup.OptionsFor(group.Servers) with { User = "app", Password = "p", TimeProvider = clock };
        await using var reader = options.ConnectWithNearCache(logs);
        await reader.WaitUntilCachedAsync("key", "value");

        foreach (var value in new[] { "old", "new" })
        {
            await group.RunAsync("HSET", "hash", "field", value);
            var read = await reader.ReadFieldsAsync("hash", fields);
            Assert.Equal((value, false, 1), (read.Values[0].AsString(), read.IsLocal, reader.NearCacheStatistics!.Entries));
        }

        await group.WriteAsync("key", "changed");
        await reader.WaitUntilCachedAsync("key", "changed");
        Assert.Single(logs.Entries, line => line.Text.Contains("hashes are not cached", StringComparison.Ordinal));

        await SetUserAsync("+hpttl");
        clock.Skip(TimeSpan.FromSeconds(10));
        await Eventually.Is(async () => (await reader.ReadFieldsAsync("hash", fields)).IsLocal);

        async Task SetUserAsync(params string[] rules) =>
            Assert.Equal(
                "OK", (await RaftGroupServers.SendAsync(group.Servers.Servers[0], ["ACL", "SETUSER", "app", .. rules])).AsString());
    }

    /// <summary>Caches a key, injects a fault and overwrites the key, then asserts that the next read returns the new value.</summary>
    private static async Task AssertFreshReadAfterAsync(Func<RaftGroup, HangingLinks, Task> injectFault)
    {
        await using var group = await RaftGroup.CreateAsync(options => options.WithLongTimeouts());
        var links = new HangingLinks();
        await using var reader = (RaftGroup.OptionsFor(group.Servers) with { TimeProvider = links }).ConnectWithNearCache();
        await reader.WaitUntilCachedAsync("key", null);
        await group.WriteAsync("key", "old");
        Assert.Equal("old", (await reader.ReadAsync("key")).Text);
        await reader.WaitUntilCachedAsync("key", "old");

        await injectFault(group, links);
        await group.WriteAsync("key", "new");
        var reading = reader.ReadAsync("key");
        links.Resume();

        Assert.Equal("new", (await reading).Text);
        await reader.WaitUntilCachedAsync("key", "new");
        Assert.True(reader.NearCacheStatistics!.IsExact);
    }

    private static Task SendToLeaderAsync(RaftGroup group, params string[] command) =>
        Eventually.Is(async () => !(await RaftGroupServers.SendAsync(await group.Servers.LeaderAsync(), command)).IsError);

    /// <summary>A system clock that a test can advance to skip a delay.</summary>
    private sealed class SkippingClock : TimeProvider
    {
        private long _offset;

        public override long GetTimestamp() => System.GetTimestamp() + Volatile.Read(ref _offset);

        public void Skip(TimeSpan time) => Interlocked.Add(ref _offset, (long)(time.TotalSeconds * TimestampFrequency));
    }
}
