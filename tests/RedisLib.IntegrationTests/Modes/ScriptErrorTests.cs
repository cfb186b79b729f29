using TestServers;

namespace RedisLib.IntegrationTests.Modes;

/// <summary>
/// Verifies that the client distinguishes errors returned by scripts and functions from errors raised by the server itself.
/// </summary>
public sealed class ScriptErrorTests
{
    private const string Count = "redis.call('INCR', KEYS[1]) return redis.error_reply(ARGV[1])";

    [Theory]
    [InlineData(RedisMode.MasterReplica)]
    [InlineData(RedisMode.Sentinel)]
    [InlineData(RedisMode.Cluster)]
    public async Task A_script_that_returns_a_server_error_code_is_not_retried(RedisMode mode)
    {
        await using var topology = await FormedTopology.CreateAsync(mode, TestTimeouts.WithLongTimeouts);
        string[] errors =
        [
            "BUSY the lock is held", "LOADING the truck", "READONLY account", "MASTERDOWN by night", "CLUSTERDOWN for repairs",
            "TRYAGAIN later", "NOREPLICAS wanted",
            "NOTLEADER of this team", "NOCLUSTER of grapes", "TIMEOUT of the order", "MOVED away", "MOVED 7 127.0.0.1:1",
            "ASK 7 127.0.0.1:1", "ASK me",
        ];
        foreach (var error in errors)
        {
            var exception = await Assert.ThrowsAsync<RedisServerException>(
                async () => await topology.Connection.ExecuteAsync(RedisCommand.Create("EVAL", Count, 1, "count", error)));
            Assert.Equal(error, exception.ServerMessage);
        }

        Assert.Equal(errors.Length, (await topology.Connection.ExecuteAsync(RedisCommand.Create("GET", "count"))).AsInt64());
    }

    [Fact]
    public async Task A_function_that_returns_a_server_error_code_is_not_retried()
    {
        await using var topology = await FormedTopology.CreateAsync(RedisMode.MasterReplica, TestTimeouts.WithLongTimeouts);
        const string Library = "#!lua name=counting\n"
            + "redis.register_function('count', function(keys) redis.call('INCR', keys[1]) return redis.error_reply('BUSY counting') end)";
        await topology.Connection.ExecuteAsync(RedisCommand.Create("FUNCTION", "LOAD", Library));

        await Assert.ThrowsAsync<RedisServerException>(async () =>
            await topology.Connection.ExecuteAsync(RedisCommand.Create("FCALL", "count", 1, "count")));

        Assert.Equal(1, (await topology.Connection.ExecuteAsync(RedisCommand.Create("GET", "count"))).AsInt64());
    }

    [Theory]
    [InlineData("return redis.call('INCR', KEYS[1])")]
    [InlineData("return redis.pcall('INCR', KEYS[1])")]
    [InlineData("#!lua\nreturn redis.call('INCR', KEYS[1])")]
    public async Task A_script_that_the_server_rejects_is_retried_and_runs_once(string script)
    {
        await using var topology = await FormedTopology.CreateAsync(
            await MasterReplicaServers.StartAsync(), options => options with { OperationTimeout = TimeSpan.FromSeconds(30) });
        var master = topology.Servers.DataNodes[0];
        await topology.RunAsync(master.Endpoint, RedisCommand.Create("CONFIG", "SET", "min-replicas-to-write", 9));
        await topology.RunAsync(master.Endpoint, RedisCommand.Create("CONFIG", "RESETSTAT"));

        var count = topology.Connection.ExecuteAsync(RedisCommand.Create("EVAL", script, 1, "count")).AsTask();
        await Eventually.Is(async () => (await topology.RunAsync(master.Endpoint, RedisCommand.Create("INFO", "errorstats"))).AsString()
            .Contains("NOREPLICAS", StringComparison.Ordinal));
        await topology.RunAsync(master.Endpoint, RedisCommand.Create("CONFIG", "SET", "min-replicas-to-write", 0));

        Assert.Equal(1, (await count).AsInt64());
    }
}
