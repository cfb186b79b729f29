namespace RedisTopologies.Hosting.Publishing.Environments;

/// <summary>Selects the compute environment for a topology's nodes and rejects environments that can't run them safely.</summary>
internal static class ComputeEnvironments
{
    private const string UseExistingServers = "call PublishAsConnectionString() to use existing servers";

    private const string KubernetesError =
        "Aspire's Kubernetes publisher gives each node its own workload, with temporary storage by default, and an update restarts all "
        + "nodes at once. Remove the environment so that this package publishes StatefulSets with persistent disks and rolling updates, "
        + $"or {UseExistingServers}.";

    private const string AzureAlternatives =
        $"Remove the environment and deploy with azd, use Aspire's AddAzureManagedRedis instead of the topology, or {UseExistingServers}.";

    /// <summary>
    /// The error messages for environments that are known to be unsafe. They are keyed by type name because this package doesn't reference
    /// the packages that define those types.
    /// </summary>
    private static readonly Dictionary<string, string> Errors = new(StringComparer.Ordinal)
    {
        ["KubernetesEnvironmentResource"] = KubernetesError,
        ["AzureKubernetesEnvironmentResource"] = KubernetesError,
        ["AzureContainerAppEnvironmentResource"] =
            $"Container Apps would store their data on SMB shares, and could run several replicas of one node. {AzureAlternatives}",
        ["AzureAppServiceEnvironmentResource"] = $"App Service runs only HTTP apps. {AzureAlternatives}",
        ["RadiusEnvironmentResource"] = $"Aspire's Radius publisher ignores volumes. Use another environment, or {UseExistingServers}.",
    };

    public static IReadOnlyList<IComputeEnvironmentResource> GetAll(IDistributedApplicationBuilder builder) =>
        [.. builder.Resources.OfType<IComputeEnvironmentResource>()];

    /// <summary>Returns the compute environment that runs a topology's nodes.</summary>
    /// <exception cref="DistributedApplicationException">The environment is ambiguous or can't run the nodes.</exception>
    public static IComputeEnvironmentResource Choose(
        IDistributedApplicationBuilder builder, RedisTopologyResource topology, PublicationLog log)
    {
        var all = GetAll(builder);
        var environment = topology.Publication!.Environment ?? topology.GetComputeEnvironment()
            ?? (all is [var only] ? only : throw new DistributedApplicationException(
                $"{topology.Name}: the application has several compute environments ({string.Join(", ", all.Select(one => one.Name))}). "
                + "Call WithComputeEnvironment on the topology to choose where its nodes run."));
        if (FindError(environment.GetType()) is { } error)
        {
            throw new DistributedApplicationException(
                $"{topology.Name}: the nodes can't run in the environment '{environment.Name}'. {error}");
        }

        if (builder.Resources.FirstOrDefault(app => IsInOtherEnvironment(app, environment) && References(app, topology)) is { } externalApp)
        {
            throw new DistributedApplicationException(
                $"{externalApp.Name} references {topology.Name}, whose nodes are reachable only inside "
                + $"the environment '{environment.Name}'. "
                + $"Assign both to the same environment with WithComputeEnvironment, or {UseExistingServers}.");
        }

        if (PublishingSteps.IsWritingManifest(builder))
        {
            throw new DistributedApplicationException(
                $"{topology.Name}: with the environment '{environment.Name}', the manifest would list the nodes as new, empty containers "
                + $"that azd can't run safely. Leave the environment out when you deploy with azd, or {UseExistingServers}.");
        }

        if (environment is not IComputeEnvironmentWithVolumeMounts)
        {
            log.Warn(topology.Name, $"'{environment.Name}' doesn't declare support for volumes. Check that it persists each node's /data.");
        }

        return environment;
    }

    private static string? FindError(Type? type) =>
        type is null ? null : Errors.GetValueOrDefault(type.Name) ?? FindError(type.BaseType);

    private static bool IsInOtherEnvironment(IResource app, IComputeEnvironmentResource environment) =>
        !app.IsExcludedFromPublish() && app.GetComputeEnvironment() is { } own && own != environment;

    /// <summary>
    /// Returns whether an app references the topology. Names are compared because the reference can also point to one of the topology's ACL
    /// users or to its <c>AddRedis</c> resource.
    /// </summary>
    private static bool References(IResource app, RedisTopologyResource topology) =>
        app.Annotations.OfType<ResourceRelationshipAnnotation>().Any(one => one.Type == "Reference" && one.Resource.Name == topology.Name);
}
