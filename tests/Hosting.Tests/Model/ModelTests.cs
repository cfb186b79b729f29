using System.Net.Sockets;
using System.Runtime.Versioning;
using Aspire.Hosting.Lifecycle;
using Microsoft.Extensions.DependencyInjection;
using RedisTopologies.Hosting.Planning.Files;

namespace Hosting.Tests.Model;

/// <summary>Tests the resources that the extension methods add to the application model.</summary>
public sealed class ModelTests
{
    [Fact]
    public void A_sentinel_topology_has_its_servers_and_sentinels_as_children()
    {
        var builder = TestApplication.NewBuilder();
        var topology = builder.AddRedisSentinel("cache").WithRuntime(RedisRuntime.Process).Resource;
        Assert.Equal(["cache-1", "cache-2", "cache-3"], topology.DataNodes.Select(node => node.Name));
        Assert.Equal(["cache-sentinel-1", "cache-sentinel-2", "cache-sentinel-3"], topology.Sentinels.Select(node => node.Name));
        foreach (var node in topology.Nodes)
        {
            Assert.Contains(node, builder.Resources);
            Assert.Contains(
                node.Annotations.OfType<ResourceRelationshipAnnotation>(), one => one is { Type: "Parent" } && one.Resource == topology);
            Assert.False(node is IResourceWithParent, "A node that implements IResourceWithParent would wait for its own topology.");
        }
    }

    [Fact]
    public void A_cluster_has_a_node_for_every_master_and_replica()
    {
        var topology = TestApplication.NewBuilder().AddRedisCluster("cache", masters: 4, replicasPerMaster: 2).Resource;
        Assert.Equal(12, topology.DataNodes.Count);
        Assert.Empty(topology.Sentinels);
    }

    [Fact]
    public async Task Failover_commands_are_not_offered_without_a_replica()
    {
        var builder = TestApplication.NewBuilder();
        var replicated = builder.AddRedisReplication("replicated").WithRuntime(RedisRuntime.Process).Resource;
        var single = builder.AddRaftNodeServer("single").WithRuntime(RedisRuntime.Process).Resource;
        await using var application = await builder.PrepareAsync();
        Assert.Contains("fail-over", Commands(replicated));
        Assert.Contains("fail-over-to-this", Commands(replicated.DataNodes[0]));
        Assert.DoesNotContain("fail-over", Commands(single));
        Assert.DoesNotContain("fail-over-to-this", Commands(single.DataNodes[0]));

        static IEnumerable<string> Commands(IResource resource) =>
            resource.Annotations.OfType<ResourceCommandAnnotation>().Select(command => command.Name);
    }

    [Fact]
    public void A_Raft_group_creates_nodes_with_client_and_peer_ports()
    {
        var builder = TestApplication.NewBuilder();
        var group = builder.AddRedisRaft("cache", nodes: 5).WithPorts(7000).Resource;
        Assert.Equal(["cache-1", "cache-2", "cache-3", "cache-4", "cache-5"], group.Nodes.Select(node => node.Name));
        Assert.All(group.Nodes, node => Assert.IsType<RedisNodeProcessResource>(node));
        var endpoints = group.DataNodes[4].Annotations.OfType<EndpointAnnotation>()
            .ToDictionary(one => one.Name, one => (one.Port, one.IsProxied));
        Assert.Equal((7004, false), endpoints["tcp"]);
        Assert.Equal((7009, false), endpoints["raft"]);
        Assert.Equal(
            "raft",
            ((IResourceWithConnectionString)group).GetConnectionProperties()
                .Single(property => property.Key == "Mode").Value.ValueExpression);
    }

    [Fact]
    public void Spare_Raft_nodes_require_an_explicit_start_and_are_not_in_the_endpoint_list()
    {
        var group = TestApplication.NewBuilder().AddRedisRaft("cache", nodes: 3, spareNodes: 2).WithPorts(7000).Resource;
        Assert.Equal(
            ["cache-4", "cache-5"],
            group.DataNodes.Where(node => node.HasAnnotationOfType<ExplicitStartupAnnotation>()).Select(node => node.Name));
        Assert.Equal(
            "{cache-1.bindings.tcp.host}:{cache-1.bindings.tcp.port},"
            + "{cache-2.bindings.tcp.host}:{cache-2.bindings.tcp.port},{cache-3.bindings.tcp.host}:{cache-3.bindings.tcp.port}",
            ((IResourceWithConnectionString)group).GetConnectionProperties()
                .Single(property => property.Key == "Endpoints").Value.ValueExpression);
    }

    [Fact]
    public async Task A_raft_group_accepts_both_transfer_leader_and_fail_over()
    {
        var builder = TestApplication.NewBuilder();
        var (group, alone) = (builder.AddRedisRaft("cache").Resource, builder.AddRedisRaft("alone", nodes: 1).Resource);
        await using var application = await builder.PrepareAsync();
        Assert.Equal(
            [
                "transfer-leader", "fail-over", "add-node", "add-replica", "take-snapshot", "fill", "show-raft", "stop-all", "start-all",
                "restart-all", "start", "stop", "restart", "remove-replica", "cancel-resize",
            ],
            Commands(group));
        Assert.Equal(
            ["transfer-leader-to-this", "fail-over-to-this", "remove-node", "kill", "pause", "resume", "partition", "heal"],
            Commands(group.DataNodes[0]));
        Assert.DoesNotContain("transfer-leader", Commands(alone));

        static IEnumerable<string> Commands(IResource resource) =>
            resource.Annotations.OfType<ResourceCommandAnnotation>().Select(command => command.Name);
    }

    [Fact]
    public async Task A_command_of_the_AppHost_replaces_the_built_in_command_with_the_same_name()
    {
        var builder = TestApplication.NewBuilder();
        var topology = builder.AddRedisReplication("cache").WithCommand("fill", "Seed", _ => Task.FromResult(CommandResults.Success()));
        await using var application = await builder.PrepareAsync();

        var commands = topology.Resource.Annotations.OfType<ResourceCommandAnnotation>();
        Assert.Equal("Seed", Assert.Single(commands, command => command.Name == "fill").DisplayName);
    }

    [Fact]
    public void A_Raft_group_runs_in_containers_with_the_configured_image()
    {
        var group = TestApplication.NewBuilder().AddRedisRaft("cache").WithRuntime(RedisRuntime.Container)
            .WithImage("raftnode", "1").Resource;
        var node = Assert.IsType<RedisNodeContainerResource>(group.DataNodes[0]);
        Assert.Equal("/app/RaftNode", node.Entrypoint);
        Assert.Equal("raftnode", node.Annotations.OfType<ContainerImageAnnotation>().Single().Image);
    }

    [Fact]
    public void Changing_the_runtime_replaces_all_node_resources()
    {
        var builder = TestApplication.NewBuilder();
        var topology = builder.AddRedisReplication("cache").WithRuntime(RedisRuntime.Container);
        Assert.All(topology.Resource.Nodes, node => Assert.IsType<RedisNodeContainerResource>(node));
        Assert.Equal(3, builder.Resources.OfType<RedisNodeContainerResource>().Count());
        topology.WithRuntime(RedisRuntime.Process);
        Assert.All(topology.Resource.Nodes, node => Assert.IsType<RedisNodeProcessResource>(node));
        Assert.Equal(3, builder.Resources.OfType<RedisNodeProcessResource>().Count());
        Assert.Empty(builder.Resources.OfType<RedisNodeContainerResource>());
    }

    [Fact]
    [UnsupportedOSPlatform("windows")]
    public async Task The_server_executable_is_probed_only_after_configuration_is_complete()
    {
        var folder = Directory.CreateTempSubdirectory("hosting-tests-");
        var server = Path.Combine(folder.FullName, "server");
        await File.WriteAllTextAsync(server, "#!/bin/sh\necho asked >>\"$0.log\"\necho 'Redis server v=7.0.15'\n");
        File.SetUnixFileMode(server, PrivateFiles.DirectoryMode);
        var builder = TestApplication.NewBuilder();
        builder.AddRedisReplication("cache").WithRuntime(RedisRuntime.Process).WithExecutable(server).WithPorts(7000);
        await using var application = builder.Build();
        Assert.Empty(builder.Resources.OfType<IRedisNodeResource>());
        Assert.False(File.Exists($"{server}.log"));

        foreach (var subscriber in application.Services.GetServices<IDistributedApplicationEventingSubscriber>())
        {
            await subscriber.SubscribeAsync(builder.Eventing, builder.ExecutionContext, CancellationToken.None);
        }

        Assert.Equal(3, builder.Resources.OfType<IRedisNodeResource>().Count());
        Assert.Equal(["asked"], await File.ReadAllLinesAsync($"{server}.log"));
        folder.Delete(recursive: true);
    }

    [Theory]
    [InlineData(RedisRuntime.Process)]
    [InlineData(RedisRuntime.Container)]
    public void Endpoints_are_unproxied_and_have_unique_ports_that_match_their_target_ports(RedisRuntime runtime)
    {
        var topology = TestApplication.NewBuilder().AddRedisCluster("cache").WithRuntime(runtime).Resource;
        var endpoints = topology.DataNodes.SelectMany(node => node.Annotations.OfType<EndpointAnnotation>()).ToArray();
        Assert.Equal(12, endpoints.Select(one => one.Port).Distinct().Count());
        Assert.All(endpoints, one =>
        {
            Assert.False(one.IsProxied);
            Assert.NotNull(one.Port);
            Assert.Equal(one.Port, one.TargetPort);
            Assert.Equal(ProtocolType.Tcp, one.Protocol);
        });
    }

    [Fact]
    public void A_process_node_has_only_loopback_endpoints()
    {
        var node = TestApplication.NewBuilder().AddRedisCluster("cache").WithRuntime(RedisRuntime.Process).Resource.DataNodes[0];
        var endpoints = node.Annotations.OfType<EndpointAnnotation>().ToDictionary(one => one.Name);
        Assert.Equal(["bus", "tcp"], endpoints.Keys.Order());
        Assert.Equal("redis", endpoints["tcp"].UriScheme);
        Assert.All(endpoints.Values, one => Assert.Equal("127.0.0.1", one.TargetHost));
    }

    [Fact]
    public void Fixed_ports_are_consecutive_and_are_followed_by_the_bus_ports()
    {
        var topology = TestApplication.NewBuilder().AddRedisCluster("cache").WithRuntime(RedisRuntime.Process).WithPorts(7000).Resource;
        Assert.Equal([7000, 7001, 7002, 7003, 7004, 7005], Ports("tcp"));
        Assert.Equal([7006, 7007, 7008, 7009, 7010, 7011], Ports("bus"));

        IEnumerable<int?> Ports(string name) =>
            topology.DataNodes.Select(node => node.Annotations.OfType<EndpointAnnotation>().Single(one => one.Name == name).Port);
    }

    [Fact]
    public void A_connection_string_contains_the_servers_and_the_password() => Assert.Equal(
        "{cache-1.bindings.tcp.host}:{cache-1.bindings.tcp.port},"
        + "{cache-2.bindings.tcp.host}:{cache-2.bindings.tcp.port},password={cache-password.value}",
        TestApplication.NewBuilder().AddRedisReplication("cache", replicas: 1).Resource.ConnectionStringExpression.ValueExpression);

    [Fact]
    public void A_Sentinel_connection_string_contains_the_service_name() => Assert.Equal(
        "{cache-sentinel-1.bindings.tcp.host}:{cache-sentinel-1.bindings.tcp.port},serviceName=mymaster",
        TestApplication.NewBuilder().AddRedisSentinel("cache", sentinels: 1)
            .WithPassword(null).Resource.ConnectionStringExpression.ValueExpression);

    [Fact]
    public void Connection_properties_include_the_standard_Redis_and_topology_properties()
    {
        IResourceWithConnectionString topology = TestApplication.NewBuilder().AddRedisSentinel("cache", sentinels: 1).Resource;
        var properties = topology.GetConnectionProperties()
            .ToDictionary(property => property.Key, property => property.Value.ValueExpression);
        Assert.Equal(["Endpoints", "Host", "Mode", "Password", "Port", "PrimaryUri", "ServiceName", "Uri"], properties.Keys.Order());
        Assert.Equal("sentinel", properties["Mode"]);
        Assert.Equal("{cache-sentinel-1.bindings.tcp.host}", properties["Host"]);
        Assert.Equal("mymaster", properties["ServiceName"]);
        Assert.StartsWith("redis://:{", properties["Uri"], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(RedisRuntime.Process)]
    [InlineData(RedisRuntime.Container)]
    public async Task The_password_does_not_appear_in_arguments_or_environment_variables(RedisRuntime runtime)
    {
        var builder = TestApplication.NewBuilder();
        var topology = builder.AddRedisSentinel("cache").WithRuntime(runtime)
            .WithPassword(builder.AddParameter("password", TestApplication.Password, secret: true)).Resource;
        foreach (var node in topology.Nodes)
        {
            var texts = await ArgumentsAndVariablesAsync(node, builder.ExecutionContext);
            Assert.Contains(texts, text => text.EndsWith("/redis.conf", StringComparison.Ordinal));
            Assert.DoesNotContain(texts, text => text.Contains(TestApplication.Password, StringComparison.Ordinal));
        }
    }

    [Fact]
    public void PublishAsConnectionString_adds_a_secret_parameter_and_no_nodes()
    {
        var builder = TestApplication.NewBuilder("--operation", "publish");
        var topology = builder.AddRedisCluster("cache").WithRuntime(RedisRuntime.Process).WithValkeyImage()
            .PublishAsConnectionString().Resource;
        Assert.Empty(topology.Nodes);
        Assert.Empty(builder.Resources.OfType<IRedisNodeResource>());
        Assert.Equal("{cache-connectionstring.value}", topology.ConnectionStringExpression.ValueExpression);
        Assert.True(builder.Resources.OfType<ParameterResource>().Single(one => one.Name == "cache-connectionstring").Secret);
    }

    [Fact]
    public void AppHost_configuration_is_applied_to_the_topology()
    {
        var builder = TestApplication.NewBuilder(
            "--Topologies:Defaults:Runtime=Process", "--Topologies:cache:FirstPort=7000", "--Topologies:cache:Password=");
        var topology = builder.AddRedisReplication("cache")
            .WithConfiguration(builder.Configuration.GetSection("Topologies:cache")).Resource;
        Assert.Equal(7000, topology.DataNodes[0].Annotations.OfType<EndpointAnnotation>().Single().Port);
        Assert.Null(topology.PasswordParameter);
    }

    [Fact]
    public void Too_few_nodes_are_rejected()
    {
        var builder = TestApplication.NewBuilder();
        Assert.Throws<ArgumentOutOfRangeException>(() => builder.AddRedisCluster("cache", masters: 2));
        Assert.Throws<ArgumentOutOfRangeException>(() => builder.AddRedisSentinel("cache", replicas: 0));
        Assert.Throws<ArgumentOutOfRangeException>(() => builder.AddRedisReplication("cache", replicas: -1));
        Assert.Throws<ArgumentOutOfRangeException>(() => builder.AddRedisRaft("cache", nodes: 0));
    }

    /// <summary>
    /// Runs a node's callbacks and returns the command-line arguments and environment variable values that the orchestrator would receive.
    /// </summary>
    private static async Task<IReadOnlyList<string>> ArgumentsAndVariablesAsync(
        IResource node, DistributedApplicationExecutionContext execution)
    {
        var arguments = new CommandLineArgsCallbackContext([], node);
        foreach (var annotation in node.Annotations.OfType<CommandLineArgsCallbackAnnotation>())
        {
            await annotation.Callback(arguments);
        }

        var environment = new EnvironmentCallbackContext(execution, node);
        foreach (var annotation in node.Annotations.OfType<EnvironmentCallbackAnnotation>())
        {
            await annotation.Callback(environment);
        }

        var texts = new List<string>();
        foreach (var value in arguments.Args.Concat(environment.EnvironmentVariables.Values))
        {
            texts.Add((value is IValueProvider provider ? await provider.GetValueAsync() : value.ToString()) ?? "");
        }

        return texts;
    }
}
