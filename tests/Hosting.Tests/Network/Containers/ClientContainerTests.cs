using RedisLib;
using RedisTopologies.Hosting.Control.Status;
using RedisTopologies.Hosting.Network.Containers;
using TestServers;

namespace Hosting.Tests.Network.Containers;

/// <summary>Tests apps and tools that run in containers and use a topology that announces the loopback address.</summary>
[Trait("Needs", "Containers")]
public sealed class ClientContainerTests
{
    private const int Keys = 10;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(90);

    /// <summary>Writes keys to several shards as soon as the container starts, and doesn't retry.</summary>
    private static readonly string WriteKeys =
        $"for key in $(seq {Keys}); do redis-cli -e -c -h $CACHE_HOST -p $CACHE_PORT incr key:$key || exit 1; done";

    [ContainerTheory]
    [NightlyData(false)]
    [InlineData(true)]
    public Task A_container_follows_a_redirection_in_its_first_request_after_every_start(bool hasFaults) =>
        CheckRedirectionsAsync(builder => builder.AddRedisCluster("cache", replicasPerMaster: 0)
            .WithTestImage().WithRuntime(RedisRuntime.Container).WithFaultInjection(hasFaults));

    [ContainerFact]
    [Trait("Tier", "Nightly")]
    public Task A_container_follows_the_redirections_of_processes() => CheckRedirectionsAsync(
        builder => builder.AddRedisRaft("cache"),
        (app, cache) => app.WithEnvironment(context =>
        {
            // A callback adds no relationship, so the reference can be detected only in the values. The last node isn't the first leader.
            var endpoints = ((IResourceWithConnectionString)cache.Resource).GetConnectionProperties().Single(one => one.Key == "Endpoints");
            context.EnvironmentVariables["NODES"] = endpoints.Value;
        }),
        "node=${NODES##*,}; CACHE_HOST=${node%:*}; CACHE_PORT=${node#*:}; ");

    [ContainerFact]
    [Trait("Tier", "Nightly")]
    public async Task RedisInsight_can_follow_the_redirections_of_a_cluster()
    {
        const string variables = "export REDISCLI_AUTH=$RI_REDIS_PASSWORD1; CACHE_HOST=$RI_REDIS_HOST1; CACHE_PORT=$RI_REDIS_PORT1";
        await using var application = await TestApplication.BeginAsync(builder => builder.AddRedisCluster("cache", replicasPerMaster: 0)
            .WithTestImage().WithRuntime(RedisRuntime.Container).WithFaultInjection()
            .WithRedisInsight(tool => tool.WithImage(ContainerEngine.Image, ContainerEngine.Tag).WithImageRegistry(null)
                .WithArgs("sh", "-c", $"{variables}; until ({WriteKeys}); do :; done")));

        await AssertSucceedsAsync(application, "redis-insight");
    }

    [ContainerFact]
    [Trait("Tier", "Nightly")]
    public async Task A_container_that_uses_no_topology_is_left_alone()
    {
        await using var application = await TestApplication.StartAsync(builder =>
        {
            builder.AddContainer("other", ContainerEngine.Image, ContainerEngine.Tag).WithArgs("test", "!", "-e", "/redis-topologies");
            return builder.AddRedisRaft("cache", nodes: 1);
        });

        await AssertSucceedsAsync(application, "other");
        Assert.Equal(KnownResourceStates.NotStarted, await application.StateAsync(GatewayResource.ResourceName));
    }

    [ContainerFact]
    [Trait("Tier", "Nightly")]
    public async Task A_container_keeps_working_after_the_engine_restarts_it_or_removes_the_gateway()
    {
        await using var application = await TestApplication.StartAsync(builder =>
        {
            var cache = builder.AddRedisCluster("cache", replicasPerMaster: 0).WithTestImage().WithPassword(null);
            builder.AddContainer("app", ContainerEngine.Image, ContainerEngine.Tag)
                .WithArgs("sh", "-c", $"while true; do ({WriteKeys}); done").WithReference(cache).WaitFor(cache);
            return cache;
        }, RedisRuntime.Container);
        await using var redis = await application.ConnectAsync("cache");

        async Task AssertWritesAsync()
        {
            // The first change can come from a round that had already started.
            for (var change = 0; change < 2; change++)
            {
                var before = (await redis.ReadAsync($"key:{Keys}")).Text;
                await Eventually.Is(async () => (await redis.ReadAsync($"key:{Keys}")).Text != before, Timeout);
            }
        }

        async Task<string> GetIdAsync(string name) => await application.WaitForPropertyAsync(name, "container.id", id => id is not null);

        await AssertWritesAsync();
        await ContainerEngine.RunAsync("restart", "-t", "0", await GetIdAsync("app"));
        await AssertWritesAsync();
        await ContainerEngine.RunAsync("kill", await GetIdAsync(GatewayResource.ResourceName));
        await AssertWritesAsync();
        await ContainerEngine.RunAsync("rm", "--force", await GetIdAsync(GatewayResource.ResourceName));
        await AssertWritesAsync();
    }

    [ContainerFact]
    [Trait("Tier", "Nightly")]
    public async Task A_read_only_container_that_is_added_late_reaches_the_primary()
    {
        await using var application = await TestApplication.StartAsync(builder =>
        {
            var cache = builder.AddRedisReplication("cache", replicas: 1).WithTestImage().WithPassword(null);
            builder.OnBeforeStart((_, _) => Task.FromResult(builder.AddContainer("app", ContainerEngine.Image, ContainerEngine.Tag)
                .WithContainerRuntimeArgs("--read-only").WithArgs("sh", "-c", WriteKeys).WithReference(cache).WaitFor(cache)));
            return cache;
        }, RedisRuntime.Container);

        await AssertSucceedsAsync(application, "app");
    }

    [ContainerFact]
    [Trait("Tier", "Nightly")]
    public async Task Two_runs_that_share_a_network_use_their_own_containers()
    {
        // A persistent container makes Aspire put all runs of an AppHost on one network.
        var shared = $"redis-topologies-test-{Guid.NewGuid():N}";
        async Task<TestApplication> StartAsync() => await TestApplication.StartAsync(builder =>
        {
            builder.AddContainer("database", ContainerEngine.Image, ContainerEngine.Tag).WithArgs("sleep", "600")
                .WithContainerName(shared).WithLifetime(ContainerLifetime.Persistent);
            var cache = builder.AddRedisCluster("cache", replicasPerMaster: 0).WithTestImage().WithPassword(null);
            builder.AddContainer("app", ContainerEngine.Image, ContainerEngine.Tag).WithArgs("sh", "-c", WriteKeys)
                .WithReference(cache).WaitFor(cache);
            return cache;
        }, RedisRuntime.Container);

        try
        {
            await using var first = await StartAsync();
            await AssertSucceedsAsync(first, "app");
            await using var second = await StartAsync();
            await AssertSucceedsAsync(second, "app");
        }
        finally
        {
            await ContainerEngine.RunAsync("rm", "--force", shared);
        }
    }

    [NodeContainerTheory]
    [InlineData(RedisMode.Sentinel, false, false)]
    [InlineData(RedisMode.Sentinel, true, true)]
    [InlineData(RedisMode.Cluster, true, false)]
    [Trait("Tier", "Nightly")]
    public async Task A_Node_client_in_a_container_writes_through_a_failover(RedisMode mode, bool hasFaults, bool tls)
    {
        await using var application = await TestApplication.BeginAsync(builder =>
        {
            var cache = TestTopologies.Add(builder, mode).WithTestImage().WithRuntime(RedisRuntime.Container).WithFaultInjection(hasFaults)
                .WithTls(tls);
            builder.AddContainer("app", ContainerEngine.NodeImage, "local").WithReference(cache).WaitFor(cache)
                .WithBindMount(ContainerEngine.NodeClients, "/app", isReadOnly: true).WithArgs("node", "/app/write.mjs");
        });
        await application.WaitUntilHealthyAsync("cache");
        await using var redis = await application.ConnectAsync("cache");

        // The client writes these counters in turn, and each belongs to a different shard.
        async Task WaitForWritesAsync()
        {
            foreach (var key in (string[])["a", "b", "c"])
            {
                var before = (await redis.ReadAsync(key)).Text;
                await Eventually.Is(async () => (await redis.ReadAsync(key)).Text != before, Timeout);
            }
        }

        await WaitForWritesAsync();
        await application.ExecuteAsync("cache-1", CommandNames.Kill);
        await application.WaitForStateAsync("cache-1", KnownResourceStates.Exited);
        await redis.WriteAsync("b", "0"u8.ToArray());
        await WaitForWritesAsync();

        Assert.Equal(KnownResourceStates.Running, await application.StateAsync("app"));
    }

    [ContainerTheory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Tier", "Nightly")]
    public async Task Containers_migrate_to_each_other_and_back(bool isSourcePlain)
    {
        await using var application = await TestApplication.BeginAsync(builder =>
        {
            var old = builder.AddRedis("old").WithImage(ContainerEngine.Image, ContainerEngine.Tag).WithImageRegistry(null);
            builder.AddRedisReplication("cache", replicas: 1).WithTestImage().WithRuntime(RedisRuntime.Container).WithFaultInjection()
                .WithMigrationFrom(isSourcePlain ? old : old.WithReplication(pair => pair.WithRuntime(RedisRuntime.Container)));
        });
        await Task.WhenAll(application.WaitUntilHealthyAsync("old"), application.WaitUntilHealthyAsync("cache"));
        var address = await application.Resource<IResourceWithConnectionString>("old").GetConnectionStringAsync(application.Deadline);
        await using var source = RedisConnection.Create(
            RedisConnectionString.Parse(RedisMode.MasterReplica, address!) with { OperationTimeout = Timeout });
        await source.WriteAsync("count", "1"u8.ToArray());

        await application.ExecuteAsync("cache", "migrate-in");
        Assert.Equal(2, (await application.RunAsync("cache-1", "INCR", "count")).AsInt64());
        await application.ExecuteAsync("cache", "migrate-back");

        await Eventually.Is(async () => (await source.ReadAsync("count")).Text == "2", Timeout);
    }

    private static async Task CheckRedirectionsAsync(
        Func<IDistributedApplicationBuilder, IResourceBuilder<RedisTopologyResource>> add,
        Action<IResourceBuilder<ContainerResource>, IResourceBuilder<RedisTopologyResource>>? reference = null,
        string prefix = "")
    {
        await using var application = await TestApplication.BeginAsync(builder =>
        {
            var cache = add(builder).WithPassword(null);
            var app = builder.AddContainer("app", ContainerEngine.Image, ContainerEngine.Tag).WithArgs("sh", "-c", prefix + WriteKeys);
            (reference ?? ((_, _) => app.WithReference(cache)))(app.WithExplicitStart(), cache);
        });
        await application.WaitUntilHealthyAsync("cache");
        await using var redis = await application.ConnectAsync("cache");

        for (var start = 0; start < 3; start++)
        {
            // The count can grow by two, because the orchestrator may repeat the start of a container that exits quickly.
            var before = (await redis.ReadAsync($"key:{Keys}")).Text;
            await application.ExecuteAsync("app", KnownResourceCommands.StartCommand);
            var failure = await Record.ExceptionAsync(
                () => Eventually.Is(async () => (await redis.ReadAsync($"key:{Keys}")).Text != before, Timeout));
            Assert.True(failure is null, $"After start {start + 1}: {failure?.Message}\n{application.Report}");
            await AssertSucceedsAsync(application, "app");
        }
    }

    private static async Task AssertSucceedsAsync(TestApplication application, string container)
    {
        var exited = await application.WaitForAsync(
            container, snapshot => snapshot.State?.Text == KnownResourceStates.Exited && snapshot.ExitCode is not null);
        Assert.True(exited.ExitCode == 0, $"{container} exited with code {exited.ExitCode}.\n{application.Report}");
    }
}
