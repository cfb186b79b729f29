namespace RedisTopologies.Hosting.Publishing;

/// <summary>The forms in which programs are published.</summary>
[Flags]
internal enum PublishingTargets
{
    None = 0,
    Compose = 1,
    Kubernetes = 2,

    /// <summary>Azure with servers of the application's own: this package writes the container apps.</summary>
    ContainerApps = 4,

    /// <summary>Azure with managed or existing servers only: azd makes the container apps from Aspire's manifest.</summary>
    Azd = 8,
    Azure = ContainerApps | Azd,
    All = Compose | Kubernetes | Azure,

    /// <summary>A compute environment publishes the apps, and this package only adds the nodes.</summary>
    Environment = 16,
}
