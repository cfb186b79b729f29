using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Lifecycle;
using RedisTopologies.Hosting.Control.Status;
using RedisTopologies.Hosting.Dashboard.Commands;
using RedisTopologies.Hosting.Planning.Files;
using TestServers;

namespace Hosting.Tests.Control;

/// <summary>Tests that a node becomes the primary only if it has the latest writes, or if their loss has been accepted.</summary>
[Trait("Duration", "Long")]
public sealed class PrimaryRecoveryTests
{
    /// <summary>A key that belongs to the first primary of a cluster.</summary>
    private const string Key = "{bbb}key";
    private const string Primary = "cache-1";

    [Theory]
    [NightlyData(RedisMode.Sentinel)]
    [InlineData(RedisMode.Cluster)]
    public async Task A_stale_replica_that_starts_first_waits_for_the_primary(RedisMode mode)
    {
        await using var application = await StartAsync(mode);
        var replica = await RestartStaleReplicaFirstAsync(application);
        await WaitUntilAwaitedAsync(application);
        await AssertClosedAsync(application, replica, mode);
        var refusal = await Assert.ThrowsAsync<RedisAdministrationException>(
            () => GetController(application).FailOverAsync(node: null, application.Deadline));
        Assert.Contains(OperatorCommands.ForceFailOver, refusal.Message, StringComparison.Ordinal);
        Assert.Contains(Primary, await application.WaitForPropertyAsync("cache", NodeStatus.WaitingForProperty, text => text is not null));
        Assert.Contains("Force failover", await application.PropertyAsync("cache", NodeStatus.NextStepProperty));
        Assert.Null(await application.PropertyAsync("cache", "redis.keys"));

        await application.ExecuteAsync(Primary, KnownResourceCommands.StartCommand);
        await WaitUntilHealthyAsync(application);
        await application.WaitForPropertyAsync("cache", NodeStatus.WaitingForProperty, text => text is null);
        Assert.Equal("new", await GetAsync(application));
    }

    [Theory]
    [NightlyData(RedisMode.Sentinel)]
    [InlineData(RedisMode.Cluster)]
    public async Task An_operator_can_promote_a_stale_replica(RedisMode mode)
    {
        await using var application = await StartAsync(mode);
        var replica = await RestartStaleReplicaFirstAsync(application);
        await WaitUntilAwaitedAsync(application);

        await application.ExecuteAsync("cache", OperatorCommands.ForceFailOver);

        Assert.Equal(NodeRole.Master, GetController(application).GetNodeDescription(replica)!.Role);
    }

    [Fact]
    public async Task A_stale_replica_is_promoted_after_the_configured_wait()
    {
        await using var application =
            await StartAsync(RedisMode.MasterReplica, topology => topology.WithAvailabilityAfter(TimeSpan.FromSeconds(1)));

        await application.WaitForRoleAsync(await RestartStaleReplicaFirstAsync(application), "master");
    }

    [Theory]
    [InlineData(RedisMode.Sentinel)]
    [NightlyData(RedisMode.Cluster)]
    public async Task A_stopping_primary_hands_over_or_else_keeps_its_lagging_replica_from_being_promoted(RedisMode mode)
    {
        await using var application = await StartAsync(mode, topology => topology.WithRedisConfiguration("shutdown-timeout", "0"));
        var replica = GetReplica(application);
        await application.ExecuteAsync(replica, CommandNames.Pause);
        await application.RunAsync(Primary, "SET", Key, "new");
        await StopAsync(application, Primary);
        await application.ExecuteAsync(replica, CommandNames.Resume);
        await WaitUntilAwaitedAsync(application);
        await AssertClosedAsync(application, replica, mode);

        await application.ExecuteAsync(Primary, KnownResourceCommands.StartCommand);
        await WaitUntilHealthyAsync(application);
        await application.ExecuteAsync(Primary, KnownResourceCommands.StopCommand);

        Assert.Equal(NodeRole.Master, GetController(application).GetNodeDescription(replica)!.Role);
        Assert.Equal("new", await GetAsync(application));
    }

    [Theory]
    [NightlyData(RedisMode.MasterReplica)]
    [InlineData(RedisMode.Sentinel)]
    [NightlyData(RedisMode.Cluster)]
    public async Task A_primary_that_restarts_without_its_data_does_not_empty_its_replica(RedisMode mode)
    {
        var never = TimeSpan.FromMinutes(1);
        await using var application = await StartAsync(
            mode, topology => topology.WithRedisConfiguration("appendonly", "no").WithFailoverTimes(never, clusterNodeTimeout: never));
        await application.RunAsync(Primary, "SET", Key, "new");
        await Eventually.Is(async () => (await application.RunAsync(GetReplica(application), "DBSIZE")).AsInt64() == 1);

        await application.ExecuteAsync(Primary, CommandNames.Kill);
        await application.ExecuteAsync(Primary, KnownResourceCommands.StartCommand);

        await application.WaitForRoleAsync(Primary, "replica");
        Assert.Equal("new", await GetAsync(application));
    }

    [Fact]
    public async Task A_replica_is_not_healthy_or_promotable_until_it_has_saved_its_data()
    {
        await using var application = await StartAsync(RedisMode.Sentinel);
        var replica = GetReplica(application);
        await KeepUnsavedAsync(application, replica);
        await AssertClosedAsync(application, replica, RedisMode.Sentinel);

        await application.ExecuteAsync(Primary, CommandNames.Kill);
        var error = await Assert.ThrowsAsync<RedisAdministrationException>(
            () => GetController(application).ForceFailOverAsync(node: null, application.Deadline));
        Assert.Contains("until it has saved its data", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_primary_without_its_data_waits_for_a_saving_replica_that_stops_responding()
    {
        await using var application = await StartAsync(RedisMode.MasterReplica);
        var (replica, observer) = (GetReplica(application), GetController(application).Observer);
        await application.RunAsync(Primary, "SET", Key, "new");
        await application.RunAsync(Primary, "CONFIG", "SET", "appendonly", "no");
        await KeepUnsavedAsync(application, replica);
        await application.ExecuteAsync(Primary, CommandNames.Kill);

        // Wait for two polls before pausing the replica, so that the controller has observed its unfinished AOF rewrite.
        var start = application.ExecuteAsync(Primary, KnownResourceCommands.StartCommand);
        await application.WaitForStateAsync(Primary, KnownResourceStates.Starting);
        await observer.NextAsync(Timeout.InfiniteTimeSpan, application.Deadline);
        await observer.NextAsync(Timeout.InfiniteTimeSpan, application.Deadline);
        await application.ExecuteAsync(replica, CommandNames.Pause);
        await Eventually.Is(() => application.Report.Contains($"until its replica {replica} responds", StringComparison.Ordinal));

        // Turning off the AOF ends the rewrite.
        await application.ExecuteAsync(replica, CommandNames.Resume);
        await application.RunAsync(replica, "CONFIG", "SET", "appendonly", "no");
        await start;
        await application.WaitForRoleAsync(Primary, "replica");
        Assert.Equal("new", await GetAsync(application));
    }

    [Fact]
    public async Task A_replica_that_moves_to_another_shard_is_ineligible_until_it_has_synchronized()
    {
        const string Other = "cache-2";
        var never = TimeSpan.FromMinutes(1);
        await using var application =
            await StartAsync(RedisMode.Cluster, topology => topology.WithFailoverTimes(never, clusterNodeTimeout: never));
        var (replica, id) = (GetReplica(application), (await application.RunAsync(Other, "CLUSTER", "MYID")).AsString());
        await application.ExecuteAsync(Other, CommandNames.Pause);

        await application.RunAsync(replica, "CLUSTER", "REPLICATE", id);

        await AssertClosedAsync(application, replica, RedisMode.Cluster);
        var refusal = await Assert.ThrowsAsync<RedisAdministrationException>(
            () => GetController(application).FailOverAsync(replica, application.Deadline));
        Assert.Contains("has moved to another shard", refusal.Message, StringComparison.Ordinal);

        await application.ExecuteAsync(Other, CommandNames.Resume);
        const string Setting = "cluster-replica-no-failover";
        await Eventually.Is(
            async () => (await application.RunAsync(replica, "CONFIG", "GET", Setting)).AsMap()[Setting].AsString() == "no");
    }

    [Fact]
    public async Task A_forced_failover_chooses_a_replica_that_has_saved_its_data()
    {
        await using var application = await StartAsync(RedisMode.MasterReplica, replicas: 2);
        await KeepUnsavedAsync(application, "cache-2");
        await WaitAsync(application, now => now.Nodes.Count(node => node.Problem is not null) == 1);

        await application.ExecuteAsync(Primary, CommandNames.Kill);
        await application.ExecuteAsync("cache", OperatorCommands.ForceFailOver);

        Assert.Equal(NodeRole.Master, GetController(application).GetNodeDescription("cache-3")!.Role);
    }

    [Fact]
    public async Task A_stopped_replica_is_saved_as_stale_immediately()
    {
        using var data = new TemporaryDirectory();
        await using var application = await StartAsync(RedisMode.MasterReplica, topology => topology.WithDataDirectory(data.Path));

        await application.ExecuteAsync(GetReplica(application), KnownResourceCommands.StopCommand);

        Assert.Equal([Primary], PersistedState.Parse(await File.ReadAllTextAsync(Path.Combine(data.Path, "topology.json"))).Current);
    }

    [Fact]
    public async Task A_restarted_replica_that_denies_CONFIG_can_still_be_promoted()
    {
        await using var application = await StartAsync(RedisMode.Cluster, topology => topology
            .WithPassword(topology.ApplicationBuilder.AddParameter("password", TestApplication.Password, secret: true))
            .WithRedisConfiguration("user", $"default on >{TestApplication.Password} ~* &* +@all -config"));
        var replica = GetReplica(application);
        await application.ExecuteAsync(replica, KnownResourceCommands.RestartCommand);
        await application.WaitUntilHealthyAsync(replica);
        await WaitUntilHealthyAsync(application);

        await application.ExecuteAsync(Primary, CommandNames.Kill);

        await application.WaitForRoleAsync(replica, "master");
    }

    [Fact]
    public async Task A_sentinel_that_missed_the_end_of_a_handover_gets_its_detection_time_back()
    {
        await using var application = await StartAsync(RedisMode.Sentinel);
        var topology = application.Services.Running("cache").Plan.Resource;
        var (service, normal) = (topology.ServiceName!, (long)topology.Settings.DownAfter.TotalMilliseconds);

        await application.RunAsync("cache-sentinel-1", "SENTINEL", "SET", service, "down-after-milliseconds", normal + 20_000);

        await Eventually.Is(async () => (await application.RunAsync("cache-sentinel-1", "SENTINEL", "MASTER", service))
            .AsMap()["down-after-milliseconds"].AsString() == $"{normal}");
    }

    [Fact]
    public async Task A_restarted_primary_rejects_writes_while_a_sentinel_is_replacing_it()
    {
        await using var application = await StartAsync(RedisMode.Sentinel, topology => topology.WithFailoverTimes(TimeSpan.FromMinutes(1)));
        const string Sentinel = "cache-sentinel-1";
        var service = application.Services.Running("cache").Plan.Resource.ServiceName!;

        // Start a failover that can't finish, by making the sentinel send an unknown command instead of SLAVEOF.
        await application.RunAsync(Sentinel, "SENTINEL", "SET", service, "rename-command", "SLAVEOF", "NONE", "failover-timeout", 600_000);
        await application.RunAsync(Sentinel, "SENTINEL", "FAILOVER", service);
        await application.ExecuteAsync(Primary, CommandNames.Kill);
        await application.ExecuteAsync(Primary, KnownResourceCommands.StartCommand);

        await WaitAsync(application, now => now.ProblemText.Contains("rejects writes", StringComparison.Ordinal));
        await AssertRejectsWritesAsync(application, Primary);

        await application.RunAsync(Sentinel, "SENTINEL", "SET", service, "failover-timeout", 1);
        await WaitUntilHealthyAsync(application);
        await application.RunAsync(Primary, "SET", Key, "new");
    }

    [Fact]
    public async Task A_restarted_primary_rejects_writes_until_a_majority_of_the_sentinels_respond()
    {
        await using var application = await StartAsync(RedisMode.Sentinel);
        string[] majority = ["cache-sentinel-1", "cache-sentinel-2"];
        await Task.WhenAll(majority.Select(sentinel => StopAsync(application, sentinel)));
        await application.ExecuteAsync(Primary, CommandNames.Kill);
        await application.ExecuteAsync(Primary, KnownResourceCommands.StartCommand);

        // Wait until the remaining sentinel reports only its missing peers, which shows that it considers the primary healthy.
        await WaitAsync(application, now => now.ProblemText.Contains("rejects writes", StringComparison.Ordinal)
            && now.Nodes.Any(node => node is { Role: NodeRole.Sentinel, Problem: var problem }
                && problem?.Contains("other sentinels", StringComparison.Ordinal) == true));
        await AssertRejectsWritesAsync(application, Primary);

        await Task.WhenAll(majority.Select(sentinel => application.ExecuteAsync(sentinel, KnownResourceCommands.StartCommand)));
        await Eventually.Is(async () => (await application.RunAsync(Primary, "SET", Key, "new")).AsString() == "OK");
    }

    [Fact]
    public async Task A_restarted_cluster_primary_rejects_writes_until_a_majority_of_the_primaries_respond()
    {
        // Use a long node timeout, so that Redis doesn't detect the missing primaries and reject writes by itself.
        await using var application = await StartAsync(RedisMode.Cluster, topology => topology.WithFailoverTimes(TimeSpan.FromMinutes(5)));
        string[] others = ["cache-2", "cache-3"];
        await Task.WhenAll(others.Append(Primary).Select(node => application.ExecuteAsync(node, CommandNames.Kill)));
        await application.ExecuteAsync(Primary, KnownResourceCommands.StartCommand);

        await Eventually.Is(async () =>
            (await application.RunAsync(Primary, "CLUSTER", "INFO")).AsString().Contains("cluster_state:ok", StringComparison.Ordinal));
        await AssertRejectsWritesAsync(application, Primary);

        await application.ExecuteAsync(others[0], KnownResourceCommands.StartCommand);
        await Eventually.Is(async () => (await application.RunAsync(Primary, "SET", Key, "new")).AsString() == "OK");
    }

    [Fact]
    public async Task The_successor_is_saved_before_it_is_promoted()
    {
        using var data = new TemporaryDirectory();
        await using var application = await StartAsync(RedisMode.Sentinel, topology => topology.WithDataDirectory(data.Path));
        var replica = GetReplica(application);

        var failover = application.ExecuteAsync("cache", "fail-over");
        await Eventually.Is(async () => (await application.RunAsync(replica, "ROLE")).AsArray()[0].AsString() == "master");

        Assert.Equal(replica, PersistedState.Parse(await File.ReadAllTextAsync(Path.Combine(data.Path, "topology.json"))).Master);
        await failover;
    }

    internal static async Task AssertRejectsWritesAsync(TestApplication application, string node) => Assert.Contains(
        "NOREPLICAS",
        (await Assert.ThrowsAnyAsync<RedisException>(() => application.RunAsync(node, "SET", Key, "lost"))).Message,
        StringComparison.Ordinal);

    private static Task<TestApplication> StartAsync(
        RedisMode mode, Action<IResourceBuilder<RedisTopologyResource>>? configure = null, int replicas = 1) =>
        TestApplication.StartAsync(builder =>
        {
            IResourceBuilder<RedisTopologyResource> topology = mode switch
            {
                RedisMode.Sentinel => builder.AddRedisSentinel("cache", replicas),
                RedisMode.Cluster => builder.AddRedisCluster("cache"),
                _ => builder.AddRedisReplication("cache", replicas),
            };
            configure?.Invoke(topology);
            return topology.WithRuntime(RedisRuntime.Process).WithRedisConfiguration("enable-debug-command", "local");
        });

    private static TopologyController GetController(TestApplication application) => application.Services.Running("cache").Controller;

    private static string GetReplica(TestApplication application)
    {
        var controller = GetController(application);
        var primary = controller.GetEndpoint(Primary);
        return controller.GetName(
            controller.Description!.Nodes.Single(node => node.Role == NodeRole.Replica && node.MasterEndpoint == primary).Endpoint);
    }

    /// <summary>Stops the replica, writes to the primary and kills it, and starts the replica. Returns the name of the replica.</summary>
    private static async Task<string> RestartStaleReplicaFirstAsync(TestApplication application)
    {
        var replica = GetReplica(application);
        await StopAsync(application, replica);
        await application.RunAsync(Primary, "SET", Key, "new");
        await application.ExecuteAsync(Primary, CommandNames.Kill);
        await application.ExecuteAsync(replica, KnownResourceCommands.StartCommand);
        return replica;
    }

    /// <summary>Forces a full synchronization, and keeps the replica from finishing the rewrite that follows it.</summary>
    private static async Task KeepUnsavedAsync(TestApplication application, string replica)
    {
        await application.RunAsync(Primary, "MSET", "a", 1, "b", 2);
        await application.RunAsync(replica, "CONFIG", "SET", "rdb-key-save-delay", 60_000_000);
        await application.RunAsync(Primary, "DEBUG", "CHANGE-REPL-ID");
        await application.RunAsync(Primary, "CLIENT", "KILL", "TYPE", "replica");
        await application.WaitForPropertyAsync(
            replica, NodeStatus.ProblemProperty, text => text?.Contains("saved its data", StringComparison.Ordinal) == true);
    }

    private static async Task StopAsync(TestApplication application, string node)
    {
        await application.ExecuteAsync(node, KnownResourceCommands.StopCommand);
        await application.WaitForAsync(node, snapshot => NodeStates.HasExited(snapshot.State?.Text));
    }

    private static Task WaitUntilAwaitedAsync(TestApplication application) => WaitAsync(
        application, now => now.ProblemText.StartsWith($"waiting for {Primary}, ", StringComparison.Ordinal));

    private static Task WaitUntilHealthyAsync(TestApplication application) =>
        WaitAsync(application, now => now.Health == TopologyHealth.Healthy);

    private static async Task WaitAsync(TestApplication application, Func<TopologyDescription, bool> condition) => Assert.True(
        await GetController(application).WaitForStateAsync(condition, Eventually.DefaultDeadline, application.Deadline),
        GetController(application).Description!.ProblemText);

    private static Task AssertClosedAsync(TestApplication application, string replica, RedisMode mode)
    {
        var (name, value) = mode == RedisMode.Sentinel ? ("replica-priority", "0") : ("cluster-replica-no-failover", "yes");
        return Eventually.Is(async () => (await application.RunAsync(replica, "CONFIG", "GET", name)).AsMap()[name].AsString() == value);
    }

    private static async Task<string> GetAsync(TestApplication application)
    {
        await using var client = await application.ConnectAsync("cache");
        return (await client.ExecuteAsync(RedisCommand.Create("GET", Key), application.Deadline)).AsString();
    }
}
