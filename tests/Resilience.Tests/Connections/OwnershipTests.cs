using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using StackExchange.Redis;
using TestServers;

namespace Resilience.Tests.Connections;

public sealed class OwnershipTests
{
    [Fact]
    public async Task A_host_that_does_not_call_the_method_is_unaffected()
    {
        await using var server = await RedisProcess.StartAsync();
        await using var otherServer = await RedisProcess.StartAsync();
        using var before = CreatePlainHost(otherServer);
        await using var app = await ClientApp.ConnectAsync($"{server.Endpoint}", ClientKind.BeforeBuild, failsFast: true);
        using var after = CreatePlainHost(otherServer);
        using var library = await ConnectionMultiplexer.ConnectAsync($"{otherServer.Endpoint}");

        foreach (var host in new[] { before, after })
        {
            var options = host.Services.GetRequiredService<IOptions<ConfigurationOptions>>().Value;
            Assert.Equal("AspireDefaultOptionsProvider", options.Defaults.GetType().Name);
            Assert.True(host.Services.GetRequiredService<IConnectionMultiplexer>().IsConnected);
        }

        var operations = app.Client.OperationCount;
        await Eventually.Is(() => app.Client.OperationCount > operations + 4);
        Assert.Contains("cmdstat_role", await ClientApp.SendAsync(server, "INFO commandstats"));
        Assert.DoesNotContain("cmdstat_role", await ClientApp.SendAsync(otherServer, "INFO commandstats"));
    }

    private static IHost CreatePlainHost(RedisProcess server)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["ConnectionStrings:redis"] = $"{server.Endpoint}";
        builder.AddRedisClient("redis");
        return builder.Build();
    }
}
