using RedisLib;
using RedisLib.Connections;
using RedisTopologies.Hosting.Commands;
using TestServers;

namespace Hosting.Tests.Relay;

public sealed class RelayRunTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);
    private static readonly RedisCommand Increment = RedisCommand.Create("INCR", "counter");

    [Theory]
    [InlineData(RedisMode.MasterReplica, true)]
    [InlineData(RedisMode.Sentinel, false)]
    [InlineData(RedisMode.Raft, false)]
    public async Task A_plain_client_gets_no_error_reply_and_no_duplicate_write_in_a_planned_failover(RedisMode mode, bool tls)
    {
        await using var application = await StartAsync(mode, tls);
        await using var client = await PlainClient.ConnectAsync(application.Resource<RedisTopologyResource>("cache"));
        var before = await ServerPortAsync(client);

        var failover = application.ExecuteAsync("cache", "fail-over");
        for (var expected = 1; !failover.IsCompleted || expected < 10; expected++)
        {
            Assert.Equal(expected, await IncrementAsync(client));
        }

        await failover;
        await IncrementAsync(client);
        Assert.NotEqual(before, await ServerPortAsync(client));
        if (mode == RedisMode.Raft)
        {
            var setting = await client.ExecuteAsync(RedisCommand.Create("CONFIG", "GET", "raft.moving-timeout"));
            Assert.Equal("0", setting.AsArray()[1].AsString());
        }
    }

    [Theory]
    [Trait("Duration", "Long")]
    [InlineData(RedisMode.Sentinel, NodeCommands.Kill)]
    [InlineData(RedisMode.Sentinel, NodeCommands.Pause)]
    [InlineData(RedisMode.Raft, NodeCommands.Kill)]
    [InlineData(RedisMode.Raft, NodeCommands.Pause)]
    public async Task A_plain_client_reaches_the_new_primary_after_the_old_one_fails(RedisMode mode, string fault)
    {
        await using var application = await StartAsync(mode, tls: true);
        var topology = application.Resource<RedisTopologyResource>("cache");
        await using var client = await PlainClient.ConnectAsync(topology);
        var before = await ServerPortAsync(client);
        var primary = topology.DataNodes.Single(node => $"{topology.Plan!.GetPorts(node.Name).Port}" == before).Name;

        await application.ExecuteAsync(primary, fault);
        await IncrementAsync(client);

        Assert.NotEqual(before, await ServerPortAsync(client));
        await application.ExecuteAsync(primary, fault == NodeCommands.Kill ? KnownResourceCommands.StartCommand : NodeCommands.Resume);
    }

    [Fact]
    public async Task The_relay_forwards_large_values_and_replies_to_a_half_closed_connection()
    {
        await using var application = await TestApplication.BeginAsync(builder =>
            TestTopologies.Upgrade(builder.AddRedis("cache").WithPassword(null), RedisMode.MasterReplica));
        await application.WaitUntilHealthyAsync("cache");
        var value = string.Concat(Enumerable.Range(0, 500_000));

        using var client = new System.Net.Sockets.TcpClient();
        await client.ConnectAsync("localhost", application.Resource<RedisTopologyResource>("cache").Primary!.Port);
        var stream = client.GetStream();
        await stream.WriteAsync(System.Text.Encoding.ASCII.GetBytes($"*3\r\n$3\r\nSET\r\n$1\r\nk\r\n${value.Length}\r\n{value}\r\n"));
        client.Client.Shutdown(System.Net.Sockets.SocketShutdown.Send);
        using var reader = new StreamReader(stream);

        Assert.Equal("+OK\r\n", await reader.ReadToEndAsync(application.Deadline));
        Assert.Equal(value, (await application.RunAsync("cache-1", "GET", "k")).AsString());
    }

    [ContainerTheory]
    [InlineData(RedisRuntime.Container)]
    [InlineData(RedisRuntime.Process)]
    public async Task An_app_in_a_container_reaches_the_primary(RedisRuntime runtime)
    {
        await using var application = await TestApplication.BeginAsync(builder =>
        {
            var redis = builder.AddRedis("cache").WithImage(ContainerEngine.Image, ContainerEngine.Tag)
                .WithReplication(topology => topology.WithRuntime(runtime), replicas: 1);
            builder.AddContainer("app", ContainerEngine.Image, ContainerEngine.Tag).WithEnvironment("URI", redis.Resource.UriExpression)
                .WithEnvironment("REDISCLI_AUTH", redis.Resource.PasswordParameter!)
                .WithArgs("sh", "-c", "redis-cli -u \"redis://${URI#*@}\" set from container").WaitFor(redis).WithExplicitStart();
        });
        await application.WaitUntilHealthyAsync("cache");
        await application.ExecuteAsync("cache", "fail-over");
        await application.ExecuteAsync("app", KnownResourceCommands.StartCommand);

        await Eventually.Is(async () => !(await application.RunAsync("cache-2", "GET", "from")).IsNull, Timeout);
    }

    private static async Task<TestApplication> StartAsync(RedisMode mode, bool tls)
    {
        var application = await TestApplication.BeginAsync(
            builder => TestTopologies.Upgrade(builder.AddRedis("cache"), mode).AsTopology().WithTls(tls));
        await application.WaitUntilHealthyAsync("cache");
        return application;
    }

    /// <summary>Increments the counter and retries if the connection is lost, as most clients do. An error reply fails the test.</summary>
    private static async Task<long> IncrementAsync(NodeConnection client)
    {
        using var timeout = new CancellationTokenSource(Timeout);
        while (true)
        {
            try
            {
                await client.WaitUntilConnectedAsync(timeout.Token);
                return (await client.ExecuteAsync(Increment, timeout.Token)).AsInt64();
            }
            catch (RedisException failure) when (failure is not RedisServerException)
            {
                timeout.Token.ThrowIfCancellationRequested();
            }
        }
    }

    private static async Task<string> ServerPortAsync(NodeConnection client)
    {
        var clients = (await client.ExecuteAsync(RedisCommand.Create("CLIENT", "INFO"))).AsString();
        return clients.Split(' ').Single(field => field.StartsWith("laddr=", StringComparison.Ordinal)).Split(':')[^1];
    }
}
