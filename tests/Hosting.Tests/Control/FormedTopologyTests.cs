using RedisLib;
using RedisTopologies.Hosting.Control.Status;
using RedisTopologies.Hosting.Dashboard.Commands;

namespace Hosting.Tests.Control;

/// <summary>Contains tests that don't change any node's role, so the tests for each mode can share one application.</summary>
public abstract class FormedTopologyTests(SharedTopology shared, RedisMode mode, string summary) : IClassFixture<SharedTopology>
{
    [Fact]
    public async Task A_topology_forms_becomes_healthy_and_reports_its_roles()
    {
        var application = await shared.StartedAsync(mode);
        await application.WaitForPropertyAsync("cache", NodeStatus.TopologyProperty, text => text == summary);
        await application.WaitForRoleAsync("cache-1", "master");
        await application.WaitForRoleAsync(mode == RedisMode.Cluster ? "cache-4" : "cache-2", "replica");
        var topology = application.Resource<RedisTopologyResource>("cache");
        foreach (var node in topology.Nodes)
        {
            await application.Notifications.WaitForResourceHealthyAsync(node.Name, application.Deadline);
        }
    }

    [Fact]
    public async Task The_show_command_lists_the_state_of_every_node()
    {
        var application = await shared.StartedAsync(mode);
        var table = ICustomCommands.For(application.Resource<RedisTopologyResource>("cache")).NodeTable;
        var shown = (await application.ExecuteAsync("cache", table.Name)).Data!;
        Assert.Equal(CommandResultFormat.Markdown, shown.Format);
        Assert.Contains(
            mode switch
            {
                RedisMode.Cluster => "| cache-1 | primary |  | 0-5460 |",
                RedisMode.Sentinel => "| cache-sentinel-3 | cache-1 |",
                _ => "| cache-2 | replica | cache-1 | up |",
            },
            shown.Value,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_fill_command_writes_its_keys_and_counts_them_by_master()
    {
        var application = await shared.StartedAsync(mode);
        var filled = await application.ExecuteAsync("cache", TopologyCommands.Fill);
        Assert.Contains("cache-1", filled.Data!.Value, StringComparison.Ordinal);
        long keys = 0;
        foreach (var master in await TopologyRunTests.MastersAsync(application))
        {
            keys += (await application.RunAsync(master, "DBSIZE")).AsInt64();
        }

        Assert.Equal(FillCommand.Count, keys);
    }

    public sealed class Replication(SharedTopology shared)
        : FormedTopologyTests(shared, RedisMode.MasterReplica, "3 of 3 up, primary cache-1");

    public sealed class Sentinel(SharedTopology shared) : FormedTopologyTests(shared, RedisMode.Sentinel, "6 of 6 up, primary cache-1");

    public sealed class Cluster(SharedTopology shared)
        : FormedTopologyTests(shared, RedisMode.Cluster, "6 of 6 up, primaries cache-1, cache-2, cache-3");
}
