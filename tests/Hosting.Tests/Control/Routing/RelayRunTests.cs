using System.Net.Sockets;
using System.Text;
using Hosting.Tests.Network.Relay;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RedisLib;
using RedisLib.Connections;
using RedisTopologies.Hosting.Control.Status;
using TestServers;

namespace Hosting.Tests.Control.Routing;

public sealed class RelayRunTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);
    private static readonly RedisCommand Increment = RedisCommand.Create("INCR", "counter");

    [Theory]
    [InlineData(RedisMode.MasterReplica, true)]
    [NightlyData(RedisMode.Sentinel, false)]
    [NightlyData(RedisMode.Raft, false)]
    [Trait("Duration", "Long")]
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
    [InlineData(RedisMode.Sentinel, CommandNames.Kill)]
    [NightlyData(RedisMode.Sentinel, CommandNames.Pause)]
    [NightlyData(RedisMode.Raft, CommandNames.Kill)]
    [InlineData(RedisMode.Raft, CommandNames.Pause)]
    public async Task A_plain_client_reaches_the_new_primary_after_the_old_one_fails(RedisMode mode, string fault)
    {
        await using var application = await StartAsync(mode, tls: true);
        var topology = application.Resource<RedisTopologyResource>("cache");
        await using var client = await PlainClient.ConnectAsync(topology);
        var before = await ServerPortAsync(client);
        var primary = topology.DataNodes.Single(node => $"{topology.CreatePlan().GetPorts(node.Name).Port}" == before).Name;

        await application.ExecuteAsync(primary, fault);
        await IncrementAsync(client);

        Assert.NotEqual(before, await ServerPortAsync(client));
        await application.ExecuteAsync(primary, fault == CommandNames.Kill ? KnownResourceCommands.StartCommand : CommandNames.Resume);
    }

    [Fact]
    public async Task The_relay_forwards_large_values_and_replies_to_a_half_closed_connection()
    {
        await using var application = await StartWithoutPasswordAsync();
        var value = string.Concat(Enumerable.Range(0, 500_000));

        using var reader = await SendAsync(application, $"*3\r\n$3\r\nSET\r\n$1\r\nk\r\n${value.Length}\r\n{value}", closes: true);

        Assert.Equal("+OK\r\n", await reader.ReadToEndAsync(application.Deadline));
        Assert.Equal(value, (await application.RunAsync("cache-1", "GET", "k")).AsString());
    }

    [Theory]
    [InlineData(CommandNames.Kill)]
    [NightlyData(CommandNames.Pause)]
    [Trait("Duration", "Long")]
    public async Task A_request_is_discarded_if_its_client_gives_up_while_there_is_no_primary(string fault)
    {
        await using var application = await StartWithoutPasswordAsync();
        await application.ExecuteAsync("cache-1", fault);
        await application.WaitForAsync("cache", snapshot => snapshot.HealthStatus == HealthStatus.Unhealthy);

        using var patient = await SendAsync(application, "INCR patient");
        (await SendAsync(application, "INCR abandoned")).Dispose();
        await application.ExecuteAsync("cache", "force-fail-over");

        Assert.Equal(":1", await patient.ReadLineAsync(application.Deadline));
        using var later = await SendAsync(application, "EXISTS abandoned");
        Assert.Equal(":0", await later.ReadLineAsync(application.Deadline));
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_client_reaches_a_primary_that_rejects_the_relay()
    {
        await using var application = await StartWithoutPasswordAsync();

        // A busy server rejects almost every command. Connect directly, so that the relay hasn't served a client yet.
        var port = application.Resource<RedisTopologyResource>("cache").CreatePlan().GetPorts("cache-1").Port;
        using var script = await SendAsync(application, "CONFIG SET lua-time-limit 1\r\nEVAL 'while true do end' 0", port);
        await application.WaitForAsync("cache", snapshot => snapshot.HealthStatus == HealthStatus.Unhealthy);
        await AssertPassesAtOnceAsync("SCRIPT KILL");

        // The server stays busy until the script has noticed the kill and replied.
        Assert.Equal("+OK", await script.ReadLineAsync(application.Deadline));
        Assert.Contains("killed", await script.ReadLineAsync(application.Deadline));

        using var change = await SendAsync(application, "CONFIG SET requirepass changed\r\nCLIENT KILL TYPE normal", port);
        Assert.Equal("+OK", await change.ReadLineAsync(application.Deadline));
        await change.ReadLineAsync(application.Deadline);
        await AssertPassesAtOnceAsync("AUTH changed");

        // The relay drops a half-closed connection that has to wait for a primary.
        Task AssertPassesAtOnceAsync(string request) => Eventually.Is(async () =>
        {
            using var client = await SendAsync(application, request, closes: true);
            return await client.ReadLineAsync(application.Deadline) == "+OK";
        }, Timeout);
    }

    [ContainerTheory]
    [Trait("Needs", "Containers")]
    [InlineData(RedisRuntime.Container)]
    [NightlyData(RedisRuntime.Process)]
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

    private static async Task<TestApplication> StartWithoutPasswordAsync()
    {
        var application = await TestApplication.BeginAsync(builder =>
            TestTopologies.Upgrade(builder.AddRedis("cache").WithPassword(null), RedisMode.MasterReplica));
        await application.WaitUntilHealthyAsync("cache");
        return application;
    }

    /// <summary>Sends a request on a new connection, to the relay by default, and returns a reader that owns the connection.</summary>
    private static async Task<StreamReader> SendAsync(TestApplication application, string request, int? port = null, bool closes = false)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync("localhost", port ?? application.Resource<RedisTopologyResource>("cache").PrimaryReference.Port);
        var stream = new NetworkStream(socket, ownsSocket: true);
        await stream.WriteAsync(Encoding.ASCII.GetBytes($"{request}\r\n"));
        if (closes)
        {
            socket.Shutdown(SocketShutdown.Send);
        }

        return new StreamReader(stream);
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
