namespace RedisTopologies.Hosting.Publishing;

/// <summary>Specifies the platforms that an application can be published to.</summary>
[Flags]
internal enum PublishingTargets
{
    None = 0,
    Compose = 1,
    Kubernetes = 2,

    /// <summary>Azure, when at least one topology runs its own nodes. This package generates the container apps.</summary>
    ContainerApps = 4,

    /// <summary>
    /// Azure, when all topologies use managed or existing servers. The Azure Developer CLI (azd) generates the container apps from the
    /// Aspire manifest.
    /// </summary>
    Azd = 8,
    Azure = ContainerApps | Azd,
    All = Compose | Kubernetes | Azure,

    /// <summary>
    /// An Aspire compute environment. The environment publishes the apps, and this package only adds the nodes to the model.
    /// </summary>
    Environment = 16,
}
