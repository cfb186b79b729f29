using RedisTopologies.Hosting.Publishing.Monitoring;
using RedisTopologies.Hosting.Publishing.Variables;

namespace RedisTopologies.Hosting.Publishing.Kubernetes;

/// <summary>
/// Generates the Kubernetes manifests, node scripts and .env files for an application, as a directory for <c>kubectl apply -k</c>.
/// </summary>
internal static class KubernetesWriter
{
    /// <summary>The label that identifies all versions of a group's ConfigMap, so that old versions can be pruned.</summary>
    public const string ScriptsLabel = "redis-topologies/scripts";

    public const string KustomizationFile = "kustomization.yaml";

    private const string Header =
        "# These files are overwritten on every publish. Put your changes in an overlay that includes this kustomization.\n";

    public static IReadOnlyDictionary<string, string> Write(PublishedApplication application, PublicationLog log)
    {
        var secrets = new PublishedSecrets(application);
        var files = new Dictionary<string, string>(StringComparer.Ordinal);
        var workloads = new List<NodeWorkload>();
        foreach (var topology in application.Topologies)
        {
            var groups = topology.Groups.Select(group => NodeObjects.Create(application, topology, group, secrets, log)).ToArray();
            workloads.AddRange(groups);
            files.Add(
                $"{topology.Groups[0].Name}.yaml",
                KubernetesManifest.Write(groups.SelectMany(group => group.Objects.Append(group.StatefulSet))));
        }

        var parts = application.Topologies
            .SelectMany(RuntimeObjects.GetParts, (topology, part) => (Group: topology.Groups[0], part.ConfigMap, part.File, part.Text))
            .ToArray();
        foreach (var (name, script) in workloads.SelectMany(workload => workload.Scripts.Concat(workload.Tools))
            .Concat(parts.Select(part => KeyValuePair.Create(part.File, part.Text))))
        {
            if (!files.TryAdd(name, script) && files[name] != script)
            {
                throw new DistributedApplicationException(
                    $"Two topologies publish a script named {name}. Rename the topology {Path.GetFileNameWithoutExtension(name)}.");
            }
        }

        var claimed = new HashSet<string>(StringComparer.Ordinal);
        foreach (var service in application.Services)
        {
            foreach (var volume in service.PersistentVolumes.Where(volume => service.Replicas > 1 || claimed.Contains(volume)))
            {
                log.Warn(
                    service.Name,
                    $"Multiple pods mount the volume {volume}. Patch its claim to ReadWriteMany, or schedule the pods on the same node.");
            }

            var claims = service.PersistentVolumes.Where(claimed.Add).ToArray();
            var objects = ServiceObjects.Create(service, application.Workloads[service.Name], claims, secrets);
            files.Add($"{service.HostName}.yaml", KubernetesManifest.Write(objects));
        }

        files.Add(KustomizationFile, Header + Yaml.Write(Yaml.Map(
            ("apiVersion", "kustomize.config.k8s.io/v1beta1"),
            ("kind", "Kustomization"),
            ("namespace", application.Namespace),
            ("resources", files.Keys.Where(file => file.EndsWith(".yaml", StringComparison.Ordinal)).ToArray()),
            ("configMapGenerator", workloads
                .Select(one => CreateGenerator(NodeObjects.GetConfigMap(one.Group), one.Group, one.Scripts.Keys))
                .Concat(parts.Select(part => CreateGenerator(part.ConfigMap, part.Group, [part.File]))).ToArray()),
            ("secretGenerator", secrets.All.Select(secret =>
                Yaml.Map(("name", secret.Name), ("envs", (string[])[secret.File]))).ToArray()))));
        foreach (var secret in secrets.All)
        {
            files.Add(
                secret.File,
                ParameterFile.Write("kubectl creates a Secret from this file. Don't quote the values.", secret.Parameters, log));
        }

        return workloads.Exists(MonitoringObjects.IsScraped)
            ? files.Concat(MonitoringFiles.Write()).ToDictionary(StringComparer.Ordinal)
            : files;
    }

    private static IReadOnlyDictionary<string, object> CreateGenerator(string name, NodeGroup group, IEnumerable<string> files) =>
        Yaml.Map(("name", name), ("files", files.ToArray()), ("options", Yaml.Map(("labels", Yaml.Map((ScriptsLabel, group.Name))))));
}
