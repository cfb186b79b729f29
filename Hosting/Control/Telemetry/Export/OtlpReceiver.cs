using OpenTelemetry.Exporter;

namespace RedisTopologies.Hosting.Control.Telemetry.Export;

/// <summary>Represents the dashboard's OTLP endpoint, with the same settings that Aspire passes to apps.</summary>
internal sealed class OtlpReceiver
{
    /// <summary>The resource name of the dashboard in the application model.</summary>
    public const string Dashboard = "aspire-dashboard";

    /// <summary>The timeout for an export, including the wait for the dashboard to start.</summary>
    private static readonly TimeSpan ExportTimeout = TimeSpan.FromMinutes(1);

    private readonly IReadOnlyDictionary<string, string?> _variables;

    private OtlpReceiver(IReadOnlyDictionary<string, string?> variables) => _variables = variables;

    /// <summary>Finds the dashboard's OTLP endpoint. Returns null if the application has no dashboard.</summary>
    public static async Task<OtlpReceiver?> FindAsync(AppHostServices services, CancellationToken cancellationToken)
    {
        if (services.Model.Resources.All(resource => resource.Name != Dashboard))
        {
            return null;
        }

        var placeholder = new ExecutableResource("telemetry", command: "none", workingDirectory: ".");
        OtlpConfigurationExtensions.AddOtlpEnvironment(placeholder, services.Configuration, services.Environment);
        var context = new EnvironmentCallbackContext(services.Execution, placeholder, cancellationToken: cancellationToken);
        foreach (var annotation in placeholder.Annotations.OfType<EnvironmentCallbackAnnotation>())
        {
            await annotation.Callback(context).ConfigureAwait(false);
        }

        var variables = new Dictionary<string, string?>(StringComparer.Ordinal);
        foreach (var (name, value) in context.EnvironmentVariables)
        {
            variables[name] = value is IValueProvider provider
                ? await provider.GetValueAsync(cancellationToken).ConfigureAwait(false)
                : value.ToString();
        }

        return variables.ContainsKey("OTEL_EXPORTER_OTLP_ENDPOINT") ? new OtlpReceiver(variables) : null;
    }

    /// <summary>Configures the exporter of one signal.</summary>
    /// <param name="exporter">The exporter's options.</param>
    /// <param name="signal">The last segment of the signal's path, such as <c>traces</c>.</param>
    /// <param name="ready">A task that completes when the dashboard accepts requests. Exports wait for it, because none is retried.</param>
    public void Configure(OtlpExporterOptions exporter, string signal, Task ready)
    {
        var isHttp = _variables.GetValueOrDefault("OTEL_EXPORTER_OTLP_PROTOCOL") == "http/protobuf";
        var endpoint = _variables["OTEL_EXPORTER_OTLP_ENDPOINT"]!.TrimEnd('/');
        exporter.Protocol = isHttp ? OtlpExportProtocol.HttpProtobuf : OtlpExportProtocol.Grpc;
        // The exporter appends the signal's path only to endpoints that it reads from environment variables.
        exporter.Endpoint = new Uri(isHttp ? $"{endpoint}/v1/{signal}" : endpoint);
        exporter.Headers = _variables.GetValueOrDefault("OTEL_EXPORTER_OTLP_HEADERS");
        exporter.TimeoutMilliseconds = (int)ExportTimeout.TotalMilliseconds;
        exporter.HttpClientFactory = () => new HttpClient(new WaitingHandler(ready)) { Timeout = ExportTimeout };
    }

    /// <summary>Holds each request until a task has completed.</summary>
    private sealed class WaitingHandler(Task ready) : DelegatingHandler(new SocketsHttpHandler())
    {
        protected override HttpResponseMessage Send(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            ready.Wait(cancellationToken);
            return base.Send(request, cancellationToken);
        }

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            await ready.WaitAsync(cancellationToken).ConfigureAwait(false);
            return await base.SendAsync(request, cancellationToken).ConfigureAwait(false);
        }
    }
}
