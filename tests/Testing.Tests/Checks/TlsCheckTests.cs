using RedisLib;
using RedisTopologies;
using RedisTopologies.Testing;

namespace Testing.Tests.Checks;

public sealed class TlsCheckTests
{
    /// <summary>An increment that takes longer than the interval between writes, so that one is almost always in progress.</summary>
    private const string SlowIncrement = """
        local function now()
            local time = redis.call('TIME')
            return time[1] * 1000 + time[2] / 1000
        end
        local finish = now() + 25
        while now() < finish do end
        return redis.call('INCR', KEYS[1])
        """;

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_dropped_reply_fails_only_one_write_over_TLS()
    {
        await using var application = await TestApplication.StartAsync(app =>
            app.AddRedisReplication("cache", replicas: 1).WithRuntime(RedisRuntime.Process).WithTls().WithFaultInjection());
        var cache = application.Topology("cache");
        await using var list = IdList.WithLongTimeouts(cache);

        var counter = await cache.CheckCounterAsync(
            Fault.DropReply("EVAL"),
            async () => await list.Client.ExecuteAsync(RedisCommand.Create("EVAL", SlowIncrement, 1, list.Key)),
            async () => long.Parse((await list.Client.ReadAsync(list.Key)).Text ?? "0"));

        Assert.Equal((counter.Minimum + 1, counter.Minimum + 1), (counter.Maximum, counter.Actual));
    }
}
