using Microsoft.Extensions.DependencyInjection;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;
using RedisLib.Telemetry;

namespace RedisLib.Tests.Telemetry;

/// <summary>
/// Tests OpenTelemetry registration. The tests don't run in parallel because their listeners are process-wide and would affect other tests.
/// </summary>
[Collection(nameof(CollectionTests))]
[CollectionDefinition(nameof(CollectionTests), DisableParallelization = true)]
public sealed class CollectionTests
{
    [Fact]
    public async Task An_app_that_uses_OpenTelemetry_collects_connection_traces_and_metrics()
    {
        var services = new ServiceCollection();
        services.AddOpenTelemetry().WithTracing().WithMetrics(metrics => metrics.AddReader(new Reader()));
        services.AddKeyedRedisService("cache", new RedisOptions { Mode = RedisMode.Raft, Endpoints = [new RedisEndpoint("127.0.0.1", 1)] });
        Assert.False(RedisTelemetry.Source.HasListeners());

        await using var provider = services.BuildServiceProvider();
        provider.GetRequiredService<TracerProvider>();
        provider.GetRequiredService<MeterProvider>();

        Assert.True(RedisTelemetry.Source.HasListeners());
        Assert.True(RedisTelemetry.OperationDuration.Enabled);
    }

    private sealed class Reader : MetricReader;
}
