using RedisLib.Routing;

namespace RedisLib.Tests.Routing;

public sealed class RefreshIntervalsTests
{
    [Theory]
    [InlineData(500, 1000, 500)]
    [InlineData(500, 300, 300)]
    [InlineData(10_000, 30_000, 1000)]
    public void The_role_query_timeout_follows_the_configured_timeouts_up_to_one_second(
        int commandTimeout, int operationTimeout, int expected) => Assert.Equal(
        TimeSpan.FromMilliseconds(expected),
        RefreshIntervals.GetQueryTimeout(new RedisOptions
        {
            Mode = RedisMode.MasterReplica,
            Endpoints = [new RedisEndpoint("h", 1)],
            CommandTimeout = TimeSpan.FromMilliseconds(commandTimeout),
            OperationTimeout = TimeSpan.FromMilliseconds(operationTimeout),
        }));
}
