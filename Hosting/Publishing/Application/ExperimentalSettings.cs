// Aspire marks these settings of programs as experimental. This file alone names them.
#pragma warning disable ASPIREPROBES001, ASPIRECONTAINERSHELLEXECUTION001

namespace RedisTopologies.Hosting.Publishing.Application;

/// <summary>Reads the settings of a program whose API is subject to change.</summary>
internal static class ExperimentalSettings
{
    /// <summary>Whether the arguments are one command line for the shell that is the entrypoint.</summary>
    public static bool RunsInShell(IResource resource) => resource is ContainerResource { ShellExecution: true };

    public static IEnumerable<PublishedProbe> ProbesOf(IResource resource) =>
        resource.Annotations.OfType<EndpointProbeAnnotation>().Select(probe => new PublishedProbe(
            probe.Type.ToString(),
            PublishedEndpoint.Of(probe.EndpointReference),
            probe.Path,
            [
                ("initialDelaySeconds", probe.InitialDelaySeconds),
                ("periodSeconds", probe.PeriodSeconds),
                ("timeoutSeconds", probe.TimeoutSeconds),
                ("failureThreshold", probe.FailureThreshold),
                ("successThreshold", probe.SuccessThreshold),
            ]));
}
