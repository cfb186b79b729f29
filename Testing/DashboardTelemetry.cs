namespace RedisTopologies.Testing;

/// <summary>
/// Disables telemetry export when no dashboard is running. Aspire configures the dashboard's OTLP endpoint regardless, and an exporter that
/// can't reach it delays process exit by several seconds.
/// </summary>
internal static class DashboardTelemetry
{
    private const string EndpointVariable = "OTEL_EXPORTER_OTLP_ENDPOINT";

    /// <summary>
    /// Removes the OTLP endpoint from each resource's environment, unless it refers to a running dashboard or was set by the test.
    /// </summary>
    public static void DisableIfNoDashboard(IDistributedApplicationBuilder builder) =>
        builder.Eventing.Subscribe<BeforeStartEvent>((starting, _) =>
        {
            foreach (var resource in starting.Model.Resources.Where(resource => resource.HasAnnotationOfType<OtlpExporterAnnotation>()))
            {
                resource.Annotations.Add(new EnvironmentCallbackAnnotation(RemoveEndpoint));
            }

            return Task.CompletedTask;
        });

    /// <summary>
    /// Removes the OTLP endpoint if it is Aspire's default, which is a <c>HostUrl</c>. A running dashboard uses an endpoint reference
    /// instead, and a test sets a string.
    /// </summary>
    private static void RemoveEndpoint(EnvironmentCallbackContext context)
    {
        if (context.EnvironmentVariables.TryGetValue(EndpointVariable, out var endpoint) && endpoint is HostUrl)
        {
            context.EnvironmentVariables.Remove(EndpointVariable);
        }
    }
}
