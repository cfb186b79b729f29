using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Options;

namespace Hosting.Tests.Handles;

/// <summary>Tests conversions with an <c>AddRedis</c> that adds more annotations than the current Aspire version does.</summary>
public sealed class LaterAspireTests
{
    private readonly IDistributedApplicationBuilder _builder = LaterBuilder.Wrap(TestApplication.NewBuilder());

    [Fact]
    public async Task Annotations_that_AddRedis_adds_do_not_prevent_a_conversion()
    {
        var converted = _builder.AddRedis("converted").WithRaft();
        var direct = _builder.AddRedisRaft("direct").AsRedis();
        await using var application = await _builder.PrepareAsync();

        Assert.All([converted, direct], redis =>
        {
            Assert.True(redis.Resource.HasAnnotationOfType<ReplicaAnnotation>());
            Assert.False(redis.AsTopology().Resource.HasAnnotationOfType<ReplicaAnnotation>());
        });
    }

    [Fact]
    public async Task An_unknown_annotation_that_the_AppHost_adds_is_still_rejected()
    {
        _builder.AddRedis("cache").WithAnnotation(new ReplicaAnnotation(2)).WithRaft();

        var failure = await Assert.ThrowsAsync<DistributedApplicationException>(_builder.PrepareAsync);

        Assert.Contains("ReplicaAnnotation isn't supported", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_conversion_leaves_no_second_health_check_of_AddRedis()
    {
        _builder.AddRedis("cache").WithRaft();
        await using var application = await _builder.PrepareAsync();

        var checks = application.Services.GetRequiredService<IOptions<HealthCheckServiceOptions>>().Value.Registrations;

        Assert.Distinct(checks.Select(check => check.Name), StringComparer.Ordinal);
    }

    /// <summary>A builder that gives every Redis resource one annotation without a rule and one that topologies reject.</summary>
    [SuppressMessage("Performance", "CA1852:Seal internal types", Justification = "DispatchProxy derives from this class.")]
    private class LaterBuilder : DispatchProxy
    {
        private IDistributedApplicationBuilder? _inner;

        public static IDistributedApplicationBuilder Wrap(IDistributedApplicationBuilder inner)
        {
            var proxy = Create<IDistributedApplicationBuilder, LaterBuilder>();
            ((LaterBuilder)proxy)._inner = inner;
            return proxy;
        }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
        {
            var result = targetMethod!.Invoke(_inner, args);
            if (result is IResourceBuilder<RedisResource> added && targetMethod.Name == nameof(_inner.AddResource))
            {
                added.WithAnnotation(new ReplicaAnnotation(1)).WithContainerNetworkAlias("later");
            }

            return result switch
            {
                IResourceBuilder<RedisResource> redis => new LaterResource<RedisResource>((IDistributedApplicationBuilder)this, redis),
                IResourceBuilder<RedisRaftResource> raft =>
                    new LaterResource<RedisRaftResource>((IDistributedApplicationBuilder)this, raft),
                _ => result,
            };
        }
    }

    private sealed class LaterResource<T>(IDistributedApplicationBuilder application, IResourceBuilder<T> inner) : IResourceBuilder<T>
        where T : IResource
    {
        public IDistributedApplicationBuilder ApplicationBuilder => application;

        public T Resource => inner.Resource;

        public IResourceBuilder<T> WithAnnotation<TAnnotation>(
            TAnnotation annotation, ResourceAnnotationMutationBehavior behavior = ResourceAnnotationMutationBehavior.Append)
            where TAnnotation : IResourceAnnotation
        {
            inner.WithAnnotation(annotation, behavior);
            return this;
        }
    }
}
