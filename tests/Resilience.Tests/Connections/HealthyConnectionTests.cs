using RedisTopologies.Resilience.Connections;
using StackExchange.Redis;
using TestServers;

namespace Resilience.Tests.Connections;

[Collection(NonParallelCollection.Name)]
[Trait("Duration", "Long")]
public sealed class HealthyConnectionTests
{
    [Fact]
    public Task Restricted_connections_are_left_alone() => Task.WhenAll(
        StayAsync("$PING=,$SUBSCRIBE="),
        StayAsync("proxy=Twemproxy"),
        StayAsync("proxy=Envoyproxy"),
        StayAsync("", "maxmemory 1"),
        StayAsync("user=app,password=p", "user app on >p ~* resetchannels +@all -quit -info"),
        StayAsync("", isReplica: true),
        StayAsync("$INFO=", isReplica: true));

    [Fact]
    public async Task A_slow_TLS_handshake_is_not_aborted()
    {
        using var certificates = new Certificates();
        await using var server = await RedisProcess.StartAsync(new RedisProcessOptions { Certificates = certificates });
        await using var proxy = new TcpProxy(server.Endpoint);
        await using var app = await ClientApp.ConnectAsync($"{proxy.Address},ssl=true,checkCertificateRevocation=false",
            configure: options => options.TrustIssuer(certificates.AuthorityFile));
        await app.WritesAsync();

        proxy.HandshakeDelay = TimeSpan.FromSeconds(2.4);
        proxy.ResetAll();
        await Eventually.Is(() => !app.Client.IsConnected);

        await app.WritesAsync();
        Assert.Empty(app.Messages);
    }

    [Fact]
    public async Task Monitoring_stops_when_a_multiplexer_is_disposed_or_abandoned()
    {
        await using var server = await RedisProcess.StartAsync();
        using var host = new ConnectionHost();
        var disposed = await ConnectionMultiplexer.ConnectAsync(server.Endpoint.ToString());
        var monitoring = new Watchdog(disposed, host).RunAsync();
        Assert.False(monitoring.IsCompleted);
        await disposed.DisposeAsync();
        await monitoring.WaitAsync(Eventually.DefaultDeadline);
        GC.KeepAlive(disposed);

        var abandoned = await Task.Run(() =>
        {
            // After each watchdog probe, the multiplexer holds a strong reference to itself until its next heartbeat.
            // Use a short heartbeat interval so that it can be collected between probes.
            var multiplexer = ConnectionMultiplexer.Connect(
                server.Endpoint.ToString(), options => options.HeartbeatInterval = TimeSpan.FromMilliseconds(50));
            Assert.NotNull(host.Watch(multiplexer));
            return new WeakReference(multiplexer);
        });
        await Eventually.Is(async () =>
        {
            // Leave time between collections, because each one pauses the other tests in this process.
            await Task.Delay(TimeSpan.FromMilliseconds(700));
            GC.Collect();
            return !abandoned.IsAlive;
        });
    }

    private static async Task StayAsync(string settings, string config = "", bool isReplica = false)
    {
        await using var primary = isReplica ? await RedisProcess.StartAsync() : null;
        await using var server = await RedisProcess.StartAsync(primary is null ? config : $"replicaof 127.0.0.1 {primary.Endpoint.Port}");

        // Wait for the initial synchronization. Without INFO, the client can mistake a replica that is loading for a primary.
        await Eventually.Is(async () => !isReplica
            || (await ClientApp.SendAsync(server, "INFO replication")).Contains("master_link_status:up", StringComparison.Ordinal));
        await using var proxy = new TcpProxy(server.Endpoint);
        await using var app = await ClientApp.ConnectAsync($"{proxy.Address},{settings}");

        // The client itself sometimes needs PING while it connects.
        await ClientApp.SendAsync(server, "ACL SETUSER app -ping");

        // The connection must survive four seconds of light use.
        for (var count = 0; count < 40; count++)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(100));
            await app.Database.StringGetAsync("key");
            _ = isReplica || await app.Database.StringSetAsync("key", 1, flags: CommandFlags.FireAndForget);
        }

        Assert.Empty(app.Messages);
        Assert.Equal(1, app.Client.GetCounters().Interactive.SocketCount);
        Assert.DoesNotMatch(@"count ([6-9]|\d\d+) reason command", await ClientApp.SendAsync(server, "ACL LOG"));
    }
}
