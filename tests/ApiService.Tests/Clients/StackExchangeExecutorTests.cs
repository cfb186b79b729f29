using ApiService.Clients;
using Microsoft.Extensions.Logging;
using RedisLib;
using StackExchange.Redis;
using TestServers;

namespace ApiService.Tests.Clients;

public sealed class StackExchangeExecutorTests
{
    [Fact]
    public async Task Client_creation_is_retried_after_any_error_and_the_first_error_is_logged()
    {
        await using var server = await RedisProcess.StartAsync();
        await using var client = await ConnectionMultiplexer.ConnectAsync(server.Endpoint.ToString());
        using var logs = new RecordedLogs();
        using var loggers = LoggerFactory.Create(logging => logging.AddProvider(logs));
        var failures = new Queue<Exception>(
        [
            new RedisTimeoutException(CommandFlags.None, "Timeout performing ROLE (1000ms), inst: 0", CommandStatus.WaitingInBacklog),
            new TaskCanceledException(),
        ]);

        await using var calls = new StackExchangeExecutor(
            new RedisOptions { Mode = RedisMode.Sentinel, Name = "sentinel", Endpoints = [server.Endpoint] },
            () => failures.TryDequeue(out var failure) ? throw failure : client,
            loggers.CreateLogger<StackExchangeExecutor>());

        await Eventually.Is(() => calls.IsConnected);
        var (pong, node) = await calls.RunAsync("PING", isWrite: false, redis => redis.ExecuteAsync("PING"), CancellationToken.None);
        Assert.Equal("PONG", (string?)pong);
        Assert.Equal(server.Endpoint, node);
        var entry = Assert.Single(logs.Entries);
        Assert.Equal(LogLevel.Warning, entry.Level);
        Assert.Equal("sentinel", entry.Fields["Topology"]);
        Assert.Equal("Timeout performing ROLE", entry.Fields["Reason"]);
    }

    [Fact]
    public async Task A_BUSY_error_returned_by_a_script_is_not_treated_as_a_busy_server()
    {
        await using var server = await RedisProcess.StartAsync();
        await using var client = await ConnectionMultiplexer.ConnectAsync(server.Endpoint.ToString());
        using var loggers = LoggerFactory.Create(_ => { });
        await using var calls = new StackExchangeExecutor(
            new RedisOptions { Mode = RedisMode.MasterReplica, Name = "cache", Endpoints = [server.Endpoint] },
            () => client,
            loggers.CreateLogger<StackExchangeExecutor>());

        var exception = await Assert.ThrowsAsync<RedisLib.RedisServerException>(() => calls.RunAsync(
            "EVAL",
            isWrite: true,
            redis => redis.ExecuteAsync("EVAL", "return redis.error_reply('BUSY the lock is held')", 0),
            CancellationToken.None));

        Assert.Equal("BUSY the lock is held", exception.ServerMessage);
    }
}
