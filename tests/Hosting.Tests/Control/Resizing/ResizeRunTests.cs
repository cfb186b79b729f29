using Microsoft.Extensions.DependencyInjection;
using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Status;
using RedisTopologies.Hosting.Dashboard.Commands;
using RedisTopologies.Hosting.Network.Faults;
using TestServers;

namespace Hosting.Tests.Control.Resizing;

public sealed class ResizeRunTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_lone_master_gains_a_replica_hands_over_to_it_and_rejoins_without_its_old_data()
    {
        await using var application = await TestApplication.StartAsync(
            builder => builder.AddRedisReplication("cache", replicas: 0).WithSpareNodes(1));
        await application.RunAsync("cache-1", "SET", "old", "1");
        await AssertRejectedAsync(application, ResizeCommands.RemoveReplica, "cache-1", "has the only complete copy");
        await AssertRejectedAsync(application, ResizeCommands.RemoveReplica, "cache-2", "isn't a data node");

        var added = await application.ExecuteAsync("cache", ResizeCommands.AddReplica);
        Message.Names(added.Message, "cache-2 joined", "2 nodes", "Restart");
        await AssertRejectedAsync(application, ResizeCommands.AddReplica, node: null, "has no spare nodes");
        await AssertSucceedsAsync(application, ResizeCommands.RemoveReplica, "cache-1");

        Assert.Equal(KnownResourceStates.Finished, await application.StateAsync("cache-1"));
        Assert.Equal(1, (await application.RunAsync("cache-2", "DEL", "old")).AsInt64());
        await application.ExecuteAsync("cache", ResizeCommands.AddReplica);
        await application.ExecuteAsync("cache", "fail-over");
        Assert.True((await application.RunAsync("cache-1", "GET", "old")).IsNull);
        await application.WaitUntilHealthyAsync("cache");
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task Sentinels_discover_an_added_replica_and_forget_a_removed_one()
    {
        await using var application = await TestApplication.StartAsync(
            builder => builder.AddRedisSentinel("cache", replicas: 1).WithSpareNodes(1).WithFaultInjection());
        await AssertRejectedAsync(application, ResizeCommands.RemoveReplica, node: null, "no replica would be left");

        await application.ExecuteAsync("cache", ResizeCommands.AddReplica);
        await AssertSentinelsKnowAsync(replicas: 2);
        await AssertSucceedsAsync(application, ResizeCommands.RemoveReplica, "cache-1");

        await AssertSentinelsKnowAsync(replicas: 1);
        await application.WaitUntilHealthyAsync("cache");

        async Task AssertSentinelsKnowAsync(int replicas)
        {
            foreach (var number in new[] { 1, 2, 3 })
            {
                var known = await application.RunAsync($"cache-sentinel-{number}", "SENTINEL", "REPLICAS", "mymaster");
                Assert.Equal(replicas, known.AsArray().Count);
            }
        }
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_cluster_adds_and_removes_shards_and_reuses_the_removed_nodes()
    {
        await using var application = await TestApplication.StartAsync(
            builder => builder.AddRedisCluster("cache").WithSpareNodes(2).WithTls().WithTimeForHandshakes());
        await application.ExecuteAsync("cache", TopologyCommands.Fill);
        await AssertRejectedAsync(application, ResizeCommands.RemoveShard, node: null, "must keep 3 shards");
        await AssertRejectedAsync(application, ResizeCommands.RemoveReplica, node: null, "no replica would be left");

        // A resize that can't finish isn't retried, and its new nodes become spares again.
        await LoadLibraryAsync("cache-1", version: 1);
        await LoadLibraryAsync("cache-2", version: 2);
        await AssertRejectedAsync(application, ResizeCommands.AddShard, node: null, "'mine' has different code");
        await AssertSizeAsync(application, masters: 3, nodes: 6);
        await LoadLibraryAsync("cache-2", version: 1);

        await application.ExecuteAsync("cache", ResizeCommands.AddShard);
        await AssertSizeAsync(application, masters: 4, nodes: 8);
        await AssertSucceedsAsync(application, ResizeCommands.RemoveShard, "cache-1");
        await AssertSizeAsync(application, masters: 3, nodes: 6);
        Assert.Null(await application.PropertyAsync("cache", NodeStatus.LastFailoverProperty));
        Assert.Equal(6, (await application.RunAsync("cache-2", "CLUSTER", "NODES")).AsString().Trim().Split('\n').Length);

        await application.ExecuteAsync("cache", ResizeCommands.AddReplica);
        await AssertSizeAsync(application, masters: 3, nodes: 7);
        await application.ExecuteAsync("cache", ResizeCommands.RemoveReplica);
        await AssertSizeAsync(application, masters: 3, nodes: 6);

        Task LoadLibraryAsync(string node, int version) => application.RunAsync(
            node, "FUNCTION", "LOAD", "REPLACE", $"#!lua name=mine\nredis.register_function('get', function() return {version} end)");
    }

    [Fact]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public async Task A_resize_can_be_canceled_and_continues_in_the_next_run_if_the_AppHost_stops()
    {
        IResourceBuilder<RedisClusterResource> Add(IDistributedApplicationBuilder builder) =>
            builder.AddRedisCluster("cache", replicasPerMaster: 0).WithSpareNodes(2).WithFaultInjection()
                .WithDataDirectory(_directory.Path);
        await using (var first = await TestApplication.StartAsync(Add))
        {
            await first.ExecuteAsync("cache", TopologyCommands.Fill);
            await AssertRejectedAsync(first, ResizeCommands.AddReplica, node: null, "declared without replicas");

            // Each MIGRATE waits for its target, so this latency makes a move take more than ten seconds.
            var faults = first.Services.Running("cache").Controller.Faults;
            foreach (var spare in new[] { "cache-4", "cache-5" })
            {
                await faults.InjectAsync(new NetworkFault.Latency(spare, TimeSpan.FromMilliseconds(25)), first.Deadline);
            }

            var adding = await StartMovingAsync(first);
            await first.ExecuteAsync("cache", ResizeCommands.Cancel);
            Assert.True((await adding).Canceled);
            Assert.Null(await first.PropertyAsync("cache", NodeStatus.ResizeProperty));
            _ = await StartMovingAsync(first);
        }

        await using var second = await TestApplication.StartAsync(Add);

        await AssertSizeAsync(second, masters: 5, nodes: 5);

        static async Task<Task<ExecuteCommandResult>> StartMovingAsync(TestApplication application)
        {
            var adding = application.TryExecuteAsync("cache", ResizeCommands.AddShard);
            await application.WaitForPropertyAsync(
                "cache", NodeStatus.ResizeProperty, value => value?.Contains("slots moved", StringComparison.Ordinal) == true
                    && !value.Contains("(0 of", StringComparison.Ordinal));
            return adding;
        }
    }

    [Theory]
    [Trait("Duration", "Long")]
    [InlineData(RedisMode.MasterReplica)]
    [NightlyData(RedisMode.Cluster)]
    [NightlyData(RedisMode.Raft)]
    public async Task Changing_the_counts_of_a_persistent_topology_resizes_it_at_the_next_start(RedisMode mode)
    {
        Task<TestApplication> StartAsync(int size) => TestApplication.StartAsync(builder => (mode switch
        {
            RedisMode.Cluster => (IResourceBuilder<RedisTopologyResource>)builder.AddRedisCluster("cache", masters: size),
            RedisMode.Raft => builder.AddRedisRaft("cache", nodes: size),
            _ => builder.AddRedisReplication("cache", replicas: size - 1),
        }).WithDataDirectory(_directory.Path));
        int GetMasters(int size) => mode == RedisMode.Cluster ? size : 1;
        int GetNodes(int size) => mode == RedisMode.Cluster ? 2 * size : size;
        await using (var first = await StartAsync(3))
        {
            await first.ExecuteAsync("cache", TopologyCommands.Fill);
        }

        await using (var grown = await StartAsync(4))
        {
            await AssertSizeAsync(grown, GetMasters(4), GetNodes(4));

            // Make a node that is about to be dropped a master.
            var last = $"cache-{GetNodes(4)}";
            await (await grown.PropertyAsync(last, NodeStatus.RoleProperty) == "master"
                ? Task.CompletedTask
                : grown.ExecuteAsync(last, "fail-over-to-this"));
        }

        await using var shrunk = await StartAsync(3);

        await AssertSizeAsync(shrunk, GetMasters(3), GetNodes(3));
        Assert.Equal(KnownResourceStates.Finished, await shrunk.StateAsync($"cache-{GetNodes(4)}"));
    }

    /// <summary>Asserts that the topology has the specified size, and that its masters have all the keys of the fill command.</summary>
    private static async Task AssertSizeAsync(TestApplication application, int masters, int nodes)
    {
        var controller = application.Services.Running("cache").Controller;
        await application.WaitUntilHealthyAsync("cache");
        var observed = await controller.PollAsync(application.Deadline);
        var counts = await Task.WhenAll(observed.Masters.Select(master => application.RunAsync(controller.GetName(master), "DBSIZE")));

        Assert.Equal((masters, nodes), (observed.Masters.Count, observed.Nodes.Count));
        Assert.Equal(FillCommand.Count, counts.Sum(count => count.AsInt64()));
        int[] slots = [.. observed.Nodes.Where(node => node.Role == NodeRole.Master).Select(node => node.Slots.Sum(range => range.Count))];
        Assert.InRange(slots.Max() - slots.Min(), 0, 1);
    }

    private static Task<ExecuteCommandResult> ExecuteAsync(TestApplication application, string command, string? node) =>
        application.Services.GetRequiredService<ResourceCommandService>().ExecuteCommandAsync(
            application.Resource<RedisTopologyResource>("cache"),
            command,
            new(node is null ? [] : [new InteractionInput { Name = "node", InputType = InputType.Text, Value = node }]),
            application.Deadline);

    private static async Task AssertSucceedsAsync(TestApplication application, string command, string node)
    {
        var result = await ExecuteAsync(application, command, node);
        Assert.True(result.Success, result.Message);
    }

    private static async Task AssertRejectedAsync(TestApplication application, string command, string? node, string reason) =>
        Assert.Contains(reason, (await ExecuteAsync(application, command, node)).Message, StringComparison.Ordinal);
}
