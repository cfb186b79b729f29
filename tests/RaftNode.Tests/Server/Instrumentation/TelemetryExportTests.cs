using TestServers;

namespace RaftNode.Tests.Server.Instrumentation;

public sealed class TelemetryExportTests
{
    [Theory]
    [InlineData("OTEL_SERVICE_NAME", "orders", "orders")]
    [InlineData("OTEL_RESOURCE_ATTRIBUTES", "service.name=orders,team=a", "orders")]
    [InlineData("OTEL_RESOURCE_ATTRIBUTES", "team=a", "raftnode")]
    public async Task A_traces_endpoint_alone_enables_export_with_the_configured_service_name(string variable, string value, string service)
    {
        await using var receiver = new OtlpReceiver();
        var environment = receiver.EnvironmentFor("").Where(pair => pair.Key is "OTEL_BSP_SCHEDULE_DELAY").ToDictionary();
        environment["OTEL_EXPORTER_OTLP_TRACES_PROTOCOL"] = "http/protobuf";
        environment["OTEL_EXPORTER_OTLP_METRICS_ENDPOINT"] = "no address";
        environment["OTEL_EXPORTER_OTLP_TRACES_ENDPOINT"] = $"{receiver.EnvironmentFor("")["OTEL_EXPORTER_OTLP_ENDPOINT"]}/v1/traces";
        environment[variable] = value;
        await using var server = await RaftNodeProcess.StartAsync(environment, "--slowlog-log-slower-than", "0");

        await Eventually.Is(async () =>
        {
            await RaftGroupServers.SendAsync(server, "GET", "hello");
            return receiver.Spans.Count > 0;
        });

        Assert.All(receiver.Spans, span => Assert.Equal(service, span.Service));
    }
}
