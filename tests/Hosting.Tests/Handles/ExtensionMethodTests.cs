using System.Reflection;
using System.Runtime.CompilerServices;

namespace Hosting.Tests.Handles;

/// <summary>
/// Verifies that each Aspire extension method either takes effect on a topology or fails with a message that suggests an alternative.
/// </summary>
public sealed class ExtensionMethodTests
{
    public static TheoryData<string> Methods => [.. MethodDecisions.All.Keys];

    [Fact]
    public void Every_method_that_compiles_on_a_topology_has_a_decision()
    {
        Assert.Equal(NamesOfMethodsFor(typeof(RedisResource)), MethodDecisions.All.Keys.Order(StringComparer.Ordinal));
        Assert.Equal(
            NamesOfMethodsFor(typeof(RedisTopologyResource)),
            MethodDecisions.All.Where(method => method.Value.OnTopology is not null).Select(method => method.Key)
                .Order(StringComparer.Ordinal));
    }

    [Theory]
    [MemberData(nameof(Methods))]
    public async Task The_decision_holds_before_and_after_the_upgrade_and_on_a_topology(string method)
    {
        var decision = MethodDecisions.All[method];
        await CheckAsync(decision, builder => Upgrade(Called(builder.AddRedis("cache"))).AsTopology().Resource);
        await CheckAsync(decision, builder => Called(Upgrade(builder.AddRedis("cache"))).AsTopology().Resource);
        await CheckAsync(decision, builder => Called(builder.AddRedisSentinel("cache").AsRedis()).AsTopology().Resource);
        if (decision.OnTopology is { } call)
        {
            await CheckAsync(decision, builder =>
            {
                var topology = builder.AddRedisSentinel("cache");
                call(topology);
                return topology.Resource;
            });
        }

        IResourceBuilder<RedisResource> Called(IResourceBuilder<RedisResource> redis)
        {
            decision.OnRedis(redis);
            return redis;
        }
    }

    private static IResourceBuilder<RedisResource> Upgrade(IResourceBuilder<RedisResource> redis) => redis.WithSentinel();

    private static async Task CheckAsync(MethodDecision decision, Func<IDistributedApplicationBuilder, RedisTopologyResource> add)
    {
        using var directory = new TestServers.TemporaryDirectory();
        var builder = DistributedApplication.CreateBuilder(new DistributedApplicationOptions
        {
            Args = decision.IsForPublishing ? ["--publisher", "compose", "--output-path", directory.Path] : [],
            AssemblyName = typeof(ExtensionMethodTests).Assembly.GetName().Name,
            ProjectDirectory = directory.Path,
            DisableDashboard = true,
        });
        var failure = await Record.ExceptionAsync(async () =>
        {
            var topology = add(builder);
            topology.Handle?.ApplyChanges();
            if (topology.Settings.Runtime == RedisRuntime.Auto)
            {
                topology.Settings.Runtime = RedisRuntime.Process;
            }

            await using var application = await builder.PrepareAsync();
            Assert.True(decision.Effect is not null, "The call was accepted.");
            Assert.True(await decision.Effect(new PreparedTopology(topology, builder, application.Services)), "The call had no effect.");
        });
        if (decision.Message is null)
        {
            Assert.Null(failure);
        }
        else
        {
            Assert.Contains(decision.Message, failure!.Message, StringComparison.Ordinal);
        }
    }

    private static IEnumerable<string> NamesOfMethodsFor(Type resource) =>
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
