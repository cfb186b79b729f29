using RedisLib;
using RedisLib.Administration;
using RedisTopologies.Hosting.Control.Lifecycle;
using RedisTopologies.Hosting.Control.Status;
using RedisTopologies.Hosting.Dashboard.Commands;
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
        await AssertReplicaAsync(application, replica);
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
    public async Task A_stopping_primary_hands_over(RedisMode mode)
    {
        await using var application = await StartAsync(mode);
        var replica = GetReplica(application);
        await application.RunAsync(Primary, "SET", Key, "new");

        await application.ExecuteAsync(Primary, KnownResourceCommands.StopCommand);

        Assert.Equal(NodeRole.Master, GetController(application).GetNodeDescription(replica)!.Role);
        Assert.Equal("new", await GetAsync(application));
    }

    [Fact]
    public async Task The_users_of_an_ACL_file_work_beside_those_of_the_agents()
    {
        using var directory = new TemporaryDirectory();
        var file = Path.Combine(directory.Path, "users.acl");
        await File.WriteAllTextAsync(file, "user reader on >secret ~* +get\n");
        await using var application =
            await StartAsync(RedisMode.MasterReplica, topology => topology.WithRedisConfiguration("aclfile", file));

        await application.ExecuteAsync("cache", "fail-over");

        Assert.Equal("OK", (await application.RunAsync("cache-2", "AUTH", "reader", "secret")).AsString());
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
    public async Task A_replica_is_not_healthy_until_it_has_saved_its_data()
    {
        await using var application = await StartAsync(RedisMode.Cluster);
        var replica = GetReplica(application);
        await application.RunAsync(Primary, "MSET", $"{Key}a", 1, $"{Key}b", 2);
        await application.RunAsync(replica, "CONFIG", "SET", "rdb-key-save-delay", 60_000_000);

        // Force a full synchronization. The delay keeps the replica from finishing the rewrite that follows it.
        await application.RunAsync(Primary, "DEBUG", "CHANGE-REPL-ID");
        await application.RunAsync(Primary, "CLIENT", "KILL", "TYPE", "replica");

        await application.WaitForPropertyAsync(
            replica, NodeStatus.ProblemProperty, text => text?.Contains("saved its", StringComparison.Ordinal) == true);
        await WaitAsync(application, now => now.Health == TopologyHealth.Degraded);
        await application.ExecuteAsync(replica, CommandNames.Kill);
    }

    [Fact]
    [Trait("Tier", "Nightly")]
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
    public async Task A_restarted_cluster_primary_rejects_writes_until_a_majority_of_the_primaries_respond()
    {
        // Use a long node timeout, so that Redis doesn't detect the missing primaries and reject writes by itself.
        await using var application = await StartAsync(RedisMode.Cluster, topology => topology.WithFailoverTimes(TimeSpan.FromMinutes(5)));
        var primaries = GetController(application).Description!.Masters.Select(GetController(application).GetName).ToList();
        var replicas = application.Resource<RedisTopologyResource>("cache").Nodes.Select(node => node.Name).Except(primaries);
        await Task.WhenAll(replicas.Select(node => application.ExecuteAsync(node, CommandNames.Kill)));
        await Task.WhenAll(primaries.Select(node => application.ExecuteAsync(node, CommandNames.Kill)));
        await application.ExecuteAsync(Primary, KnownResourceCommands.StartCommand);

        await Eventually.Is(
            async () =>
            {
                Assert.Contains("cluster_state:ok", (await application.RunAsync(Primary, "CLUSTER", "INFO")).AsString().Split("\r\n"));
                return true;
            },
            TimeSpan.FromMinutes(1));
        await AssertRejectsWritesAsync(application, Primary);

        await application.ExecuteAsync("cache-2", KnownResourceCommands.StartCommand);
        await Eventually.Is(async () => (await application.RunAsync(Primary, "SET", Key, "new")).AsString() == "OK");
    }

    internal static async Task AssertRejectsWritesAsync(TestApplication application, string node) => Assert.Contains(
        "NOREPLICAS",
        (await Assert.ThrowsAnyAsync<RedisException>(() => application.RunAsync(node, "SET", Key, "lost"))).Message,
        StringComparison.Ordinal);

    private static Task<TestApplication> StartAsync(
        RedisMode mode, Action<IResourceBuilder<RedisTopologyResource>>? configure = null) =>
        TestApplication.StartAsync(builder =>
        {
            IResourceBuilder<RedisTopologyResource> topology = mode switch
            {
                RedisMode.Sentinel => builder.AddRedisSentinel("cache", replicas: 1),
                RedisMode.Cluster => builder.AddRedisCluster("cache"),
                _ => builder.AddRedisReplication("cache", replicas: 1),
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
        var floor = ReadFloor(application, replica);
        await application.RunAsync(Primary, "SET", Key, "new");

        // Wait until the voters know that the replica has missed the write. A master-replica topology waits for an operator in any case.
        await Eventually.Is(() => application.Services.Running("cache").Resource.NeedsOperator || ReadFloor(application, replica) != floor);
        await application.ExecuteAsync(Primary, CommandNames.Kill);
        await application.ExecuteAsync(replica, KnownResourceCommands.StartCommand);
        return replica;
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

    /// <summary>Reads a replica's floor from a voter's ballot file. Returns an empty string if no floor is saved.</summary>
    private static string ReadFloor(TestApplication application, string replica)
    {
        var plan = application.Services.Running("cache").Plan;
        var path = Path.Combine(plan.Directory.GetNodePath(plan.Sentinels is [.., var last] ? last.Name : "cache-2"), "ballots-v1");
        return File.ReadAllText(path).Split().FirstOrDefault(word => word.StartsWith($"{replica}:", StringComparison.Ordinal)) ?? "";
    }

    private static async Task AssertReplicaAsync(TestApplication application, string node) =>
        Assert.Equal("slave", (await application.RunAsync(node, "ROLE")).AsArray()[0].AsString());

    private static async Task<string> GetAsync(TestApplication application)
    {
        await using var client = await application.ConnectAsync("cache");
        return (await client.ExecuteAsync(RedisCommand.Create("GET", Key), application.Deadline)).AsString();
    }
}
