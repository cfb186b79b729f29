using RaftNode.Server.Features.Memory;
using TestServers;

namespace RaftNode.Tests.Server.Features.Memory;

public sealed class MemoryReleaseTests
{
    [Theory]
    [InlineData(100, 0, 100)]
    [InlineData(1000, 750, 250)]
    [InlineData(1000, 751, 0)]
    [InlineData(31, 0, 0)]
    public void Memory_is_given_back_once_after_the_data_has_shrunk_by_much(long peakMegabytes, long megabytes, long freedMegabytes)
    {
        var watch = new ShrinkWatch();
        watch.Sample(peakMegabytes << 20);

        Assert.Equal(freedMegabytes << 20, Enumerable.Range(0, 3 * ShrinkWatch.Ticks).Sum(_ => watch.Sample(megabytes << 20)));
    }

    [Fact]
    public void Data_that_is_replaced_soon_keeps_its_memory()
    {
        var watch = new ShrinkWatch();

        for (var tick = 0; tick < 3 * ShrinkWatch.Ticks; tick++)
        {
            Assert.Equal(0, watch.Sample(tick % ShrinkWatch.Ticks == 0 ? ShrinkWatch.LeastBytes : 0));
        }
    }

    [Fact]
    public async Task The_system_gets_the_memory_of_removed_keys_back_and_the_keys_between_them_stay_whole()
    {
        await using var server = await RaftNodeProcess.StartAsync("--enable-debug-command", "yes");
        await using var client = await TextClient.ConnectAsync(server.Endpoint);
        for (var i = 0; i < 40; i++)
        {
            foreach (var request in new[] { "SELECT 1", $"DEBUG POPULATE 1000 gone{i} 4000", "SELECT 0", $"SET kept{i} {Kept(i)}" })
            {
                Assert.Equal("+OK", await client.AskAsync(request));
            }
        }

        var (resident, used) = (await client.FigureAsync("used_memory_rss"), await client.FigureAsync("used_memory"));

        // Wait for a timer tick, so that the server samples its peak memory usage. No command accesses this key, so only a tick can expire
        // it.
        Assert.Equal("+OK", await client.AskAsync("SET tick 1 PX 1"));
        await Eventually.Is(async () => await client.FigureAsync("expired_keys") == 1);
        Assert.Equal(("+OK", "+OK"), (await client.AskAsync("SELECT 1"), await client.AskAsync("FLUSHDB")));

        await Eventually.Is(async () => await client.FigureAsync("used_memory_rss") < resident - (used / 2), TimeSpan.FromMinutes(1));
        Assert.Equal("+OK", await client.AskAsync("SELECT 0"));
        for (var i = 0; i < 40; i++)
        {
            Assert.Equal(Kept(i), await client.TextAsync($"GET kept{i}"));
        }

        static string Kept(int number) => new('x', 5000 + number);
    }
}
