using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Configuration;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace Hosting.Tests.Planning.LocalMachine;

public sealed class DashboardPortCheckTests : IDisposable
{
    private readonly TcpListener _first = new(IPAddress.Loopback, 0);
    private readonly int _port;

    public DashboardPortCheckTests()
    {
        _first.Start();
        _port = ((IPEndPoint)_first.LocalEndpoint).Port;
    }

    [Theory]
    [InlineData("http://localhost")]
    [InlineData("http://shop.dev.localhost")]
    [InlineData("https://localhost:0;http://127.0.0.1")]
    public async Task An_AppHost_fails_with_the_port_number_when_the_dashboard_port_is_in_use(string urls)
    {
        var exception = await Assert.ThrowsAsync<DistributedApplicationException>(() => StartAsync(urls));

        Assert.StartsWith($"The dashboard's port {_port} is in use", exception.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_AppHost_that_does_not_need_the_port_starts()
    {
        await StartAsync("http://127.0.0.2");
        await StartAsync("http://localhost", hasDashboard: false);
        await StartAsync("http://localhost", hasRandomPorts: true);
    }

    [Fact]
    public async Task Startup_waits_for_a_previous_AppHost_to_release_the_port()
    {
        var start = StartAsync("http://localhost", timeout: TimeSpan.FromMinutes(1));
        Assert.False(start.IsCompleted);

        _first.Stop();

        await start;
    }

    public void Dispose() => _first.Dispose();

    private Task StartAsync(string urls, bool hasDashboard = true, bool hasRandomPorts = false, TimeSpan timeout = default)
    {
        var builder = TestApplication.NewBuilder();
        builder.AddRedisServer("cache");
        Assert.Contains(builder.Services, service => !service.IsKeyedService && service.ImplementationType == typeof(DashboardPortCheck));
        builder.Configuration.AddCommandLine([$"ASPNETCORE_URLS={urls}:{_port}", $"DcpPublisher:RandomizePorts={hasRandomPorts}"]);
        var check = new DashboardPortCheck(new() { DisableDashboard = !hasDashboard }, builder.Configuration) { Timeout = timeout };
        return check.SubscribeAsync(builder.Eventing, builder.ExecutionContext, CancellationToken.None);
    }
}
