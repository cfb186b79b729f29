using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using RedisTopologies.Resilience;
using StackExchange.Redis;
using StackExchange.Redis.Configuration;
using TestServers;

namespace Resilience.Tests.Connections;

[Collection(NonParallelCollection.Name)]
[Trait("Duration", "Long")]
public sealed class SilenceTests
{
    [Fact]
    public Task Silent_connections_and_subscriptions_are_replaced() => Task.WhenAll(
        RecoverAsync(ClientKind.Aspire, "protocol=resp2"),
        RecoverAsync(ClientKind.Keyed, "protocol=resp3"),
        RecoverAsync(ClientKind.BeforeBuild, "protocol=resp2"),
        RecoverAsync(ClientKind.BeforeBuild, "protocol=resp3"),
        RecoverAsync(ClientKind.Aspire, "protocol=resp2,$PING="),
        RecoverAsync(ClientKind.Aspire, "ssl=false", options => options.Defaults = new TokenProvider()));

    [Fact]
    public async Task Silence_is_logged_and_counted_once_and_its_probes_are_not_traced()
    {
        await using var server = await RedisProcess.StartAsync();
        await using var proxy = new TcpProxy(server.Endpoint);
        await using var app = await ClientApp.ConnectAsync(proxy.Address + ",user=default,password=secret");
        var (reasons, spans) = (new ConcurrentQueue<object?>(), new ConcurrentQueue<Activity>());
        using var meters = new MeterListener();
        meters.SetMeasurementEventCallback<long>((_, _, tags, _) => reasons.Enqueue(tags[0].Value));
        meters.EnableMeasurementEvents(app.Host.Services.GetRequiredService<ResilienceMetrics>().Reconnections);
        using var traces = new ActivityListener
        {
            ShouldListenTo = source => source.Name == "OpenTelemetry.Instrumentation.StackExchangeRedis",
            Sample = (ref _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = spans.Enqueue,
        };
        ActivitySource.AddActivityListener(traces);
        await app.WritesAsync();

        proxy.DropReplies();
        await app.LogsAsync("recovered");

        Assert.Single(app.Messages, message => message.Contains("unresponsive", StringComparison.Ordinal));
        Assert.DoesNotContain("secret", string.Concat(app.Messages), StringComparison.Ordinal);
        Assert.Equal(["silence"], reasons);
        app.Host.Dispose();
        var own = spans.Where(span => span.Recorded && span.TagObjects.Any(tag => proxy.Address == $"127.0.0.1:{tag.Value}")).ToArray();
        Assert.Contains(own, span => span.DisplayName == "SET");
        Assert.DoesNotContain(own, span => span.DisplayName == "PING");
    }

    [Fact]
    public async Task A_silent_multiplexer_does_not_affect_another_for_the_same_endpoint()
    {
        await using var server = await RedisProcess.StartAsync();
        await using var proxy = new TcpProxy(server.Endpoint);
        await using var silent = await ClientApp.ConnectAsync(proxy.Address, ClientKind.BeforeBuild);
        proxy.DropReplies();
        await using var healthy = await ClientApp.ConnectAsync(proxy.Address, ClientKind.BeforeBuild);

        var recovery = silent.WritesAsync();
        while (!recovery.IsCompleted)
        {
            await healthy.Database.ExecuteAsync("BLPOP", "list", 3);
        }

        await recovery;
        Assert.Equal(1, healthy.Client.GetCounters().Interactive.SocketCount);
    }

    private static async Task RecoverAsync(ClientKind kind, string settings, Action<ConfigurationOptions>? configure = null)
    {
        await using var server = await RedisProcess.StartAsync("user app on >token ~* &* +@all");
        await using var proxy = new TcpProxy(server.Endpoint);
        await using var app = await ClientApp.ConnectAsync($"{proxy.Address},{settings}", kind, configure);
        var receives = await app.SubscribeAsync();

        proxy.DropReplies();

        await Task.WhenAll(app.WritesAsync(), receives());
        Assert.Equal(configure is null ? "default" : "app", (string?)await app.Database.ExecuteAsync("ACL", "WHOAMI"));
    }

    /// <summary>Supplies credentials in the same way as the Microsoft Entra extension.</summary>
    private sealed class TokenProvider : AzureManagedRedisOptionsProvider
    {
        public override string User => "app";

        public override string Password => "token";
    }
}
