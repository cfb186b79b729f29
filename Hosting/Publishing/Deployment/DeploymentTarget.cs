using RedisTopologies.Hosting.Publishing.Application;
using RedisTopologies.Hosting.Publishing.Deployment.Ownership;

namespace RedisTopologies.Hosting.Publishing.Deployment;

/// <summary>Represents a platform that <c>aspire deploy</c> can deploy an application to.</summary>
internal abstract class DeploymentTarget(DeploymentContext context, string name)
{
    public abstract PublishingTargets Kind { get; }

    /// <summary>Gets the display name of the target, including the Compose project or Kubernetes context.</summary>
    public abstract string Description { get; }

    /// <summary>Gets the directory that contains the published files.</summary>
    public string Folder { get; } = context.GetDirectory(name);

    protected DeploymentContext Context => context;

    /// <summary>
    /// Returns the configured deployment target. If none is configured, prompts the user and saves the choice for later steps.
    /// </summary>
    /// <exception cref="DistributedApplicationException">No valid target was chosen, or the target's tools aren't installed.</exception>
    public static async Task<DeploymentTarget> ChooseAsync(DeploymentContext context)
    {
        if (context is { Settings.Target: null, IsInteractive: true })
        {
            List<KeyValuePair<string, string>> options = [new(ComposeTarget.Name, "Docker Compose")];
            if (await KubernetesTarget.FindContextAsync(context).ConfigureAwait(false) is { } cluster)
            {
                options.Add(new(KubernetesTarget.Name, $"Kubernetes, context '{cluster}'"));
            }

            context.Configuration[DeploymentSettings.TargetKey] =
                await context.ChooseAsync("Deployment target", options).ConfigureAwait(false);
        }

        return context.Settings.Target?.ToLowerInvariant() switch
        {
            ComposeTarget.Name => await ComposeTarget.CreateAsync(context).ConfigureAwait(false),
            KubernetesTarget.Name => await KubernetesTarget.CreateAsync(context).ConfigureAwait(false),
            var other => throw new DistributedApplicationException(
                $"{(other is null ? "No deployment target was chosen" : $"'{other}' isn't a deployment target")}. "
                + $"Set {DeploymentSettings.TargetKey} to {ComposeTarget.Name} or {KubernetesTarget.Name} in the AppHost's configuration, "
                + "or in the environment variable Deployment__Target."),
        };
    }

    /// <summary>Generates the application's deployment files, keyed by file name.</summary>
    public abstract IReadOnlyDictionary<string, string> Write(PublishedApplication application, PublicationLog log);

    /// <summary>Returns the names of the services or objects that a deployment would create or replace.</summary>
    public abstract IEnumerable<string> GetObjects(PublishedApplication application);

    /// <summary>Returns the records that say who owns the specified services or objects.</summary>
    public abstract Task<IReadOnlyList<OwnerRecord>> ReadOwnersAsync(IEnumerable<string> objects);

    /// <summary>Returns the topologies that are already deployed to the target. Throws if the target is unreachable.</summary>
    public abstract Task<IEnumerable<TopologyDeployment>> FindDeployedAsync(PublishedApplication application);

    /// <summary>Returns the node secret that a deployed topology uses, or null if it has none.</summary>
    public abstract Task<string?> ReadNodeSecretAsync(TopologyDeployment topology);

    /// <summary>Returns whether an app is deployed, and already has a value for one of its parameters.</summary>
    public abstract Task<bool> HasParameterAsync(PublishedService app, ParameterResource parameter);

    /// <summary>
    /// Starts or updates the application from the files in <see cref="Folder"/>. Throws if any part of the application doesn't become
    /// healthy.
    /// </summary>
    public abstract Task DeployAsync(PublishedApplication application);

    /// <summary>Returns the names of the services or objects that <see cref="RemoveAsync"/> would remove.</summary>
    public abstract Task<IReadOnlyList<string>> FindRemovableAsync();

    /// <summary>Removes the application, but not its volumes.</summary>
    public abstract Task RemoveAsync(IReadOnlyList<string> names);
}
