using RedisTopologies.Hosting.Dashboard.LivePage;
using TestServers;

// This test uses Aspire's experimental lifetime API.
#pragma warning disable ASPIREPERSISTENCE001

namespace Hosting.Tests.Dashboard.LivePage;

[Trait("Duration", "Long")]
public sealed class ShutdownTests
{
    [Fact]
    public async Task Stopping_the_AppHost_during_an_experiment_restores_persistent_nodes()
    {
        using var directory = new TemporaryDirectory();
        var name = $"c{Guid.NewGuid():N}"[..12];
        var (processes, ports) = (new List<int>(), new List<string>());
        try
        {
            await using (var application = await TestApplication.BeginAsync(builder =>
            {
                builder.Configuration[LivePageSettings.EnabledKey] = "true";
                builder.AddRedisReplication(name, replicas: 1).WithRuntime(RedisRuntime.Process).WithPassword(null)
                    .WithPersistentLifetime().WithDataDirectory(directory.Path);
            }))
            {
                await application.WaitUntilHealthyAsync(name);
                var topology = application.Resource<RedisTopologyResource>(name);
                foreach (var node in topology.Nodes)
                {
                    processes.Add(await application.ProcessIdAsync(node.Name));
                    ports.Add($"{topology.CreatePlan().GetPorts(node.Name).Port}");
                }

                using var page = await LivePageClient.CreateAsync(application, name);
                using var started = await page.PostAsync("/api/experiment", new ExperimentPlan(ExperimentFault.Pause, []));
                await page.WaitForAsync<ExperimentView>("experiment", experiment => experiment.Topologies[0].Runs[0].Events
                    .Any(one => one.Description.StartsWith("Operator promotes", StringComparison.Ordinal)));
            }

            var roles = await Task.WhenAll(ports.Select(port => Tool.RunAsync("redis-cli", ["-p", port, "role"])));
            Assert.Equal(["slave", "master"], roles.Select(role => role.Split('\n')[0].Trim()));
            Assert.Equal("0", (await Tool.RunAsync("redis-cli", ["-p", ports[1], "dbsize"])).Trim());
        }
        finally
        {
            processes.ForEach(id => Signals.Send(id, Signals.Kill));
        }
    }
}
