using System.Reflection;
using System.Runtime.CompilerServices;
using RedisTopologies.Hosting.Topologies.Registration.Handles;

namespace Hosting.Tests.Topologies.Registration.Handles;

/// <summary>
/// Verifies that each Aspire extension method either takes effect on a topology or fails with a message that suggests an alternative.
/// </summary>
public sealed class ExtensionMethodTests
{
    public static TheoryData<string> Methods => [.. MethodExpectations.All.Keys];

    [Fact]
    public void Every_extension_method_available_on_a_topology_has_an_expected_result()
    {
        Assert.Equal(GetMethodNames(typeof(RedisResource)), MethodExpectations.All.Keys.Order(StringComparer.Ordinal));
        Assert.Equal(
            GetMethodNames(typeof(RedisTopologyResource)),
            MethodExpectations.All.Where(method => method.Value.OnTopology is not null).Select(method => method.Key)
                .Order(StringComparer.Ordinal));
    }

    [Theory]
    [MemberData(nameof(Methods))]
    [Trait("Duration", "Long")]
    public async Task A_method_has_the_expected_result_before_an_upgrade_after_an_upgrade_and_on_a_topology(string method)
    {
        var expectation = MethodExpectations.All[method];
        await CheckAsync(expectation, builder => Upgrade(Called(builder.AddRedis("cache"))).AsTopology().Resource);
        await CheckAsync(expectation, builder => Called(Upgrade(builder.AddRedis("cache"))).AsTopology().Resource);
        await CheckAsync(expectation, builder => Called(builder.AddRedisSentinel("cache").AsRedis()).AsTopology().Resource);
        if (expectation.OnTopology is { } call)
        {
            await CheckAsync(expectation, builder =>
            {
                var topology = builder.AddRedisSentinel("cache");
                call(topology);
                return topology.Resource;
            });
        }

        IResourceBuilder<RedisResource> Called(IResourceBuilder<RedisResource> redis)
        {
            expectation.OnRedis(redis);
            return redis;
        }
    }

    private static IResourceBuilder<RedisResource> Upgrade(IResourceBuilder<RedisResource> redis) => redis.WithSentinel();

    private static async Task CheckAsync(MethodExpectation expectation, Func<IDistributedApplicationBuilder, RedisTopologyResource> add)
    {
        using var directory = new TestServers.TemporaryDirectory();
        var builder = DistributedApplication.CreateBuilder(new DistributedApplicationOptions
        {
            Args = expectation.IsForPublishing ? ["--publisher", "compose", "--output-path", directory.Path] : [],
            AssemblyName = typeof(ExtensionMethodTests).Assembly.GetName().Name,
            ProjectDirectory = directory.Path,
            DisableDashboard = true,
        });
        var failure = await Record.ExceptionAsync(async () =>
        {
            var topology = add(builder);
            topology.Handle?.CopySettings();
            if (topology.Settings.Runtime == RedisRuntime.Auto)
            {
                topology.Settings.Runtime = RedisRuntime.Process;
            }

            await using var application = await builder.PrepareAsync();
            Assert.True(expectation.Effect is not null, "The call was accepted.");
            Assert.True(await expectation.Effect(new PreparedTopology(topology, builder, application.Services)), "The call had no effect.");
        });
        if (expectation.Message is null)
        {
            Assert.Null(failure);
        }
        else
        {
            Assert.Contains(expectation.Message, failure!.Message, StringComparison.Ordinal);
        }
    }

    private static IEnumerable<string> GetMethodNames(Type resource) =>
        new[] { typeof(IResource).Assembly, typeof(RedisResource).Assembly }
        .SelectMany(assembly => assembly.GetExportedTypes())
        .SelectMany(type => type.GetMethods(BindingFlags.Public | BindingFlags.Static))
        .Where(method => method.IsDefined(typeof(ExtensionAttribute)) && Accepts(method.GetParameters()[0].ParameterType, resource))
        .Select(method => method.Name)
        .Distinct(StringComparer.Ordinal)
        .Order(StringComparer.Ordinal);

    private static bool Accepts(Type parameter, Type resource) =>
        parameter.IsGenericType && parameter.GetGenericTypeDefinition() == typeof(IResourceBuilder<>)
        && parameter.GetGenericArguments()[0] is var argument
        && (argument.IsGenericParameter ? argument.GetGenericParameterConstraints() : [argument])
            .All(type => type.IsAssignableFrom(resource));
}
