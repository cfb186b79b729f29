using RedisTopologies.Hosting.Publishing.Variables;

namespace RedisTopologies.Hosting.Publishing.Kubernetes;

/// <summary>
/// Generates the Kubernetes manifests, node scripts and .env files for an application, as a directory for <c>kubectl apply -k</c>.
/// </summary>
internal static class KubernetesWriter
{
    private const string Header =
        "# These files are overwritten on every publish. Put your changes in an overlay that includes this kustomization.\n";

    public static IReadOnlyDictionary<string, string> Write(PublishedApplication application, PublicationLog log)
    {
        var groups = application.Topologies.SelectMany(topology => topology.Groups).ToArray();
        var secrets = new PublishedSecrets(application);
        var files = groups.ToDictionary(group => group.ScriptFile, group => group.Script, StringComparer.Ordinal);
        foreach (var topology in application.Topologies)
        {
            files.Add(
                $"{topology.Groups[0].Name}.yaml",
                KubernetesManifest.Write(topology.Groups.SelectMany(group => NodeObjects.Create(topology, group, secrets))));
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
            files.Add($"{service.HostName}.yaml", KubernetesManifest.Write(ServiceObjects.Create(service, claims, secrets)));
        }

        files.Add("kustomization.yaml", Header + Yaml.Write(Yaml.Map(
            ("apiVersion", "kustomize.config.k8s.io/v1beta1"),
            ("kind", "Kustomization"),
            ("resources", files.Keys.Where(file => file.EndsWith(".yaml", StringComparison.Ordinal)).ToArray()),
            ("configMapGenerator", groups.Select(group =>
                Yaml.Map(("name", group.Name), ("files", (string[])[group.ScriptFile]))).ToArray()),
            ("secretGenerator", secrets.All.Select(secret =>
                Yaml.Map(("name", secret.Name), ("envs", (string[])[secret.File]))).ToArray()))));
        foreach (var secret in secrets.All)
        {
            files.Add(
                secret.File,
                ParameterFile.Write("kubectl creates a Secret from this file. Don't quote the values.", secret.Parameters, log));
        }

        return files;
    }
}
