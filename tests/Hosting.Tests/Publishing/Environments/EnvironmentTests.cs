using Aspire.Hosting.Docker;
using RedisLib;
using RedisTopologies.Hosting.Publishing;

namespace Hosting.Tests.Publishing.Environments;

/// <summary>Tests topologies in an application that is published by a compute environment.</summary>
public sealed class EnvironmentTests : IDisposable
{
    private readonly PipelineRun _run = new();
    private readonly StandInEnvironment _environment = new("target");

    public void Dispose() => _run.Dispose();

    [Theory]
    [InlineData("compose", "publish", true)]
    [InlineData("kubernetes", "publish", false)]
    [InlineData("other", "deploy", false)]
    public async Task A_compute_environment_suppresses_the_built_in_publishers(string name, string step, bool isAddedFirst)
    {
        var environment = new StandInEnvironment(name);

        Assert.Empty(await _run.RunAsync(step, builder =>
        {
            builder.Resources.Insert(0, isAddedFirst ? environment : new ParameterResource("unused", _ => "value"));
            var cache = builder.AddRedisServer("cache").PublishAsContainer();
            builder.AddContainer("app", "app").WithBindMount("app.conf", "/etc/app.conf").WithReference(cache);
            if (!isAddedFirst)
            {
                builder.AddResource(environment);
            }
        }));

        Assert.Equal(["app", "cache-node-runtime", "cache-1"], environment.Workloads.Keys);
        Assert.False(Directory.Exists(_run.GetPath("")));
    }

    [Theory]
    [InlineData(RedisMode.MasterReplica, 3)]
    [InlineData(RedisMode.Sentinel, 6)]
    [InlineData(RedisMode.Cluster, 6)]
    [InlineData(RedisMode.Raft, 3)]
    public async Task Nodes_are_containers_with_volumes_and_apps_wait_for_them(RedisMode mode, int count)
    {
        RedisTopologyResource? topology = null;
        await PublishAsync(builder => topology = AddApp(TestTopologies.Add(builder, mode).PublishAsContainer()).Resource);

        var nodes = _environment.Workloads.Values.Where(one => one.Resource is RedisNodeContainerResource).ToArray();
        Assert.Equal(count, nodes.Length);
        Assert.Equal(nodes.Select(node => node.Resource.Name), _environment.Workloads["app"].Waits);
        Assert.Empty(topology!.Nodes);
        Assert.All(nodes, node =>
        {
            var volume = Assert.Single(node.Resource.Annotations.OfType<ContainerMountAnnotation>(), mount => !mount.IsReadOnly);
            Assert.Equal((ContainerMountType.Volume, $"{node.Resource.Name}-data", "/data"), (volume.Type, volume.Source, volume.Target));
            Assert.Equal(["cache-node-runtime"], node.Waits);
            Assert.All(node.Variables.Values, value => Assert.InRange(value.Length, 1, 127 * 1024));
            Assert.Equal("<cache-password>", node.Variables["REDIS_PASSWORD"]);
            Assert.DoesNotContain(node.Variables.Values.Concat(node.Arguments), text => text.AsSpan().ContainsAny("${}"));
        });
    }

    [Fact]
    public async Task Nodes_and_apps_use_the_host_names_of_the_environment()
    {
        await PublishAsync(builder => AddApp(builder.AddRedisSentinel("Cache", replicas: 1).PublishAsContainer()));

        var sentinel = _environment.Workloads["cache-sentinel-2"].Variables;
        Assert.Equal("cache-sentinel-2", sentinel["NODE"]);
        Assert.Equal("cache-1-service cache-2-service", sentinel["NODE_SERVERS"]);
        Assert.Equal("cache-sentinel-1-service cache-sentinel-2-service cache-sentinel-3-service", sentinel["NODE_SENTINELS"]);
        Assert.Equal("redis://:<Cache-password>@cache-sentinel-1-service:26379", _environment.Workloads["app"].Variables["CACHE_URI"]);
    }

    [Fact]
    public async Task Expressions_that_are_read_early_resolve_to_the_final_form()
    {
        await PublishAsync(builder =>
        {
            var cache = builder.AddRedisSentinel("cache", sentinels: 1);
            var other = builder.AddRedisServer("other");
            var server = cache.Resource.Publication!.FirstServerAddress(EndpointProperty.HostAndPort);
            builder.AddContainer("app", "app")
                .WithEnvironment("CACHE", cache.Resource.ConnectionStringExpression)
                .WithEnvironment("PORT", cache.Resource.GetConnectionProperty("Port"))
                .WithEnvironment("SERVER", (ReferenceExpression)server)
                .WithEnvironment("OTHER", other.Resource.ConnectionStringExpression);
            cache.PublishAsContainer();
        });

        Assert.Equal(
            [
                "cache-sentinel-1-service:26379,serviceName=mymaster,password=<cache-password>",
                "26379",
                "cache-1-service:6379",
                "<other-connectionstring>",
            ],
            _environment.Workloads["app"].Variables.Values);
    }

    [Theory]
    [InlineData(false, null, "<cache-connectionstring>")]
    [InlineData(true, null, "cache-1-service:6379,cache-2-service:6379,password=<cache-password>")]
    [InlineData(false, "redis.example:6379", "<cache-connectionstring>")]
    public async Task Only_an_upgraded_topology_gets_nodes_by_default(
        bool isUpgraded, string? known, string expected)
    {
        IResourceCollection? resources = null;

        Assert.Empty(await _run.RunAsync("publish", builder =>
        {
            resources = builder.Resources;
            builder.Configuration["Parameters:cache-connectionstring"] = known;
            builder.AddResource(_environment);
            IResourceBuilder<IResourceWithConnectionString> cache = isUpgraded
                ? builder.AddRedis("cache").WithReplication(replicas: 1)
                : builder.AddRedisReplication("cache", replicas: 1);
            builder.AddContainer("app", "app").WithReference(cache).WaitFor(cache);
        }));

        var hasNodes = expected.StartsWith("cache-1", StringComparison.Ordinal);
        Assert.Equal(expected, _environment.Workloads["app"].Variables["ConnectionStrings__cache"]);
        Assert.Equal(hasNodes ? ["cache-1", "cache-2"] : [], _environment.Workloads["app"].Waits);
        Assert.Equal(hasNodes, !resources!.OfType<ParameterResource>().Any());
    }

    [Theory]
    [InlineData(typeof(KubernetesEnvironmentResource), "StatefulSets")]
    [InlineData(typeof(DerivedEnvironment), "SMB shares")]
    [InlineData(typeof(AzureAppServiceEnvironmentResource), "only HTTP")]
    public async Task An_unsafe_environment_rejects_nodes_but_accepts_existing_servers(Type type, string reason)
    {
        void Configure(IDistributedApplicationBuilder builder) => builder.Resources.Add((IResource)Activator.CreateInstance(type)!);

        var error = await _run.RunAsync(
            "publish", builder => Configure(builder.AddRedisRaft("cache").PublishAsContainer().ApplicationBuilder));

        Assert.StartsWith("cache: the nodes can't run in the environment 'unsafe'.", error, StringComparison.Ordinal);
        Assert.Contains(reason, error, StringComparison.Ordinal);
        Assert.Contains("PublishAsConnectionString()", error, StringComparison.Ordinal);
        Assert.Empty(await _run.RunAsync("publish", builder => Configure(builder.AddRedisRaft("cache").ApplicationBuilder)));
    }

    [Theory]
    [InlineData(true, true, "")]
    [InlineData(false, true, "cache: the application has several compute environments (target, unsafe)")]
    [InlineData(true, false, "app references cache, whose nodes are reachable only inside the environment 'target'")]
    public async Task With_several_environments_a_topology_shares_one_with_its_apps(bool isAssigned, bool isShared, string expected)
    {
        var error = await _run.RunAsync("publish", builder =>
        {
            var target = builder.AddResource(_environment);
            var other = builder.AddResource<StandInEnvironment>(new KubernetesEnvironmentResource());
            var cache = builder.AddRedisServer("cache").PublishAsContainer();
            builder.AddContainer("app", "app").WithReference(cache).WithComputeEnvironment(isShared ? target : other);
            if (isAssigned)
            {
                cache.WithComputeEnvironment(target);
            }
        });

        Assert.Equal(expected, error.Split('.')[0]);
        Assert.Equal(expected.Length == 0, _environment.Workloads.ContainsKey("cache-1"));
    }

    [Fact]
    public async Task An_upgraded_topology_uses_the_environment_of_its_redis_resource()
    {
        await PublishAsync(builder =>
        {
            builder.AddResource(new KubernetesEnvironmentResource());
            builder.AddRedis("cache").WithComputeEnvironment(builder.CreateResourceBuilder(_environment)).WithRaft();
        });

        Assert.Equal(["cache-node-runtime", "cache-1", "cache-2", "cache-3"], _environment.Workloads.Keys);
        Assert.DoesNotMatch("is ignored|is excluded|isn't published|without TLS", _run.Log);
    }

    [Theory]
    [InlineData("target", true)]
    [InlineData("compose", false)]
    public async Task An_explicit_publisher_writes_its_files_unless_an_environment_has_its_name(string name, bool isWritten)
    {
        var environment = new StandInEnvironment(name);

        Assert.Empty(await _run.RunAsync(
            step: null,
            builder => AddApp(builder.AddResource(environment).ApplicationBuilder.AddRedisServer("cache").PublishAsContainer()),
            "--publisher=compose"));

        Assert.Equal(isWritten, File.Exists(_run.GetPath("compose/docker-compose.yaml")));
        Assert.Equal(!isWritten, environment.Workloads.ContainsKey("cache-1"));
    }

    [Fact]
    public async Task In_a_Compose_environment_nodes_restart_and_have_time_to_fail_over()
    {
        var environment = new DockerComposeEnvironmentResource();

        Assert.Empty(await _run.RunAsync(
            "publish", builder => builder.AddResource(environment).ApplicationBuilder.AddRedis("cache").WithRaft()));

        var (node, service) = (environment.Workloads["cache-3"].Resource, new Service());
        Assert.Single(node.Annotations.OfType<DockerComposeServiceCustomizationAnnotation>()).Configure(node, service);
        Assert.Equal(("unless-stopped", "40s"), (service.Restart, service.StopGracePeriod));
        Assert.Contains("*.env.*", await File.ReadAllLinesAsync(_run.GetPath(".gitignore")));
    }

    private static IResourceBuilder<RedisTopologyResource> AddApp(IResourceBuilder<RedisTopologyResource> topology)
    {
        topology.ApplicationBuilder.AddContainer("app", "app").WithReference(topology).WaitFor(topology);
        return topology;
    }

    private async Task PublishAsync(Action<IDistributedApplicationBuilder> configure) =>
        Assert.Empty(await _run.RunAsync("publish", configure + (builder => builder.AddResource(_environment))));

    private sealed class KubernetesEnvironmentResource() : StandInEnvironment("unsafe");

    private sealed class AzureAppServiceEnvironmentResource() : StandInEnvironment("unsafe");

    private class AzureContainerAppEnvironmentResource() : StandInEnvironment("unsafe");

    private sealed class DerivedEnvironment : AzureContainerAppEnvironmentResource;
}
