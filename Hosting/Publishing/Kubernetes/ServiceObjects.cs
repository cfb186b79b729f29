using k8s;
using k8s.Models;
using RedisTopologies.Hosting.Publishing.Application;
using static RedisTopologies.Hosting.Publishing.Kubernetes.CommonObjects;

namespace RedisTopologies.Hosting.Publishing.Kubernetes;

/// <summary>
/// Creates the Kubernetes objects for a project or container: a Deployment or Job, its Services and its persistent volume claims.
/// </summary>
internal static class ServiceObjects
{
    /// <summary>
    /// The time, in seconds, that a finished Job and its log are retained. <c>kubectl apply</c> can't change or rerun a Job until it has
    /// been deleted.
    /// </summary>
    private const int JobTtlSeconds = 100;

    /// <summary>The default requests of a project, which are enough for a small ASP.NET Core app.</summary>
    private const string ProjectCpu = "100m";
    private const string ProjectMemory = "128Mi";

    /// <summary>The ID of the non-root user in the .NET container images.</summary>
    private const int DefaultUser = 1654;

    /// <summary>The lowest port that a non-root user can listen on by default.</summary>
    private const int FirstUnprivilegedPort = 1024;

    /// <summary>
    /// Returns the Kubernetes objects for a service, including a persistent volume claim for each volume in <paramref name="claims"/>.
    /// </summary>
    public static IEnumerable<IKubernetesObject> Create(
        PublishedService service, WorkloadOptions options, IEnumerable<string> claims, PublishedSecrets secrets)
    {
        var name = service.HostName;
        var endpoints = service.Endpoints.DistinctBy(endpoint => (endpoint.Port, endpoint.IsUdp)).ToArray();
        if (endpoints.Length > 0)
        {
            yield return CreateService(name, "ClusterIP", name, endpoints.Select(endpoint => CreatePort(endpoint.Port, endpoint)));
        }

        var external = service.PublicEndpoints.DistinctBy(endpoint => (endpoint.PublicPort, endpoint.IsUdp)).ToArray();
        if (external.Length > 0)
        {
            // Use a separate Service for external endpoints, because a LoadBalancer Service exposes all of its ports.
            yield return CreateService(
                $"{name}-public", "LoadBalancer", name, external.Select(endpoint => CreatePort(endpoint.PublicPort!.Value, endpoint)));
        }

        foreach (var volume in claims)
        {
            yield return CreateClaim(volume, options).Initialize();
        }

        if (!service.IsJob && (service.IsProject || service.Replicas > 1))
        {
            // Allow unready pods to be evicted, so that a failing app doesn't block a drain.
            var budget = CreateBudget(name);
            budget.Spec.UnhealthyPodEvictionPolicy = "AlwaysAllow";
            yield return budget;
        }

        var template = CreatePodTemplate(name, CreatePod(service, options, CreateContainer(service, endpoints, secrets)));
        AllowEviction(template);
        yield return service.IsJob ? CreateJob(service, template) : CreateDeployment(service, template);
    }

    private static V1Job CreateJob(PublishedService service, V1PodTemplateSpec template) => new V1Job
    {
        Metadata = new() { Name = service.HostName, Labels = CreateLabels(service.HostName) },
        Spec = new()
        {
            TtlSecondsAfterFinished = JobTtlSeconds,
            Completions = service.Replicas,
            Parallelism = service.Replicas,
            Template = template,
        },
    }.Initialize();

    private static V1Deployment CreateDeployment(PublishedService service, V1PodTemplateSpec template) => new V1Deployment
    {
        Metadata = new() { Name = service.HostName, Labels = CreateLabels(service.HostName) },
        Spec = new()
        {
            Replicas = service.Replicas,
            // Stop the old pod before starting the new one, so that they don't use the volume at the same time.
            Strategy = service.PersistentVolumes.Any() ? new() { Type = "Recreate" } : null,
            Selector = CreateSelector(service.HostName),
            Template = template,
        },
    }.Initialize();

    private static V1Service CreateService(string name, string type, string workload, IEnumerable<V1ServicePort> ports) => new V1Service
    {
        Metadata = new() { Name = name },
        Spec = new() { Type = type, Selector = CreateLabels(workload), Ports = [.. ports] },
    }.Initialize();

    private static V1ServicePort CreatePort(int port, PublishedEndpoint target) => new()
    {
        Name = $"{(target.IsUdp ? "udp" : "port")}-{port}",
        Port = port,
        TargetPort = target.Port,
        Protocol = GetProtocol(target),
    };

    private static V1PodSpec CreatePod(PublishedService service, WorkloadOptions options, V1Container container)
    {
        var pod = CommonObjects.CreatePod(options);
        pod.RestartPolicy = service.IsJob ? "OnFailure" : null;
        pod.Containers.Add(container);
        pod.Volumes = [.. service.Volumes.DistinctBy(GetVolumeName, StringComparer.Ordinal).Select(CreateVolume)];
        container.Resources = service.IsProject
            ? CreateResources(options, ProjectCpu, ProjectMemory)
            : CreateResources(options, cpu: null, memory: null);
        if (options.Restricted ?? service.IsProject)
        {
            RestrictApp(pod, container, options.RunAsUser ?? DefaultUser);
        }

        return pod;
    }

    private static void RestrictApp(V1PodSpec pod, V1Container container, int user)
    {
        Restrict(pod, user);
        container.SecurityContext = CreateRestrictedContext();
        if (container.VolumeMounts.All(mount => mount.MountPath.TrimEnd('/') != TemporaryDirectory))
        {
            MountEmptyDirectory(pod, container, GetVolumeName(new(Name: null, TemporaryDirectory, IsReadOnly: false)), TemporaryDirectory);
        }

        if (container.Ports.Any(port => port.ContainerPort < FirstUnprivilegedPort))
        {
            pod.SecurityContext.Sysctls = [new() { Name = "net.ipv4.ip_unprivileged_port_start", Value = "0" }];
        }
    }

    private static V1Container CreateContainer(PublishedService service, PublishedEndpoint[] endpoints, PublishedSecrets secrets) => new()
    {
        Name = service.HostName,
        Image = service.Image,
        ImagePullPolicy = service.PullPolicy switch
        {
            ImagePullPolicy.Always => "Always",
            ImagePullPolicy.Missing => "IfNotPresent",
            ImagePullPolicy.Never => "Never",
            _ => null,
        },
        Command = service.Entrypoint is { } entrypoint ? [PublishedValue.Escape(entrypoint)] : null,
        Args = [.. PublishedSecrets.GetArguments(service)],
        Env = [.. secrets.CreateVariables(service)],
        Ports = [.. endpoints.Select(endpoint => new V1ContainerPort { ContainerPort = endpoint.Port, Protocol = GetProtocol(endpoint) })],
        StartupProbe = CreateHttpProbe(service, "Startup"),
        LivenessProbe = CreateHttpProbe(service, "Liveness"),
        ReadinessProbe = CreateHttpProbe(service, "Readiness") ?? CreateTcpProbe(endpoints),
        VolumeMounts = [.. service.Volumes.Select(CreateMount)],
    };

    private static V1Volume CreateVolume(PublishedVolume volume) => volume.Name is null
        ? new() { Name = GetVolumeName(volume), EmptyDir = new() }
        : new() { Name = volume.Name, PersistentVolumeClaim = new() { ClaimName = volume.Name } };

    private static V1VolumeMount CreateMount(PublishedVolume volume) =>
        new() { Name = GetVolumeName(volume), MountPath = volume.Path, ReadOnlyProperty = volume.IsReadOnly ? true : null };

    /// <summary>Creates the HTTP probe of the specified kind, or returns null if the AppHost doesn't define one.</summary>
    private static V1Probe? CreateHttpProbe(PublishedService service, string kind) =>
        service.Probes.LastOrDefault(one => one.Kind == kind) is not { } probe ? null : new()
        {
            HttpGet = new() { Path = probe.Path, Port = probe.Endpoint.Port, Scheme = probe.Endpoint.Scheme.ToUpperInvariant() },
            InitialDelaySeconds = probe.InitialDelaySeconds,
            PeriodSeconds = probe.PeriodSeconds,
            TimeoutSeconds = probe.TimeoutSeconds,
            FailureThreshold = probe.FailureThreshold,
            SuccessThreshold = probe.SuccessThreshold,
        };

    /// <summary>Creates a probe that connects to the first TCP endpoint, or returns null if there is no TCP endpoint.</summary>
    private static V1Probe? CreateTcpProbe(PublishedEndpoint[] endpoints) =>
        Array.Find(endpoints, endpoint => !endpoint.IsUdp) is { } first ? new() { TcpSocket = new() { Port = first.Port } } : null;

    private static string GetVolumeName(PublishedVolume volume) => volume.Name ?? $"scratch-{PublishedName.GetHash(volume.Path)}";

    private static string? GetProtocol(PublishedEndpoint endpoint) => endpoint.IsUdp ? "UDP" : null;
}
