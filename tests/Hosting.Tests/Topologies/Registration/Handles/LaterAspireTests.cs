using System.Reflection;
using Aspire.Hosting.Eventing;
using Aspire.Hosting.Pipelines;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

// The builder interface has experimental members.
#pragma warning disable ASPIREPIPELINES001, ASPIREUSERSECRETS001

namespace Hosting.Tests.Topologies.Registration.Handles;

/// <summary>Tests conversions with an <c>AddRedis</c> that adds more annotations than the current Aspire version does.</summary>
public sealed class LaterAspireTests
{
    private readonly LaterBuilder _builder = new(TestApplication.NewBuilder());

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
    private sealed class LaterBuilder(IDistributedApplicationBuilder inner) : IDistributedApplicationBuilder
    {
        public ConfigurationManager Configuration => inner.Configuration;

        public string AppHostDirectory => inner.AppHostDirectory;

        public Assembly? AppHostAssembly => inner.AppHostAssembly;

        public IHostEnvironment Environment => inner.Environment;

        public IServiceCollection Services => inner.Services;

        public IDistributedApplicationEventing Eventing => inner.Eventing;

        public DistributedApplicationExecutionContext ExecutionContext => inner.ExecutionContext;

        public IResourceCollection Resources => inner.Resources;

        public IDistributedApplicationPipeline Pipeline => inner.Pipeline;

        public IUserSecretsManager UserSecretsManager => inner.UserSecretsManager;

        public IResourceBuilder<T> AddResource<T>(T resource)
            where T : IResource
        {
            var added = inner.AddResource(resource);
            (added as IResourceBuilder<RedisResource>)?.WithAnnotation(new ReplicaAnnotation(1)).WithContainerNetworkAlias("later");
            return new LaterResource<T>(this, added);
        }

        public IResourceBuilder<T> CreateResourceBuilder<T>(T resource)
            where T : IResource => new LaterResource<T>(this, inner.CreateResourceBuilder(resource));

        public DistributedApplication Build() => inner.Build();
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
