using RedisTopologies.Hosting.Publishing.Kubernetes;

namespace RedisTopologies.Hosting.Publishing.Deployment.Ownership;

/// <summary>Reads the owners of the workloads and volume claims in a Kubernetes namespace.</summary>
/// <remarks>
/// Each name has a ConfigMap that holds its owner. Unlike a label, the ConfigMap is created atomically, before the workload, and it
/// outlives the workload as the volumes do.
/// </remarks>
internal sealed class KubernetesOwnership(DeploymentContext context, KubernetesTarget target)
{
    private const string ClaimKind = "persistentvolumeclaim";
    private const string DataClaimPrefix = $"{NodeObjects.DataVolume}-";

    /// <summary>Returns an application's workloads and volume claims, in the <c>KIND/NAME</c> form that kubectl prints.</summary>
    public static IEnumerable<string> GetObjects(PublishedApplication application) =>
    [
        .. application.Topologies.SelectMany(topology => topology.Groups).Select(group => $"statefulset.apps/{group.Name}"),
        .. application.Services.Select(app => $"{(app.IsJob ? "job.batch" : "deployment.apps")}/{app.HostName}"),
        .. application.Services.SelectMany(app => app.PersistentVolumes)
            .Concat(application.Topologies.Select(topology => topology.Topology.Settings.Backup?.Volume?.Name).OfType<string>())
            .Select(volume => $"{ClaimKind}/{volume}"),
    ];

    /// <summary>Returns a record for each workload and volume claim among the objects.</summary>
    public async Task<IReadOnlyList<OwnerRecord>> ReadAsync(IEnumerable<string> objects)
    {
        var subjects = objects.Where(one => GetRecordName(one) is not null).DistinctBy(GetRecordName)
            .ToDictionary(one => GetRecordName(one)!, StringComparer.Ordinal);
        if (subjects.Count == 0)
        {
            return [];
        }

        var column = DeploymentOwner.Key.Replace(".", @"\.", StringComparison.Ordinal);
        var lines = await GetAsync(
            ["configmaps", .. subjects.Keys, "--no-headers", $"--output=custom-columns=NAME:.metadata.name,OWNER:.data.{column}"])
            .ConfigureAwait(false);
        var owners = lines.Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .ToDictionary(fields => fields[0], fields => fields[^1], StringComparer.Ordinal);

        // Unowned objects don't identify their environment, so only a production deployment can adopt them implicitly.
        var doubt = !new FilledRecord(target.Folder).HasUnownedDeployment ? OwnerRecord.NoEvidence
            : context.Names.IsProduction ? null
            : OwnerRecord.NotProduction;
        var doubtful = doubt is null || owners.Count == subjects.Count ? [] : await FindExistingAsync().ConfigureAwait(false);
        return
        [
            .. subjects.Select(subject => new OwnerRecord(
                $"{subject.Value} in {target.Description}",
                owners.GetValueOrDefault(subject.Key),
                doubtful.Contains(subject.Key, StringComparer.Ordinal) ? doubt : null)
            {
                Alternative = $"To deploy next to it, set {KubernetesNamespace.Key} to another namespace, and use another --output-path.",
                CreateCommand = target.Kubectl(
                    "create", "configmap", subject.Key, $"--from-literal={DeploymentOwner.Key}={context.Owner}"),
                DeleteCommand = string.Join(' ', target.Kubectl("delete", "configmap", subject.Key)),
            }),
        ];
    }

    /// <summary>Returns the name of the ConfigMap that holds an object's owner, or null if its kind has none.</summary>
    private static string? GetRecordName(string item) => item.Split('/') switch
    {
        ["statefulset.apps" or "deployment.apps" or "job.batch", var name] => $"{name}.owner",
        [ClaimKind, var name] => $"{name}.volume.owner",
        _ => null,
    };

    /// <summary>Returns the StatefulSet of a node's claim, such as <c>data-cache-1</c>, or null for other objects.</summary>
    private static string? FindStatefulSet(string item) =>
        item.Split('/') is [ClaimKind, var name] && name.StartsWith(DataClaimPrefix, StringComparison.Ordinal)
        && name.LastIndexOf('-') is var end && end > DataClaimPrefix.Length
            ? $"statefulset.apps/{name[DataClaimPrefix.Length..end]}"
            : null;

    /// <summary>Returns the record names for the workloads and volume claims that exist in the namespace.</summary>
    private async Task<string?[]> FindExistingAsync()
    {
        var existing = await GetAsync("statefulsets,deployments,jobs,persistentvolumeclaims", "--output=name").ConfigureAwait(false);
        return [.. existing.Concat(existing.Select(FindStatefulSet).OfType<string>()).Select(GetRecordName)];
    }

    private Task<string[]> GetAsync(params string[] arguments) =>
        context.Tools.RunAsync(target.Kubectl(["get", .. arguments, "--ignore-not-found"]));
}
