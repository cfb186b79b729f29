// Aspire marks these APIs as experimental, so their use is confined to this file.
#pragma warning disable ASPIREPROBES001, ASPIRECONTAINERSHELLEXECUTION001

namespace RedisTopologies.Hosting.Publishing.Application;

/// <summary>Reads the resource settings that Aspire exposes through experimental APIs.</summary>
internal static class ExperimentalSettings
{
    /// <summary>Returns whether the container's entrypoint is a shell that takes the arguments as a single command line.</summary>
    public static bool RunsInShell(IResource resource) => resource is ContainerResource { ShellExecution: true };

    public static IEnumerable<PublishedProbe> GetProbes(IResource resource) =>
        resource.Annotations.OfType<EndpointProbeAnnotation>().Select(probe =>
            new PublishedProbe(probe.Type.ToString(), PublishedEndpoint.From(probe.EndpointReference), probe.Path)
            {
                InitialDelaySeconds = probe.InitialDelaySeconds,
                PeriodSeconds = probe.PeriodSeconds,
                TimeoutSeconds = probe.TimeoutSeconds,
                FailureThreshold = probe.FailureThreshold,
                SuccessThreshold = probe.SuccessThreshold,
            });
}
