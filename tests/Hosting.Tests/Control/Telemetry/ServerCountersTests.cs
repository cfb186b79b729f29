using RedisTopologies.Hosting.Control.Telemetry.Metrics;

namespace Hosting.Tests.Control.Telemetry;

public sealed class ServerCountersTests
{
    [Theory]
    [InlineData("first", 200, 7, 7)]
    [InlineData("first", 3, 2, 7)]
    [InlineData("first", 50, 9, 14)]
    [InlineData("second", 200, 9, 14)]
    public void A_total_continues_after_a_restart_or_a_reset(string runId, int processed, int hits, long expected)
    {
        var counters = Add(Add(ServerCounters.None, "first", processed: 100, hits: 5), runId, processed, hits);

        Assert.Equal(expected, counters.Totals[("keyspace_hits", null)]);
        Assert.Equal(expected, counters.Totals[("calls", "get")]);
    }

    private static ServerCounters Add(ServerCounters counters, string runId, int processed, int hits) => counters.Add(
        new Dictionary<string, string>
        {
            ["run_id"] = runId,
            ["total_commands_processed"] = $"{processed}",
            ["keyspace_hits"] = $"{hits}",
            ["cmdstat_get"] = $"calls={hits},usec={hits},usec_per_call=1.00",
        },
        ["keyspace_hits"]);
}
