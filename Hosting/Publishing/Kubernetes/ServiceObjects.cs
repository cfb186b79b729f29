using RedisTopologies.Hosting.Publishing.Application;

namespace RedisTopologies.Hosting.Publishing.Kubernetes;

/// <summary>
/// Creates the Kubernetes objects for a project or container: a Deployment or Job, its Services and its persistent volume claims.
/// </summary>
internal static class ServiceObjects
{
    private const string VolumeSize = "8Gi";

    /// <summary>
    /// The time, in seconds, that a finished Job and its log are retained. A Job can't be deployed and run again until it has been deleted.
    /// </summary>
    private const int SecondsOfEndedJob = 100;

    /// <summary>
    /// Returns the Kubernetes objects for a service, including a persistent volume claim for each volume in <paramref name="claims"/>.
    /// </summary>
    public static IEnumerable<object> Of(PublishedService service, IEnumerable<string> claims, PublishedSecrets secrets)
    {
        var labels = Yaml.Map(("app.kubernetes.io/name", service.HostName));
        var ports = service.Endpoints.DistinctBy(endpoint => (endpoint.Port, endpoint.IsUdp)).ToArray();
        if (ports.Length > 0)
        {
            yield return NameOf(service.HostName, "ClusterIP", labels, ports.Select(endpoint => (endpoint.Port, endpoint)));
        }

        var published = service.PublicEndpoints.DistinctBy(endpoint => (endpoint.PublicPort, endpoint.IsUdp)).ToArray();
        if (published.Length > 0)
        {
            // Use a separate Service for external endpoints, because a LoadBalancer Service exposes all of its ports.
            yield return NameOf(
                $"{service.HostName}-public", "LoadBalancer", labels, published.Select(endpoint => (endpoint.PublicPort!.Value, endpoint)));
        }

        foreach (var volume in claims)
        {
            yield return Yaml.Map(
                ("apiVersion", "v1"),
                ("kind", "PersistentVolumeClaim"),
                ("metadata", Yaml.Map(("name", volume))),
                ("spec", NodeObjects.ClaimOf(VolumeSize)));
        }

        var template = Yaml.Map(("metadata", Yaml.Map(("labels", labels))), ("spec", PodOf(service, ports, secrets)));
        yield return Yaml.Map(
            ("apiVersion", service.IsJob ? "batch/v1" : "apps/v1"),
            ("kind", service.IsJob ? "Job" : "Deployment"),
            ("metadata", Yaml.Map(("name", service.HostName), ("labels", labels))),
            ("spec", service.IsJob
                ? Yaml.Map(
                    ("ttlSecondsAfterFinished", SecondsOfEndedJob),
                    ("completions", service.Replicas),
                    ("parallelism", service.Replicas),
                    ("template", template))
                : Yaml.Map(
                    ("replicas", service.Replicas),
                    // Stop the old pod before starting the new one, so that they don't use the volume at the same time.
                    ("strategy", service.KeptVolumes.Any() ? Yaml.Map(("type", "Recreate")) : null),
                    ("selector", Yaml.Map(("matchLabels", labels))),
                    ("template", template))));
    }

    /// <summary>Creates a Kubernetes Service of the specified type.</summary>
    private static object NameOf(
        string name, string type, object selector, IEnumerable<(int Port, PublishedEndpoint Target)> ports) => Yaml.Map(
        ("apiVersion", "v1"),
        ("kind", "Service"),
        ("metadata", Yaml.Map(("name", name))),
        ("spec", Yaml.Map(
            ("type", type),
            ("selector", selector),
            ("ports", ports.Select(port => Yaml.Map(
                ("name", $"{(port.Target.IsUdp ? "udp" : "port")}-{port.Port}"),
                ("port", port.Port),
                ("targetPort", port.Target.Port),
                ProtocolOf(port.Target))).ToArray()))));

    private static object PodOf(PublishedService service, PublishedEndpoint[] ports, PublishedSecrets secrets) => Yaml.Map(
        ("enableServiceLinks", false),
        ("restartPolicy", service.IsJob ? "OnFailure" : null),
        ("containers", (object[])[Yaml.Map(
            ("name", service.HostName),
            ("image", service.Image),
            ("imagePullPolicy", service.PullPolicy switch
            {
                ImagePullPolicy.Always => "Always",
                ImagePullPolicy.Missing => "IfNotPresent",
                ImagePullPolicy.Never => "Never",
                _ => null,
            }),
            ("command", service.Entrypoint is { } entrypoint ? (string[])[PublishedValue.Escape(entrypoint)] : null),
            ("args", PublishedSecrets.ArgumentsOf(service)),
            ("env", secrets.VariablesOf(service)),
            ("ports", ports.Select(endpoint => Yaml.Map(("containerPort", endpoint.Port), ProtocolOf(endpoint))).ToArray()),
            ("startupProbe", ProbeOf(service, "Startup")),
            ("livenessProbe", ProbeOf(service, "Liveness")),
            ("readinessProbe", ProbeOf(service, "Readiness")
                ?? Yaml.Map(("tcpSocket", Yaml.Map(("port", Array.Find(ports, endpoint => !endpoint.IsUdp)?.Port))))),
            ("volumeMounts", service.Volumes.Select(volume => Yaml.Map(
                ("name", NameOf(volume)), ("mountPath", volume.Path), ("readOnly", volume.IsReadOnly ? true : null))).ToArray()))]),
        ("volumes", service.Volumes.DistinctBy(NameOf, StringComparer.Ordinal).Select(volume => Yaml.Map(
            ("name", NameOf(volume)),
            volume.Name is null ? ("emptyDir", Yaml.Empty) : ("persistentVolumeClaim", Yaml.Map(("claimName", volume.Name))))).ToArray()));

    private static string NameOf(PublishedVolume volume) => volume.Name ?? $"scratch-{PublishedName.DigestOf(volume.Path)}";

    private static (string Key, object? Value) ProtocolOf(PublishedEndpoint endpoint) => ("protocol", endpoint.IsUdp ? "UDP" : null);

    private static IReadOnlyDictionary<string, object>? ProbeOf(PublishedService service, string kind) =>
        service.Probes.LastOrDefault(one => one.Kind == kind) is not { } probe ? null : Yaml.Map(
        [
            ("httpGet", Yaml.Map(
                ("path", probe.Path), ("port", probe.Endpoint.Port), ("scheme", probe.Endpoint.Scheme.ToUpperInvariant()))),
            .. probe.Limits.Select(limit => (limit.Name, (object?)limit.Value)),
        ]);
}
