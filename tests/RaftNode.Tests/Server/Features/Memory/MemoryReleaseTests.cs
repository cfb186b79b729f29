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
    public void Memory_is_released_once_after_the_data_shrinks_significantly(long peakMegabytes, long megabytes, long freedMegabytes)
    {
        var watch = new ShrinkDetector();
        watch.Sample(peakMegabytes << 20);

        Assert.Equal(freedMegabytes << 20, Enumerable.Range(0, 3 * ShrinkDetector.DelayTicks).Sum(_ => watch.Sample(megabytes << 20)));
    }

    [Fact]
    public void Memory_is_not_released_if_the_data_grows_again_soon()
    {
        var watch = new ShrinkDetector();

        for (var tick = 0; tick < 3 * ShrinkDetector.DelayTicks; tick++)
        {
            Assert.Equal(0, watch.Sample(tick % ShrinkDetector.DelayTicks == 0 ? ShrinkDetector.MinBytes : 0));
        }
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Memory_of_deleted_keys_is_returned_to_the_OS_and_other_keys_stay_intact()
    {
        await using var server = await RaftNodeProcess.StartAsync("--enable-debug-command", "yes");
        await using var client = await TextClient.ConnectAsync(server.Endpoint);
        for (var i = 0; i < 40; i++)
        {
            foreach (var request in new[] { "SELECT 1", $"DEBUG POPULATE 1000 gone{i} 4000", "SELECT 0", $"SET kept{i} {Kept(i)}" })
            {
                Assert.Equal("+OK", await client.ExecuteAsync(request));
            }
        }

        var (resident, used) = (await client.GetMetricAsync("used_memory_rss"), await client.GetMetricAsync("used_memory"));

        // Wait for a timer tick, so that the server samples its peak memory usage. No command accesses this key, so only a tick can expire
        // it.
        Assert.Equal("+OK", await client.ExecuteAsync("SET tick 1 PX 1"));
        await Eventually.Is(async () => await client.GetMetricAsync("expired_keys") == 1);
        Assert.Equal(("+OK", "+OK"), (await client.ExecuteAsync("SELECT 1"), await client.ExecuteAsync("FLUSHDB")));

        await Eventually.Is(async () => await client.GetMetricAsync("used_memory_rss") < resident - (used / 2), TimeSpan.FromMinutes(1));
        Assert.Equal("+OK", await client.ExecuteAsync("SELECT 0"));
        for (var i = 0; i < 40; i++)
        {
            Assert.Equal(Kept(i), await client.GetTextAsync($"GET kept{i}"));
        }

        static string Kept(int number) => new('x', 5000 + number);
    }
}
