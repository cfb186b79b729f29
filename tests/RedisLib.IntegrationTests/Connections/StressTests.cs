using RedisLib.Connections;
using TestServers;

namespace RedisLib.IntegrationTests.Connections;

public sealed class StressTests
{
    private const int Seed = 42;
    private const int Callers = 100;
    private const int MinDrops = 4;
    private const int MinReplies = 1000;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task Every_call_completes_and_no_reply_is_misrouted_despite_drops_cancellations_and_blocking()
    {
        await using var server = await RedisProcess.StartAsync();
        await using var connection = new NodeConnection(new NodeConnectionOptions
        {
            Endpoint = server.Endpoint,
            MaxPendingCommands = 64,
            CommandTimeout = TimeSpan.FromSeconds(5),
        });
        await connection.WaitUntilConnectedAsync();
        using var stop = new CancellationTokenSource();
        var drops = 0;
        var replies = 0;

        var dropper = Task.Run(async () =>
        {
            while (!stop.IsCancellationRequested)
            {
                await Eventually.Is(() => connection.IsConnected);
                await connection.SendAsync(RedisCommand.Create("PING"), CancellationToken.None).AsTask()
                    .ContinueWith(_ => { }, TaskScheduler.Default);
                connection.Drop($"drop {Interlocked.Increment(ref drops)}");
            }
        });
        var callers = Task.WhenAll(Enumerable.Range(0, Callers).Select(caller =>
            Task.Run(() => CallAsync(connection, caller, () => Interlocked.Increment(ref replies), stop.Token))));

        await Eventually.Is(
            () => Volatile.Read(ref drops) >= MinDrops && Volatile.Read(ref replies) >= MinReplies,
            Timeout,
            $"enough drops and replies, seed {Seed}");
        await stop.CancelAsync();
        await callers.WaitAsync(Timeout);
        await dropper.WaitAsync(Timeout);

        await connection.WaitUntilConnectedAsync();
        await Eventually.Is(() => connection.PendingCommands == 0);
    }

    private static async Task CallAsync(NodeConnection connection, int caller, Action onReply, CancellationToken stop)
    {
        var random = new Random(Seed + caller);
        for (var iteration = 0; !stop.IsCancellationRequested; iteration++)
        {
            var text = $"{caller}:{iteration}:{new string('x', random.Next(2000))}";
            using var cancellation = new CancellationTokenSource();
            try
            {
                var call = connection.ExecuteAsync(RedisCommand.Create("ECHO", text), cancellation.Token).AsTask();
                if (random.Next(10) == 0)
                {
                    await cancellation.CancelAsync();
                }

                // One caller occasionally blocks a thread pool thread or the reader thread instead of awaiting.
                var reply = caller == 0 && random.Next(20) == 0 ? call.GetAwaiter().GetResult() : await call;
                Assert.Equal(text, reply.AsString());
                onReply();
            }
            catch (Exception exception) when (exception is OperationCanceledException or RedisConnectionException)
            {
                // This caller canceled the command, or the other task dropped the connection.
            }
        }
    }
}
