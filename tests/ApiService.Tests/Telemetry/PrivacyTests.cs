using System.Diagnostics;
using System.Net;
using ApiService.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using OpenTelemetry.Trace;
using TestServers;

namespace ApiService.Tests.Telemetry;

/// <summary>These tests run alone, because another API in the process would redact the same spans and hide a leak.</summary>
[CollectionDefinition(nameof(PrivacyTests), DisableParallelization = true)]
[Collection(nameof(PrivacyTests))]
public sealed class PrivacyTests
{
    /// <summary>The text that the key, the value and the password have in common.</summary>
    private const string Secret = "zebra";

    [Theory]
    [InlineData("RedisLib")]
    [InlineData("StackExchange")]
    public async Task Keys_values_and_passwords_reach_no_span_or_log(string client)
    {
        using var spans = new RecordedSpans();
        using var logs = new RecordedLogs();

        // The error reply for an unknown command quotes its arguments.
        await using var servers = await MasterReplicaServers.StartAsync(
            replicas: 0, password: $"{Secret}-password", configLines: "rename-command SET \"\"");
        var settings = Support.Topologies.SettingsFor(servers);
        settings["Redis:Client"] = client;
        settings["Redis:OperationTimeout"] = "3000";
        settings["OTEL_EXPORTER_OTLP_ENDPOINT"] = $"http://127.0.0.1:{FreePorts.Next()}";
        settings["OTEL_EXPORTER_OTLP_TIMEOUT"] = "100";

        // Aspire sets this variable in development.
        settings["OTEL_DOTNET_EXPERIMENTAL_ASPNETCORE_DISABLE_URL_QUERY_REDACTION"] = "true";
        await using var api = new RunningApi(settings, host => host.ConfigureServices(services => services
            .AddSingleton<ILoggerProvider>(logs)
            .ConfigureOpenTelemetryTracerProvider(tracing => tracing.AddProcessor(spans))));

        await api.GetAsync($"/cache?key={Secret}-key", HttpStatusCode.NotFound);
        await api.PostAsync("/cache", $$"""{"key":"{{Secret}}-key","value":"{{Secret}}-value"}""", HttpStatusCode.BadGateway);
        await servers.DataNodes[0].KillAsync();
        await api.GetAsync($"/cache?key={Secret}-key", HttpStatusCode.ServiceUnavailable);

        await Eventually.Is(() =>
            spans.All.Any(span => span.Kind == ActivityKind.Server && span.GetTagItem("http.response.status_code") is 503));

        // Skip the spans of the test's own HTTP client.
        var recorded = spans.All.Where(span => span.Source.Name != "System.Net.Http")
            .Select(span => $"{span.DisplayName} {span.StatusDescription} {string.Join(' ', span.TagObjects)}")
            .Concat(logs.Entries.Select(entry => entry.Text));
        Assert.DoesNotContain(recorded, text => text.Contains(Secret, StringComparison.OrdinalIgnoreCase));
    }
}
