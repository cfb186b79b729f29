namespace RedisTopologies.Hosting.Model.Configuration;

/// <summary>Holds the monitoring settings of a published topology.</summary>
/// <param name="OtlpEndpoint">The OTLP/gRPC endpoint that receives the telemetry, or null if the nodes are only scraped.</param>
internal sealed record MonitoringSettings(Uri? OtlpEndpoint)
{
    /// <summary>Gets the endpoint as it is passed to OpenTelemetry exporters, with an explicit port and no trailing slash.</summary>
    public string? OtlpAddress => OtlpEndpoint is { } uri ? $"{uri.Scheme}://{uri.Host}:{uri.Port}" : null;

    /// <summary>Validates the endpoint, which is optional, and creates the settings.</summary>
    /// <exception cref="DistributedApplicationException">The endpoint isn't a valid URL.</exception>
    public static MonitoringSettings Create(string? otlpEndpoint, string topology)
    {
        if (string.IsNullOrEmpty(otlpEndpoint))
        {
            return new(OtlpEndpoint: null);
        }

        // Don't repeat the value in the message, because it may contain credentials.
        return Uri.TryCreate(otlpEndpoint, UriKind.Absolute, out var uri)
            && uri is { Scheme: "http" or "https", UserInfo: "", PathAndQuery: "/", Fragment: "" }
                ? new(uri)
                : throw new DistributedApplicationException(
                    $"{topology}: the OTLP endpoint must be the http or https URL of a gRPC receiver, without a path or credentials. "
                    + "An example is http://collector.observability:4317.");
    }
}
