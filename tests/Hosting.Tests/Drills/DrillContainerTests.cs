using RedisTopologies;
using TestServers;

namespace Hosting.Tests.Drills;

[Trait("Needs", "Containers")]
public sealed class DrillContainerTests
{
    [ContainerFact]
    public async Task Containers_and_a_project_are_told_apart_and_the_volume_keeps_its_data()
    {
        const string client = "redis-cli -h $CACHE_HOST -p $CACHE_PORT -a $CACHE_PASSWORD --no-auth-warning -i 0.3";
        var volume = $"drill-{Guid.NewGuid():N}";
        using var state = new TemporaryDirectory();
        try
        {
            await using var application = await DrilledApplication.StartAsync(cache =>
            {
                void Add(string name, string command) => cache.ApplicationBuilder
                    .AddContainer(name, ContainerEngine.Image, ContainerEngine.Tag)
                    .WithArgs("sh", "-c", $"trap exit TERM; while true; do {command}; done & wait").WithReference(cache).WaitFor(cache);

                cache.WithImage(ContainerEngine.Image, ContainerEngine.Tag).WithImageRegistry(null).WithDataVolume(volume)
                    .WithFaultInjection().AsTopology().WithRuntime(RedisRuntime.Container).Resource.Settings.DataDirectory = state.Path;
                Add("stuck", $"{client} -r -1 incr stuck");
                Add("fresh", $"{client} incr fresh");
                cache.AddOrders("api", "consumer", "fixed");
            });
            await application.Cache.Nodes[0].AskAsync("SET", "kept", "1");
            application.SaveAnswer(""" "discardChanges": true """);

            // Each command of "fresh" opens a connection, which the drill identifies with 'docker inspect'. On a busy machine, that takes
            // too long for the short baseline of the other tests.
            var report = await application.DrillAsync(
                [DrillScenario.DemotedPrimary, DrillScenario.EmptyRestart],
                options => (options.Baseline, options.RecoveryTimeout) = (new DrillOptions().Baseline, TimeSpan.FromSeconds(12)));

            report.AssertResults("stuck demoted-primary Failed stays-on-replica");
            Assert.Equal(
                ["INCR on stuck", "INCR on fresh", "XREADGROUP in the consumer group billing on api:stream"],
                report.Resources.SelectMany(resource => resource.Watched));
            Message.Names(string.Join(' ', report.Warnings), "empty-restart", "kept");
            await application.Cache.Nodes[0].StopAsync();
            await application.Cache.RecoverAsync();
            Assert.Equal("1", (await application.Cache.Nodes[0].AskAsync("GET", "kept")).AsString());
        }
        finally
        {
            await ContainerEngine.RunAsync("volume", "rm", "--force", volume, $"{volume}-cache-1");
        }
    }
}
