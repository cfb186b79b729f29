using RedisTopologies.Hosting.Network.Faults;

namespace RedisTopologies.Hosting.Drills.Scenarios;

/// <summary>Delays each reply, which shows the cost of round trips, and then stalls the replies until clients time out.</summary>
internal sealed class SlowRedis() : Scenario("slow-redis", "Redis replies slowly, and then stalls for longer than most clients' timeouts.")
{
    private static readonly TimeSpan Latency = TimeSpan.FromMilliseconds(500);

    /// <summary>The time for which the latency lasts. It spans several requests.</summary>
    private static readonly TimeSpan LatencyTime = TimeSpan.FromSeconds(3);

    /// <summary>The duration of the stall. StackExchange.Redis has a 5-second timeout, which it checks once per second.</summary>
    private static readonly TimeSpan StallTime = TimeSpan.FromSeconds(7);

    public override async Task<Proof> RunAsync(ScenarioContext context)
    {
        var open = await context.ConnectAsync().ConfigureAwait(false);
        var isSlow = await context.HoldAsync(new ClientFault.SlowReplies(Latency), LatencyTime, () => IsLateAsync(Latency))
            .ConfigureAwait(false);
        var hasStalled = await context.HoldAsync(new ClientFault.SlowReplies(StallTime), StallTime, () => IsLateAsync(StallTime))
            .ConfigureAwait(false);
        return new(isSlow && hasStalled, "One reply was delayed, and another one stalled.");

        async Task<bool> IsLateAsync(TimeSpan delay)
        {
            var clock = new DrillClock(context.Topology.Services.Time);
            return await open.SendAsync("PING").ConfigureAwait(false) == "+PONG" && clock.Now > delay.TotalSeconds / 2;
        }
    }
}
