using ApiService.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using StackExchange.Redis;
using TestServers;

namespace ApiService.Tests.Startup;

public sealed class PausedMasterTests
{
    [Fact]
    public async Task A_service_that_starts_while_the_master_is_paused_recovers_when_it_resumes()
    {
        await using var servers = await SentinelServers.StartAsync(replicas: 0);
        await Support.Topologies.FormAsync(servers);
        var master = servers.DataNodes[0];

        master.Pause();
        await using var api = new RunningApi(
            new Dictionary<string, string>(Support.Topologies.SettingsFor(servers)) { ["Redis:Client"] = "StackExchange" });

        // This call returns when the service's first connection attempt completes, whether or not it succeeded.
        _ = Record.Exception(() => api.Services.GetRequiredKeyedService<IConnectionMultiplexer>("sentinel"));
        master.Resume();

        await Eventually.Is(async () => (await api.WriteAsync("/cache", "k", "v")).GetProperty("value").GetString() == "v");
    }
}
