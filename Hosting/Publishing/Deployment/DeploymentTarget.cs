namespace RedisTopologies.Hosting.Publishing.Deployment;

/// <summary>A place where <c>aspire deploy</c> runs the published files of an application.</summary>
internal abstract class DeploymentTarget(DeploymentContext context, string name)
{
    public abstract PublishingTargets Kind { get; }

    /// <summary>The target as messages name it, including the Compose project or the Kubernetes context.</summary>
    public abstract string Description { get; }

    /// <summary>The folder that holds the published files.</summary>
    public string Folder { get; } = context.FolderOf(name);

    protected DeploymentContext Context => context;

    /// <summary>Returns the target that the user has configured, or prompts for one and remembers it for the following steps.</summary>
    /// <exception cref="DistributedApplicationException">There is no valid choice, or the target's tools are missing.</exception>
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
                + $"or append '-- --{DeploymentSettings.TargetKey}={ComposeTarget.Name}' to the command."),
        };
    }

    /// <summary>Returns the files of the application by name.</summary>
    public abstract IReadOnlyDictionary<string, string> Write(PublishedApplication application, PublicationLog log);

    /// <summary>Returns the topologies that already have nodes at the target. Fails if the target is unreachable.</summary>
    public abstract Task<IEnumerable<TopologyDeployment>> FindDeployedAsync(PublishedApplication application);

    /// <summary>Starts or updates the application from <see cref="Folder"/>, and fails unless all of it becomes healthy.</summary>
    public abstract Task DeployAsync(PublishedApplication application);

    /// <summary>Returns the names of what <see cref="RemoveAsync"/> would remove.</summary>
    public abstract Task<IReadOnlyList<string>> FindRemovableAsync();

    /// <summary>Removes the application, but not its volumes.</summary>
    public abstract Task RemoveAsync(IReadOnlyList<string> names);
}
