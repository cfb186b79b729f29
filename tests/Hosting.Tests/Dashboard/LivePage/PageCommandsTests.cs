using RedisTopologies.Hosting.Dashboard.Commands;
using RedisTopologies.Hosting.Dashboard.LivePage;
using TestServers;

namespace Hosting.Tests.Dashboard.LivePage;

public sealed class PageCommandsTests
{
    [Fact]
    [Trait("Duration", "Long")]
    public async Task The_commands_lead_from_a_killed_primary_to_a_healthy_topology()
    {
        await using var application = await TestApplication.StartAsync(builder =>
        {
            builder.Configuration[LivePageSettings.EnabledKey] = "true";
            return builder.AddRedisReplication("cache", replicas: 2).WithSpareNodes(1);
        });
        using var page = await LivePageClient.CreateAsync(application);
        Assert.Equal(["auto", "cache-2", "cache-3"], await GetReplicaOptionsAsync(page));
        Assert.DoesNotContain(await page.ListCommandsAsync("cache-4"), command => command.GetProperty("isRecovery").GetBoolean());

        await page.RunAsync("cache-3", "kill");
        var killed = await page.RunAsync("cache-1", "kill");
        Message.Names(killed.GetProperty("message").GetString(), "It was the primary", "Fail over", "Start");
        Assert.Equal("start", (await page.ListCommandsAsync("cache-1"))[0].GetProperty("name").GetString());
        await Eventually.Is(async () => await GetReplicaOptionsAsync(page) is ["auto", "cache-2"]);
        Assert.Equal(["auto", "cache-2"], await LoadDashboardOptionsAsync(application));

        var forced = await page.RunAsync("cache", OperatorCommands.ForceFailOver, new { node = "cache-2" });
        Message.Names(forced.GetProperty("message").GetString(), "cache-2 is now the primary");
        Assert.False(forced.TryGetProperty("details", out _));

        await page.RunAsync("cache-1", "start");
        await page.RunAsync("cache-3", "start");
        await page.WaitForTopologyAsync(topology => topology.Status == "Healthy");
    }

    private static async Task<string[]> GetReplicaOptionsAsync(LivePageClient page) =>
    [
        .. (await page.ListCommandsAsync("cache")).Single(one => one.GetProperty("name").ValueEquals(OperatorCommands.ForceFailOver))
            .GetProperty("arguments")[0].GetProperty("options").EnumerateArray().Select(option => option.GetProperty("key").GetString()!),
    ];

    private static async Task<IEnumerable<string>> LoadDashboardOptionsAsync(TestApplication application)
    {
        var command = application.Resource<IResource>("cache").Annotations.OfType<ResourceCommandAnnotation>()
            .Single(one => one.Name == OperatorCommands.ForceFailOver);
        var input = new InteractionInput { Name = "node", InputType = InputType.Choice };
        await command.Arguments[0].DynamicLoading!.LoadCallback(new LoadInputContext
        {
            Input = input,
            AllInputs = new([input]),
            Services = application.Services,
            CancellationToken = application.Deadline,
        });
        return input.Options!.Select(option => option.Key);
    }
}
