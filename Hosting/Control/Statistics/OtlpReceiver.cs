using OpenTelemetry.Exporter;

namespace RedisTopologies.Hosting.Control.Statistics;

/// <summary>Represents the dashboard's OTLP endpoint, with the same settings that Aspire passes to apps.</summary>
internal sealed class OtlpReceiver
{
    /// <summary>The resource name of the dashboard in the application model.</summary>
    private const string Dashboard = "aspire-dashboard";

    /// <summary>
    /// The export timeout. It is short because the dashboard is local, and an unavailable dashboard must not delay AppHost shutdown.
    /// </summary>
    private const int TimeoutMilliseconds = 1000;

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

    public void Configure(OtlpExporterOptions exporter)
    {
        var isHttp = _variables.GetValueOrDefault("OTEL_EXPORTER_OTLP_PROTOCOL") == "http/protobuf";
        var endpoint = _variables["OTEL_EXPORTER_OTLP_ENDPOINT"]!.TrimEnd('/');
        exporter.Protocol = isHttp ? OtlpExportProtocol.HttpProtobuf : OtlpExportProtocol.Grpc;
        // The exporter appends the /v1/metrics path only to endpoints that it reads from environment variables.
        exporter.Endpoint = new Uri(isHttp ? $"{endpoint}/v1/metrics" : endpoint);
        exporter.Headers = _variables.GetValueOrDefault("OTEL_EXPORTER_OTLP_HEADERS");
        exporter.TimeoutMilliseconds = TimeoutMilliseconds;
    }
}
