using RedisLib.IntegrationTests.Modes;
using RedisLib.IntegrationTests.Modes.Raft;
using TestServers;

namespace RedisLib.IntegrationTests.NearCaching;

/// <summary>A near cache on a Raft group. A read after an acknowledged write has the new value, with no wait in between.</summary>
public sealed class ExactCacheTests
{
    [Fact]
    public async Task No_read_is_stale_after_a_write_a_hung_link_a_handover_or_the_loss_of_the_leader()
    {
        await using var group = await RaftGroup.CreateAsync(options => options.Patiently());
        var links = new HangingLinks();
        await using var reader = (RaftGroup.OptionsFor(group.Servers) with { TimeProvider = links }).ConnectCaching();
        string? value = null;

        await WriteAndReadAfterAsync(() => Task.CompletedTask);
        await WriteAndReadAfterAsync(() => Task.Run(links.Hang));
        await WriteAndReadAfterAsync(() => AskLeaderAsync("CLIENT", "KILL", "TYPE", "NORMAL"));
        await WriteAndReadAfterAsync(() => AskLeaderAsync("RAFT.TRANSFER_LEADER"));
        await WriteAndReadAfterAsync(async () => (await group.Servers.LeaderAsync()).Pause());
        await reader.CachesAsync("key", value);
        Assert.True(reader.NearCacheStatistics!.IsExact);

        Task AskLeaderAsync(params string[] words) =>
            Eventually.Is(async () => !(await RaftGroupServers.AskAsync(await group.Servers.LeaderAsync(), words)).IsError);

        async Task WriteAndReadAfterAsync(Func<Task> fault)
        {
            await reader.CachesAsync("key", value);
            await fault();
            await group.WriteAsync("key", value += "+");
            var reading = reader.ReadAsync("key");
            links.Resume();
            Assert.Equal(value, (await reading).Text);
        }
    }

    [Fact]
    public async Task A_user_without_HPTTL_reads_only_hashes_from_the_server_until_the_right_is_given()
    {
        string[] fields = ["field"];
        await using var group = await RaftGroup.CreateAsync(options => options.Patiently(), count: 1);
        await SetUserAsync("on", ">p", "~*", "+@all", "-hpttl");
        await group.WriteAsync("key", "value");
        using var logs = new RecordedLogs();
        var clock = new LeapingClock();
        var options = RaftGroup.OptionsFor(group.Servers) with { User = "app", Password = "p", TimeProvider = clock };
        await using var reader = options.ConnectCaching(logs);
        await reader.CachesAsync("key", "value");

        foreach (var value in new[] { "old", "new" })
        {
            await group.RunAsync("HSET", "hash", "field", value);
            var read = await reader.ReadFieldsAsync("hash", fields);
            Assert.Equal((value, false, 1), (read.Values[0].AsString(), read.IsLocal, reader.NearCacheStatistics!.Entries));
        }

        await group.WriteAsync("key", "changed");
        await reader.CachesAsync("key", "changed");
        Assert.Single(logs.Entries, line => line.Text.Contains("hashes are not cached", StringComparison.Ordinal));

        await SetUserAsync("+hpttl");
        clock.Leap(TimeSpan.FromSeconds(10));
        await Eventually.Is(async () => (await reader.ReadFieldsAsync("hash", fields)).IsLocal);

        async Task SetUserAsync(params string[] rules) =>
            Assert.Equal("OK", (await RaftGroupServers.AskAsync(group.Servers.Servers[0], ["ACL", "SETUSER", "app", .. rules])).AsString());
    }

    /// <summary>The machine's clock, which can skip a pause.</summary>
    private sealed class LeapingClock : TimeProvider
    {
        private long _lead;

        public override long GetTimestamp() => System.GetTimestamp() + Volatile.Read(ref _lead);

        public void Leap(TimeSpan time) => Interlocked.Add(ref _lead, (long)(time.TotalSeconds * TimestampFrequency));
    }
}
