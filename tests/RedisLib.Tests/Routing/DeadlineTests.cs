using RedisLib.Tests.Connections;
using TestServers;

namespace RedisLib.Tests.Routing;

public sealed class DeadlineTests
{
    private static readonly TimeSpan OperationTimeout = TimeSpan.FromSeconds(10);

    [Fact]
    public async Task Time_spent_waiting_for_a_node_counts_toward_the_operation_timeout()
    {
        var clock = new ManualClock();
        var mayServe = new TaskCompletionSource();
        var hasCommand = new TaskCompletionSource();
        await using var peer = new ScriptedPeer(async session =>
        {
            await mayServe.Task.WaitAsync(session.ShutdownToken);
            await session.AcceptHelloAsync();

            // The client sends ROLE again if the reply is late, which can happen on a busy machine.
            while ((await session.ReadAsync("ROLE\r\n", "value\r\n")).EndsWith("ROLE\r\n", StringComparison.Ordinal))
            {
                await session.WriteAsync("*3\r\n$6\r\nmaster\r\n:0\r\n*0\r\n");
            }

            hasCommand.SetResult();
            await session.HoldOpenAsync();
        });
        await using var connection = RedisConnection.Create(new RedisOptions
        {
            Mode = RedisMode.MasterReplica,
            Endpoints = [peer.Endpoint],
            OperationTimeout = OperationTimeout,
            ConnectTimeout = OperationTimeout,
            CommandTimeout = OperationTimeout,
            TimeProvider = clock,
        });

        var write = connection.WriteAsync("key", "value"u8.ToArray()).AsTask();
        clock.Advance(OperationTimeout * 0.9);
        mayServe.SetResult();
        await hasCommand.Task.WaitAsync(Eventually.DefaultDeadline);
        clock.Advance(OperationTimeout * 0.2);

        var failure = await Assert.ThrowsAsync<RedisUnavailableException>(() => write.WaitAsync(Eventually.DefaultDeadline));
        Assert.True(failure.MayHaveBeenApplied);
        Assert.Contains(peer.Endpoint.ToString(), failure.Message, StringComparison.Ordinal);
        Assert.Equal(peer.Endpoint, Assert.IsType<RedisConnectionException>(failure.InnerException).Endpoint);
        Assert.Contains("Read the key before retrying the write", failure.Message, StringComparison.Ordinal);
    }
}
