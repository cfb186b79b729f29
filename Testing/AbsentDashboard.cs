namespace RedisTopologies.Testing;

/// <summary>
/// Aspire tells every program to send its telemetry to the dashboard, also where there is none. An exporter that looks for it holds up the
/// end of its program for seconds.
/// </summary>
internal static class AbsentDashboard
{
    private const string EndpointVariable = "OTEL_EXPORTER_OTLP_ENDPOINT";

    /// <summary>
    /// Leaves the address out of the environment of every program, unless it is that of a dashboard which runs or one that the test has
    /// set.
    /// </summary>
    public static void KeepProgramsFromLookingForIt(IDistributedApplicationBuilder builder) =>
        builder.Eventing.Subscribe<BeforeStartEvent>((starting, _) =>
        {
            foreach (var resource in starting.Model.Resources.Where(resource => resource.HasAnnotationOfType<OtlpExporterAnnotation>()))
            {
                resource.Annotations.Add(new EnvironmentCallbackAnnotation(RemoveEndpoint));
            }

            return Task.CompletedTask;
        });

    /// <summary>
    /// The address of a dashboard that runs is a reference to its endpoint, and what a test sets is text: this one is Aspire's assumption.
    /// </summary>
    private static void RemoveEndpoint(EnvironmentCallbackContext context)
    {
        if (context.EnvironmentVariables.TryGetValue(EndpointVariable, out var endpoint) && endpoint is HostUrl)
        {
            context.EnvironmentVariables.Remove(EndpointVariable);
        }
    }
}
