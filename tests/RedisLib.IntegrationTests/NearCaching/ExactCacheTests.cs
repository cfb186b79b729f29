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
}
