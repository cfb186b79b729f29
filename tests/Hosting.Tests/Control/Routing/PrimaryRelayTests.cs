using System.Net;
using System.Net.Sockets;
using Hosting.Tests.Control.Observation;
using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Routing;
using TestServers;
using FreePorts = RedisTopologies.Hosting.Planning.LocalMachine.FreePorts;

namespace Hosting.Tests.Control.Routing;

/// <summary>Tests the relay with plain sockets on both sides, and with observations that the test controls.</summary>
public sealed class PrimaryRelayTests
{
    [Fact]
    public async Task A_request_is_discarded_if_its_client_gives_up_during_the_check_that_finds_the_primary_again()
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        using var server = new TcpListener(IPAddress.Loopback, port: 0);
        server.Start();
        var primary = new RedisEndpoint("127.0.0.1", ((IPEndPoint)server.LocalEndpoint).Port);
        var down = new TopologyDescription(
            RedisMode.Raft, TopologyHealth.Unhealthy, [], [], [], [new NodeDescription(primary, NodeRole.Master, null, [], null)]);
        var up = down with { Masters = [primary] };
        var (observation, checks, port) = (Task.FromResult(up), 0, FreePorts.Take(1)[0]);
        var topology = TestApplication.NewBuilder().AddRedisReplication("cache").Resource;
        await using var observer = new FakeAdministrator(ObserveAsync).CreateObserver(TimeProvider.System);
        await observer.PollAsync(timeout.Token);
        using var relay = new PrimaryRelay(new PrimaryLocator(topology.CreatePlan(), observer), new NoTimers());
        relay.Start(port, containerAddress: null, timeout.Token);
        await CheckAsync();
        observation = Task.FromResult(down);
        await CheckAsync();

        var recovery = new TaskCompletionSource<TopologyDescription>();
        (observation, checks) = (recovery.Task, 0);
        using var impatient = await SendAsync(1);

        // Dispose alone doesn't close the connection while a process that another test is starting holds a copy of the descriptor.
        impatient.Shutdown(SocketShutdown.Both);
        await Eventually.Is(() => Volatile.Read(ref checks) > 0);
        recovery.SetResult(up);
        using var patient = await SendAsync(2);

        using var accepted = await server.AcceptSocketAsync(timeout.Token);
        var request = new byte[1];
        await accepted.ReceiveAsync(request, timeout.Token);
        Assert.Equal(2, request[0]);

        Task CheckAsync() => relay.PauseDuringAsync(() => Task.CompletedTask, timeout.Token);

        Task<TopologyDescription> ObserveAsync()
        {
            Interlocked.Increment(ref checks);
            return observation;
        }

        async Task<Socket> SendAsync(byte value)
        {
            var client = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await client.ConnectAsync(IPAddress.Loopback, port, timeout.Token);
            await client.SendAsync(new[] { value }, timeout.Token);
            return client;
        }
    }

    /// <summary>A time provider whose timers never fire, which turns off the relay's periodic check.</summary>
    private sealed class NoTimers : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }
}
