using Microsoft.Extensions.DependencyInjection;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace Hosting.Tests.Dashboard.Tools;

/// <summary>Tests the integration with the RedisInsight and Redis Commander data browsers.</summary>
public sealed class ToolTests
{
    [Fact]
    public async Task A_shared_RedisInsight_is_configured_with_every_data_node()
    {
        var builder = TestApplication.NewBuilder();
        builder.AddRedisSentinel("cache", replicas: 1, sentinels: 1).WithRuntime(RedisRuntime.Container).WithHostPort(7500)
            .WithRedisInsight(tool => tool.WithHostPort(7600));
        builder.AddRedisServer("queue").WithRuntime(RedisRuntime.Container).WithHostPort(7700).WithPassword(null).WithRedisInsight();
        var tool = builder.Resources.OfType<RedisTopologyToolResource>().Single();
        await using var application = await builder.PrepareAsync();
        Assert.Equal(7600, tool.Annotations.OfType<EndpointAnnotation>().Single().Port);
        Assert.Equal(
            new Dictionary<string, string>
            {
                ["RI_REDIS_ALIAS1"] = "cache-1",
                ["RI_REDIS_HOST1"] = "{cache-1.bindings.tcp.host}",
                ["RI_REDIS_PORT1"] = "{cache-1.bindings.tcp.port}",
                ["RI_REDIS_PASSWORD1"] = "{cache-password.value}",
                ["RI_REDIS_ALIAS2"] = "cache-2",
                ["RI_REDIS_HOST2"] = "{cache-2.bindings.tcp.host}",
                ["RI_REDIS_PORT2"] = "{cache-2.bindings.tcp.port}",
                ["RI_REDIS_PASSWORD2"] = "{cache-password.value}",
                ["RI_REDIS_ALIAS3"] = "queue-1",
                ["RI_REDIS_HOST3"] = "{queue-1.bindings.tcp.host}",
                ["RI_REDIS_PORT3"] = "{queue-1.bindings.tcp.port}",
            },
            await VariablesAsync(tool, builder.ExecutionContext));
    }

    [Fact]
    public async Task Redis_Commander_gets_all_servers_in_one_list()
    {
        var builder = TestApplication.NewBuilder();
        builder.AddRedisReplication("cache", replicas: 1).WithRuntime(RedisRuntime.Container).WithRedisCommander();
        var tool = builder.Resources.OfType<RedisTopologyToolResource>().Single();
        await using var application = await builder.PrepareAsync();
        var variables = await VariablesAsync(tool, builder.ExecutionContext);
        Assert.Equal(
            "cache-1:{cache-1.bindings.tcp.host}:{cache-1.bindings.tcp.port}:0:{cache-password.value},"
            + "cache-2:{cache-2.bindings.tcp.host}:{cache-2.bindings.tcp.port}:0:{cache-password.value}",
            variables["REDIS_HOSTS"]);
    }

    [Fact]
    public async Task Without_a_container_runtime_a_tool_is_omitted_and_the_topology_still_starts()
    {
        await using var application = await TestApplication.StartAsync(builder => builder.AddRedisServer("cache").WithRedisInsight());
        var resources = application.Services.GetRequiredService<DistributedApplicationModel>().Resources;
        Assert.Equal(Machine.ContainerRuntime.Error is null, resources.OfType<RedisTopologyToolResource>().Any());
    }

    private static async Task<Dictionary<string, string>> VariablesAsync(
        RedisTopologyToolResource resource, DistributedApplicationExecutionContext execution)
    {
        var context = new EnvironmentCallbackContext(execution, resource);
        foreach (var annotation in resource.Annotations.OfType<EnvironmentCallbackAnnotation>())
        {
            await annotation.Callback(context);
        }

        return context.EnvironmentVariables.ToDictionary(
            variable => variable.Key,
            variable => variable.Value is IManifestExpressionProvider expression ? expression.ValueExpression : variable.Value.ToString()!);
    }
}
