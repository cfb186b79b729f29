using System.Globalization;
using System.Text;
using TestServers;

namespace RaftNode.Tests.Server.Features.Memory;

public sealed class MemoryLimitTests
{
    private const int LimitMegabytes = 24;

    /// <summary>
    /// The allowed deviation from the memory limit, in bytes. It covers one pipelined write and fluctuations in client state, buffers, and
    /// garbage.
    /// </summary>
    private const long Slack = 3 << 20;

    private const int Batch = 1000;

    private const int ValueBytes = 400;

    /// <summary>
    /// Write commands that add keys or grow existing values. In each format string, {0} is a unique number and {1} is a 400-character
    /// value.
    /// </summary>
    private static readonly string[] Writes =
    [
        "SET string:{0} {1}", "APPEND appended {1}", "MSET m1:{0} {1} m2:{0} {1}", "SETRANGE ranged:{0} 400 {1}", "INCR counter:{0}",
        "RPUSH list {1}",
        "LPUSH list:{0} {1}", "HSET hash {0} {1}", "HSET hash:{0} f {1}", "SADD set {0}{1}", "SADD set:{0} {0}", "ZADD zset {0} {0}{1}",
        "ZADD zset:{0} 1 m",
    ];

    [Fact]
    public async Task Garbage_does_not_count_as_used_memory_before_the_first_collection()
    {
        await using var server = await RaftNodeProcess.StartAsync();
        await using var client = await TextClient.ConnectAsync(server.Endpoint);
        var before = ParseMetric(await client.GetTextAsync("INFO memory"), "used_memory_managed:");

        // Each INFO leaves garbage. Memory is sampled on each tick, and a key that nothing reads also expires on a tick.
        for (var ticks = 1; ticks <= 3; ticks++)
        {
            Assert.Equal("+OK", await client.ExecuteAsync("SET key value PX 50"));
            await Eventually.Is(async () => ParseMetric(await client.GetTextAsync("INFO stats"), "expired_keys:") == ticks);
        }

        Assert.InRange(ParseMetric(await client.GetTextAsync("INFO memory"), "used_memory_managed:"), 1, before);
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Writes_of_every_type_are_rejected_at_the_limit_while_reads_and_deletes_succeed()
    {
        await using var server = await RaftNodeProcess.StartAsync("--maxmemory", $"{LimitMegabytes}mb");
        await using var client = await TextClient.ConnectAsync(server.Endpoint);
        var number = 0;
        foreach (var write in Writes)
        {
            while (!await IsRejectedAsync(client, write, number))
            {
                number += Batch;
            }

            Assert.Equal("+OK", await client.ExecuteAsync("FLUSHALL SYNC"));
            await Eventually.Is(async () => await UsedAsync(client) < LimitMegabytes << 18);
        }

        while (!await IsRejectedAsync(client, "SET key:{0} {1}", number))
        {
            number += Batch;
        }

        Assert.InRange(await UsedAsync(client), (LimitMegabytes << 20) - Slack, (LimitMegabytes << 20) + Slack);
        Assert.Equal($"${ValueBytes}", await client.ExecuteAsync($"GET key:{number - 1}"));
        await client.ReadLineAsync();
        Assert.StartsWith("-OOM command not allowed", await client.ExecuteAsync("LPUSH list a"), StringComparison.Ordinal);
        for (var deleted = 0; deleted * ValueBytes < Slack; deleted += Batch)
        {
            var keys = Enumerable.Range(number - deleted - Batch, Batch).Select(key => $"key:{key}");
            Assert.Equal($":{Batch}", await client.ExecuteAsync($"DEL {string.Join(' ', keys)}"));
        }

        await Eventually.Is(async () => await client.ExecuteAsync("SET again 1") == "+OK");
    }

    [Fact]
    public async Task One_write_may_exceed_the_limit_and_later_writes_are_rejected()
    {
        await using var server = await RaftNodeProcess.StartAsync();
        await using var client = await TextClient.ConnectAsync(server.Endpoint);
        Assert.Equal("+OK", await client.ExecuteAsync("CONFIG SET maxmemory 8mb"));

        Assert.Equal(":20000000", await client.ExecuteAsync("SETRANGE k 19999999 x"));
        Assert.StartsWith("-OOM", await client.ExecuteAsync("SET other 1"), StringComparison.Ordinal);
        Assert.Equal("+OK", await client.ExecuteAsync("CONFIG SET maxmemory 64mb"));
        Assert.Equal("+OK", await client.ExecuteAsync("SET other 1"));
        Assert.Contains(
            "maxmemory:67108864\r\nmaxmemory_human:64.00M\r\nmaxmemory_policy:noeviction",
            await client.GetTextAsync("INFO memory"),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task MEMORY_USAGE_matches_the_growth_of_used_memory()
    {
        await using var server = await RaftNodeProcess.StartAsync();
        await using var client = await TextClient.ConnectAsync(server.Endpoint);
        var empty = await DataBytesAsync(client);
        foreach (var write in (string[])
            ["RPUSH list {1}", "HSET hash {0} {1}", "SADD set {0}{1}", "ZADD zset {0} {0}{1}", "APPEND string {1}"])
        {
            await client.ExecuteAsync("FLUSHALL SYNC");
            await Eventually.Is(async () => await DataBytesAsync(client) <= empty);
            for (var number = 0; number < 5000; number += Batch)
            {
                Assert.False(await IsRejectedAsync(client, write, number));
            }

            var grown = await DataBytesAsync(client) - empty;
            var reply = await client.ExecuteAsync($"MEMORY USAGE {write.Split(' ')[1]} SAMPLES 0");
            Assert.InRange(long.Parse(reply![1..], CultureInfo.InvariantCulture), grown * 0.95, grown * 1.05);
        }
    }

    /// <summary>Sends a batch of writes, reads all replies, and returns whether the last write was rejected with an OOM error.</summary>
    private static async Task<bool> IsRejectedAsync(TextClient client, string write, int number)
    {
        var letters = new string('x', ValueBytes);
        var requests = new StringBuilder();
        for (var i = 0; i < Batch; i++)
        {
            requests.AppendFormat(CultureInfo.InvariantCulture, write, number + i, letters).Append("\r\n");
        }

        await client.SendAsync(requests.ToString());
        var isRejected = false;
        for (var i = 0; i < Batch; i++)
        {
            var reply = await client.ReadLineAsync();
            isRejected = reply == "-OOM command not allowed when used memory > 'maxmemory'.";
            Assert.True(isRejected || reply![0] is '+' or ':', reply);
        }

        return isRejected;
    }

    private static async Task<long> UsedAsync(TextClient client) => ParseMetric(await client.GetTextAsync("INFO memory"), "used_memory:");

    private static async Task<long> DataBytesAsync(TextClient client)
    {
        var text = await client.GetTextAsync("INFO memory");
        return ParseMetric(text, "used_memory:") - ParseMetric(text, "used_memory_managed:");
    }

    private static long ParseMetric(string text, string name)
    {
        var line = text.Split("\r\n").First(line => line.StartsWith(name, StringComparison.Ordinal));
        return long.Parse(line[name.Length..], CultureInfo.InvariantCulture);
    }
}
