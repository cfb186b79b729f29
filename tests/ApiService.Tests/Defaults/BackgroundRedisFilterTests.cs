using System.Diagnostics;
using ApiService.Tests.Telemetry;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OpenTelemetry.Trace;
using ServiceDefaults;
using StackExchange.Redis;
using TestServers;

namespace ApiService.Tests.Defaults;

public sealed class BackgroundRedisFilterTests
{
    /// <summary>The timeout for a span. Aspire's Redis client creates its spans every 10 seconds.</summary>
    private static readonly TimeSpan SpanTimeout = TimeSpan.FromSeconds(40);

    [Theory]
    [Trait("Duration", "Long")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_StackExchange_command_has_a_span_only_inside_a_trace(bool connectsInRequest)
    {
        await using var server = await RedisProcess.StartAsync();
        using var spans = new RecordedSpans();
        var builder = Host.CreateApplicationBuilder(
        [
            $"--ConnectionStrings:cache={server.Endpoint}", $"--OTEL_EXPORTER_OTLP_TRACES_ENDPOINT=http://127.0.0.1:{FreePorts.Next()}",
            "--OTEL_EXPORTER_OTLP_TIMEOUT=100", "--OTEL_TRACES_SAMPLER=always_on",
        ]);
        builder.AddServiceDefaults().AddRedisClient("cache");
        builder.Services.ConfigureOpenTelemetryTracerProvider(tracing => tracing.AddProcessor(spans));
        using var host = builder.Build();
        await host.StartAsync();
        IDatabase database;
        using (var first = new Activity("first request"))
        {
            _ = connectsInRequest ? first.Start() : null;
            database = host.Services.GetRequiredService<IConnectionMultiplexer>().GetDatabase();
        }

        await database.StringLengthAsync("a");
        using (var request = new Activity("request"))
        {
            request.Start();
            await database.HashLengthAsync("a");
        }

        await Eventually.Is(() => spans.All.Any(span => span.DisplayName == "HLEN"), SpanTimeout);
        Assert.DoesNotContain(spans.All, span => span.DisplayName == "STRLEN");
    }
}
