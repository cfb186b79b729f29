using Microsoft.Extensions.Logging.Abstractions;
using RedisLib.Administration;
using RedisLib.Modes.Cluster;
using RedisLib.Resp;
using RedisLib.Slots;
using TestServers;

namespace RedisLib.IntegrationTests.Modes.Cluster;

/// <summary>Checks the safeguards of a resize on real servers. <c>ReshardSimulationTests</c> covers many more cases.</summary>
public sealed class ReshardSafetyTests
{
    /// <summary>A hash tag whose slot belongs to the last master, and is among the last to move.</summary>
    private const string Tag = "{a}";

    private const int KeyBytes = 50_000;

    private static readonly string[] SmallCache = ["maxmemory 20mb", "maxmemory-policy allkeys-lru", "repl-backlog-size 16kb"];

    [Fact]
    [Trait("Duration", "Long")]
    public Task A_move_is_rolled_back_if_its_data_grows() => GrowWhileMovingAsync(executable: null);

    [ServerFact(CurrentServers.Redis)]
    [Trait("Duration", "Long")]
    public Task A_move_on_Redis_8_is_rolled_back_if_its_data_grows() => GrowWhileMovingAsync(CurrentServers.Find(CurrentServers.Redis));

    [ServerFact(CurrentServers.Valkey)]
    [Trait("Duration", "Long")]
    public Task A_move_on_Valkey_9_is_rolled_back_if_its_data_grows() => GrowWhileMovingAsync(CurrentServers.Find(CurrentServers.Valkey));

    [Fact]
    [Trait("Duration", "Long")]
    public Task An_open_slot_that_does_not_fit_moves_back() => ReturnOpenSlotAsync(executable: null);

    [ServerFact(CurrentServers.Redis)]
    [Trait("Duration", "Long")]
    public Task An_open_slot_that_does_not_fit_moves_back_on_Redis_8() => ReturnOpenSlotAsync(CurrentServers.Find(CurrentServers.Redis));

    [ServerFact(CurrentServers.Valkey)]
    [Trait("Duration", "Long")]
    public Task An_open_slot_that_does_not_fit_moves_back_on_Valkey_9() => ReturnOpenSlotAsync(CurrentServers.Find(CurrentServers.Valkey));

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_resize_promotes_a_replica_only_after_it_has_saved_its_data()
    {
        const int SaveMicroseconds = 3_000_000;
        var servers = await ClusterServers.StartAsync();
        await using var topology = await FormedTopology.CreateAsync(servers);
        var master = (await topology.WriteAsync(Tag, "value")).ServedBy;
        var replica = (await topology.Administrator.DescribeAsync(CancellationToken.None)).Nodes
            .First(node => node.MasterEndpoint == master).Endpoint;
        await Eventually.Is(async () => (await topology.RunAsync(replica, RedisCommand.Create("DBSIZE"))).AsInt64() > 0);
        await topology.RunAsync(replica, RedisCommand.Create("CONFIG", "SET", "rdb-key-save-delay", SaveMicroseconds));
        await topology.RunAsync(replica, RedisCommand.Create("CONFIG", "SET", "appendonly", "yes"));
        await using var nodes = new AdministeredNodes(servers.Specification, NullLoggerFactory.Instance);
        await nodes.WaitUntilReadyAsync(nodes.DataNodes, CancellationToken.None);
        await using var connections = new MoveConnections(new(servers.Specification, nodes), nodes, servers.Specification);

        await connections.FailOverAsync(replica, CancellationToken.None);

        var log = topology.Server(replica).Log;
        Assert.InRange(
            log.IndexOf("AOF rewrite finished successfully", StringComparison.Ordinal),
            0,
            log.IndexOf("Manual failover user request accepted", StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Duration", "Long")]
    public async Task A_key_that_is_deleted_while_the_target_stalls_stays_deleted()
    {
        var servers = await ClusterServers.StartAsync(configLines: "cluster-node-timeout 60000");
        await using var topology = await FormedTopology.CreateAsync(servers);
        var source = (await topology.WriteAsync(Tag, "value")).ServedBy;
        await using var nodes = new AdministeredNodes(servers.Specification, NullLoggerFactory.Instance);
        await nodes.WaitUntilReadyAsync(nodes.DataNodes, CancellationToken.None);
        var administrator = new ClusterAdministrator(servers.Specification, nodes);
        await using var connections = new MoveConnections(administrator, nodes, servers.Specification);
        var reports = await connections.ReadAsync(waitForSlowNodes: true, CancellationToken.None);
        var move = new SlotMove(reports.Single(report => report.Endpoint == source), reports[0], [HashSlot.Of(Tag)]);
        var target = topology.Server(move.Target.Endpoint);
        var stalling = new StallingTarget(connections, target, () => topology.RunAsync(source, RedisCommand.Create("DEL", Tag)));
        var settings = new TemporarySettings(connections, new());
        var migration = new KeyMigration(stalling, settings, new(connections, settings, [.. nodes.DataNodes]), password: null);

        await Assert.ThrowsAsync<RedisAdministrationException>(() => migration.MoveSmallAsync(
            move, new(connections, move.Target, reports, NodeUsage.MovingPercent), _ => { }, CancellationToken.None));

        Assert.Equal(0, (await topology.RunAsync(move.Target.Endpoint, RedisCommand.Create("DBSIZE"))).AsInt64());
    }

    [Theory]
    [InlineData("proto-max-bulk-len 1mb", "client-query-buffer-limit 1mb", "rename-command KEYS \"\"")]
    [InlineData("rename-command CONFIG \"\"", "rename-command FLUSHALL \"\"", "rename-command MEMORY \"\"")]
    [Trait("Duration", "Long")]
    public async Task A_hardened_cluster_moves_a_large_key_and_its_library(string first, string second, string third)
    {
        await using var topology = await CreateAsync(executable: null, first, second, third);
        var nodes = GetNodes(topology);
        var random = new Random(1);
        for (var field = 0; field < 100; field++)
        {
            await topology.RunAsync(nodes[2], RedisCommand.Create("HSET", Tag, field, random.GetHexString(KeyBytes)));
        }

        await topology.RunAsync(nodes[2], RedisCommand.Create(
            "FUNCTION", "LOAD", "#!lua name=mine\nredis.register_function('size', function(keys) return redis.call('HLEN', keys[1]) end)"));
        var settings = await ReadSettingsAsync(topology);

        await ShrinkAsync(topology);

        Assert.Equal(100, (await topology.RunAsync(nodes[1], RedisCommand.Create("FCALL", "size", 1, Tag))).AsInt64());
        Assert.Equal(settings, await ReadSettingsAsync(topology));
    }

    [Theory]
    [Trait("Duration", "Long")]
    [InlineData("migrate", "MIGRATE")]
    [InlineData("restore-asking", "RESTORE-ASKING")]
    [InlineData("cluster|setslot", "CLUSTER SETSLOT")]
    public async Task A_command_that_the_ACL_denies_is_named_before_any_slot_moves(string denied, string expected)
    {
        await using var topology = await CreateAsync(executable: null, $"user default on nopass ~* &* +@all -{denied}");

        var failure = await Assert.ThrowsAsync<RedisAdministrationException>(() => ShrinkAsync(topology));

        Assert.Contains(expected, failure.Message, StringComparison.Ordinal);
        await AssertUnchangedAsync(topology, keys: 0);
    }

    private static async Task GrowWhileMovingAsync(string? executable)
    {
        await using var topology = await CreateAsync(executable, SmallCache);
        var nodes = GetNodes(topology);
        await FillAsync(topology, nodes[1], "{c}", keys: 200);
        await FillAsync(topology, nodes[2], Tag, keys: 1);
        var settings = await ReadSettingsAsync(topology);
        var growth = new Lazy<Task>(() => FillAsync(topology, nodes[2], Tag, keys: 200));

        // The slot goes to the second master, which has no room for it. The callback blocks the resize while the keys are written.
        var progress = new Callback(report => (report.MovedSlots > 0 ? growth.Value : Task.CompletedTask).GetAwaiter().GetResult());
        var failure = await Assert.ThrowsAsync<RedisAdministrationException>(() => ShrinkAsync(topology, progress));

        Assert.Contains("rolled back", failure.Message, StringComparison.Ordinal);
        await AssertUnchangedAsync(topology, keys: 400);
        Assert.Equal(settings, await ReadSettingsAsync(topology));
    }

    private static async Task ReturnOpenSlotAsync(string? executable)
    {
        await using var topology = await CreateAsync(executable, SmallCache);
        var nodes = GetNodes(topology);
        await FillAsync(topology, nodes[0], "{b}", keys: 200);
        await FillAsync(topology, nodes[2], Tag, keys: 200);
        var (source, target) = await ((ClusterServers)topology.Servers).OpenSlotAsync(HashSlot.Of(Tag));
        await topology.RunAsync(source, RedisCommand.Create("MIGRATE", target.Host, target.Port, $"{Tag}0", 0, 5000));
        var settings = await ReadSettingsAsync(topology);

        await ((IClusterAdministrator)topology.Administrator).ReshardAsync(3, [], progress: null, CancellationToken.None);

        await AssertUnchangedAsync(topology, keys: 400);
        Assert.Equal(settings, await ReadSettingsAsync(topology));
    }

    private static async Task<FormedTopology> CreateAsync(string? executable, params string[] lines)
    {
        RedisProcessOptions options = new() { ConfigLines = ["repl-diskless-sync-delay 0", .. lines] };
        return await FormedTopology.CreateAsync(await ClusterServers.StartAsync(
            executable is null ? options : options with { Executable = executable }));
    }

    private static RedisEndpoint[] GetNodes(FormedTopology topology) => [.. topology.Servers.DataNodes.Select(node => node.Endpoint)];

    private static Task ShrinkAsync(FormedTopology topology, IProgress<ReshardProgress>? progress = null) =>
        ((IClusterAdministrator)topology.Administrator)
            .ReshardAsync(2, [GetNodes(topology)[2], GetNodes(topology)[5]], progress, CancellationToken.None);

    private static async Task FillAsync(FormedTopology topology, RedisEndpoint node, string tag, int keys)
    {
        for (var key = 0; key < keys; key++)
        {
            await topology.RunAsync(node, RedisCommand.Create("SET", $"{tag}{key}", new byte[KeyBytes]));
        }
    }

    /// <summary>Returns the settings that a resize changes temporarily, as far as the nodes allow them to be read.</summary>
    private static Task<string[]> ReadSettingsAsync(FormedTopology topology) => Task.WhenAll(GetNodes(topology).Select(async node =>
    {
        try
        {
            var settings = await topology.RunAsync(
                node, RedisCommand.Create("CONFIG", "GET", "maxmemory*", "cluster-node-timeout", "proto-*", "client-query-*"));
            return string.Join(' ', settings.AsMap().Select(setting => $"{setting.Key}={setting.Value.AsString()}").Order());
        }
        catch (RedisServerException)
        {
            return string.Empty;
        }
    }));

    private static async Task AssertUnchangedAsync(FormedTopology topology, int keys)
    {
        await Eventually.Is(async () => await topology.Administrator.DescribeAsync(CancellationToken.None) is { OpenSlots: [] } cluster
            && cluster.Nodes.All(node => node.Slots is [{ Count: 5461 or 5462 }]));

        // A source deletes its copies in the background after an atomic migration.
        string[] tags = [Tag, "{b}", "{c}"];
        await Eventually.Is(async () => (await Task.WhenAll(GetNodes(topology)[..3].SelectMany(node => tags.Select(
            tag => topology.RunAsync(node, RedisCommand.Create("CLUSTER", "COUNTKEYSINSLOT", HashSlot.Of(tag)))))))
            .Sum(count => count.AsInt64()) == keys);
    }

    /// <summary>Pauses the target until <c>MIGRATE</c> has timed out and an action has run.</summary>
    private sealed class StallingTarget(IReshardNodes nodes, RedisProcess target, Func<Task> beforeResuming) : IReshardNodes
    {
        public TimeProvider Time => nodes.Time;

        public async Task<IReadOnlyList<RespValue>> SendAsync(RedisEndpoint node, IReadOnlyList<RedisCommand> commands, bool isSlow = false)
        {
            if (commands is not [{ Name: "MIGRATE" }, ..])
            {
                return await nodes.SendAsync(node, commands, isSlow);
            }

            target.Pause();
            var replies = await nodes.SendAsync(node, commands, isSlow);
            await beforeResuming();
            target.Resume();
            return replies;
        }

        public Task<ClusterNodeReport[]> ReadAsync(bool waitForSlowNodes, CancellationToken cancellationToken) =>
            nodes.ReadAsync(waitForSlowNodes, cancellationToken);

        public Task RunAsync(ClusterStep step, CancellationToken cancellationToken) => nodes.RunAsync(step, cancellationToken);

        public Task FailOverAsync(RedisEndpoint replica, CancellationToken cancellationToken) =>
            nodes.FailOverAsync(replica, cancellationToken);

        public Task DelayAsync(TimeSpan delay, CancellationToken cancellationToken) => nodes.DelayAsync(delay, cancellationToken);
    }

    private sealed class Callback(Action<ReshardProgress> report) : IProgress<ReshardProgress>
    {
        public void Report(ReshardProgress value) => report(value);
    }
}
