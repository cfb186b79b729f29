using System.Text.Json.Nodes;
using Hosting.Tests.Publishing;
using RedisLib;
using RedisTopologies.Hosting.Model.Configuration;

namespace Hosting.Tests.Topologies.Registration.Handles;

public sealed class UpgradeTests
{
    private readonly IDistributedApplicationBuilder _builder = TestApplication.NewBuilder();

    [Theory]
    [InlineData(RedisMode.MasterReplica, 3)]
    [InlineData(RedisMode.Sentinel, 6)]
    [InlineData(RedisMode.Cluster, 6)]
    [InlineData(RedisMode.Raft, 3)]
    public async Task One_call_replaces_the_server_with_a_topology_that_has_the_same_name_and_password(RedisMode mode, int nodes)
    {
        var redis = _builder.AddRedis("cache");
        var password = redis.Resource.PasswordParameter;
        var app = _builder.AddExecutable("app", "true", ".").WithReference(redis).WaitFor(redis).Resource;

        Assert.Same(redis, TestTopologies.Upgrade(redis, mode));
        await using var application = await _builder.PrepareAsync();

        var topology = Assert.IsAssignableFrom<RedisTopologyResource>(_builder.Resources.Single(resource => resource.Name == "cache"));
        Assert.Equal((mode, nodes, password), (topology.Mode, topology.Nodes.Count(), topology.PasswordParameter));
        Assert.Same(topology, app.Annotations.OfType<WaitAnnotation>().Single().Resource);
        var variables = await app.VariablesAsync(_builder.ExecutionContext);
        Assert.Equal(ModeNames.Of(mode), await variables.ValueAsync("CACHE_MODE"));
        Assert.Equal(topology.ConnectionStringExpression.ValueExpression, redis.Resource.ConnectionStringExpression.ValueExpression);
    }

    [Fact]
    public async Task Only_a_direct_reference_to_AddRedisSentinel_points_to_a_sentinel()
    {
        var direct = _builder.AddRedisSentinel("direct");
        var upgraded = _builder.AddRedis("upgraded").WithSentinel();
        var app = _builder.AddExecutable("app", "true", ".")
            .WithReference(direct).WithReference(direct.AsRedis(), "handle").WithReference(upgraded).Resource;
        await using var application = await _builder.PrepareAsync();

        var variables = await app.VariablesAsync(_builder.ExecutionContext);
        var relay = $"{direct.Resource.CreatePlan().RelayPort}";
        Assert.Equal("{direct-sentinel-1.bindings.tcp.port}", ((ReferenceExpression)variables["DIRECT_PORT"]).ValueExpression);
        Assert.EndsWith($"@localhost:{relay}", await variables.ValueAsync("DIRECT_PRIMARYURI"), StringComparison.Ordinal);
        Assert.Equal(relay, await variables.ValueAsync("HANDLE_PORT"));
        Assert.Equal($"{upgraded.AsTopology().Resource.CreatePlan().RelayPort}", await variables.ValueAsync("UPGRADED_PORT"));
        Assert.Equal(await upgraded.Resource.UriExpression.GetValueAsync(default), await variables.ValueAsync("UPGRADED_URI"));
    }

    [Fact]
    public async Task The_later_of_two_calls_wins()
    {
        var (first, second) = (_builder.AddParameter("first", "a"), _builder.AddParameter("second", "b"));
        var callback = _builder.AddRedis("callback", password: first).WithImageTag("7.2")
            .WithReplication(topology => topology.WithPassword(second).WithImage("redis", "7.4"));
        var after = _builder.AddRedis("after").WithReplication(topology => topology.WithPassword(first).WithImage("redis", "7.2"))
            .WithPassword(second).WithImageTag("7.4");
        var last = _builder.AddRedis("last").WithReplication().WithPassword(first).WithImageTag("7.2");
        last.AsTopology().WithPassword(second).WithImage("redis", "7.4");
        await using var application = await _builder.PrepareAsync();

        Assert.All([callback, after, last], redis => Assert.Equal(
            ("second", "second", "redis:7.4"),
            (redis.Resource.PasswordParameter!.Name, redis.AsTopology().Resource.PasswordParameter!.Name,
                $"{redis.AsTopology().Resource.Settings.Image}")));
    }

    [Fact]
    public void Reading_properties_creates_no_nodes()
    {
        var topology = _builder.AddRedisRaft("cache").WithTls();
        _builder.AddConnectionString("derived", ReferenceExpression.Create($"{topology},abortConnect=false"));

        Assert.StartsWith(
            "{cache-1.bindings.tcp.host}", topology.Resource.ConnectionStringExpression.ValueExpression, StringComparison.Ordinal);
        Assert.NotEmpty(((IResourceWithConnectionString)topology.Resource).GetConnectionProperties().ToArray());
        Assert.Null(topology.Resource.StartProblem);
        var tls = topology.Resource.Tls;

        Assert.Empty(_builder.Resources.OfType<IRedisNodeResource>());
        Assert.Equal(tls!.Authority, topology.Resource.CreatePlan().Tls!.Client.Authority);
    }

    [Fact]
    public async Task An_expression_that_was_read_before_a_setting_reflects_the_setting()
    {
        var topology = _builder.AddRedisRaft("cache");
        var uri = topology.Resource.GetConnectionProperty("Uri");
        topology.WithPassword(null).WithTls();
        await using var application = await _builder.PrepareAsync();

        Assert.Equal($"rediss://localhost:{topology.Resource.CreatePlan().RelayPort}", await uri.GetValueAsync(default));
    }

    [Theory]
    [InlineData("already a topology")]
    [InlineData("is a single Redis server")]
    [InlineData("can't use the image")]
    [InlineData("WithModule requires Redis or Valkey")]
    [InlineData("Use WithHostPort")]
    [InlineData("a configuration file")]
    [InlineData("WithArgs with a parameter")]
    [InlineData("requires containers")]
    [InlineData("after its nodes were read")]
    [InlineData("can't be read-only")]
    public async Task An_invalid_upgrade_is_reported_with_its_cause(string cause)
    {
        var redis = _builder.AddRedis("cache");
        var failure = await Assert.ThrowsAsync<DistributedApplicationException>(() =>
        {
            _ = cause switch
            {
                "already a topology" => redis.WithSentinel().WithRaft(),
                "is a single Redis server" => redis.AsTopology().AsRedis(),
                "can't use the image" => redis.WithImage("redis/redis-stack").WithRaft(),
                "WithModule requires Redis or Valkey" => redis.WithModule("/json.so").WithRaft(),
                "a configuration file" => redis.WithArgs("/etc/redis.conf").WithSentinel(),
                "WithArgs with a parameter" => redis.WithArgs("--maxmemory", _builder.AddParameter("size", "1gb")).WithSentinel(),
                "requires containers" =>
                    redis.WithBindMount(".", "/own").WithSentinel(topology => topology.WithRuntime(RedisRuntime.Process)),
                "after its nodes were read" => redis.WithSentinel(topology => Assert.NotEmpty(topology.Resource.Nodes)).WithHostPort(7000),
                "can't be read-only" => redis.WithDataVolume(isReadOnly: true).WithSentinel(),
                _ => redis.WithArgs("--port", "7000").WithSentinel(),
            };
            return _builder.PrepareAsync();
        });

        Assert.Contains(cause, failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("compose")]
    [InlineData("kubernetes")]
    [InlineData("manifest")]
    public async Task An_upgraded_resource_is_published_like_the_topology_itself(string target)
    {
        using PublishedApp direct = new(), upgraded = new();
        var expected = await direct.PublishAsync(target, builder => AddApp(
            builder, builder.AddRedisReplication("pair"), builder.AddRedisCluster("shards"), builder.AddRedisRaft("group"),
            builder.AddRedisReplication("existing").PublishAsConnectionString()));
        var actual = await upgraded.PublishAsync(target, builder => AddApp(
            builder, builder.AddRedis("pair").WithReplication(), builder.AddRedis("shards").WithCluster(),
            builder.AddRedis("group").WithRaft(),
            builder.AddRedis("existing").WithReplication(topology => topology.PublishAsConnectionString())));

        Assert.Equal(expected.Keys.Order(StringComparer.Ordinal), actual.Keys.Order(StringComparer.Ordinal));

        // An upgraded resource keeps Aspire's default image, which can be newer than that of a topology.
        var aspire = TestApplication.NewBuilder().AddRedis("cache").Resource.Annotations.OfType<ContainerImageAnnotation>().Single();
        Assert.All(expected, file => Assert.Equal(
            file.Value.Replace($"{TopologySettings.RedisImage}", $"redis:{aspire.Tag}", StringComparison.Ordinal), actual[file.Key]));

        static void AddApp(IDistributedApplicationBuilder builder, params IResourceBuilder<IResourceWithConnectionString>[] references)
        {
            var app = builder.AddContainer("app", "app");
            Array.ForEach(references, reference => app.WithReference(reference).WaitFor(reference));
        }
    }

    [Fact]
    public async Task Values_built_from_the_endpoint_are_published_with_the_address_of_a_data_node()
    {
        using var published = new PublishedApp();
        var files = await published.PublishAsync("manifest", builder =>
        {
            var redis = builder.AddRedis("cache").WithPassword(null).WithSentinel().PublishAsContainer();
            builder.AddContainer("app", "app").WithReference(redis)
                .WithEnvironment("URL", redis.Resource.UriExpression)
                .WithEnvironment("TEXT", $"{{{redis.Resource.Host}}}:{redis.Resource.Port}")
                .WithArgs(redis.GetEndpoint("tcp"));
        });

        var app = JsonNode.Parse(files["aspire-manifest.json"])!["resources"]!["app"]!;
        Assert.Equal(
            ["cache-1", "redis://cache-1:6379", "{cache-1}:6379", "redis://cache-1:6379"],
            [(string)app["env"]!["CACHE_HOST"]!, (string)app["env"]!["URL"]!, (string)app["env"]!["TEXT"]!, (string)app["args"]![0]!]);
    }

    [Fact]
    public async Task A_compute_environment_does_not_switch_an_azd_deployment_to_empty_containers()
    {
        using var published = new PublishedApp();
        var failure = await Assert.ThrowsAsync<DistributedApplicationException>(() => published.PublishAsync("manifest", builder =>
        {
            builder.AddRedis("cache").WithSentinel();
            builder.AddResource(new OwnEnvironment());
        }));
        Assert.Contains("deploy with azd", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_resource_with_a_data_volume_is_not_published_as_empty_nodes_by_default()
    {
        using var published = new PublishedApp();
        var failure = await Assert.ThrowsAsync<DistributedApplicationException>(
            () => published.PublishAsync(
                "compose", builder => builder.AddRedis("cache").WithDataVolume("orders").PublishAsContainer().WithSentinel()));
        Message.Names(failure.Message, "volume orders", "empty volumes");

        var files = await published.PublishAsync(
            "compose", builder => builder.AddRedis("cache").WithDataVolume("orders").WithSentinel().PublishAsContainer());
        Assert.Contains("cache-sentinel-3", files["compose/docker-compose.yaml"], StringComparison.Ordinal);
    }

    private sealed class OwnEnvironment() : Resource("own"), IComputeEnvironmentResource;
}
