using NodeAgent.Core.Settings;

namespace RedisTopologies.Hosting.Publishing.Agent;

/// <summary>Holds the settings of the agent that depend on the publishing target.</summary>
/// <param name="PasswordOverlap">The time that apps have to get a new password after all nodes have it.</param>
/// <param name="ConnectsByName">Whether nodes can reach each other only by name.</param>
internal sealed record NodePlatform(TimeSpan PasswordOverlap, bool ConnectsByName = false)
{
    /// <summary>Gets the settings for Docker Compose and compute environments, which replace an app within seconds.</summary>
    public static NodePlatform Compose { get; } = new(TimeSpan.FromSeconds(10));

    /// <summary>Gets the settings for Kubernetes, where the apps' rollouts can outlast those of the nodes.</summary>
    public static NodePlatform Kubernetes { get; } = new(TimeSpan.FromMinutes(5));

    /// <summary>Gets the settings for Azure Container Apps, where azd builds and deploys the apps after the nodes.</summary>
    public static NodePlatform ContainerApps { get; } = new(TimeSpan.FromMinutes(30), ConnectsByName: true);

    public AgentSettings Apply(AgentSettings settings) =>
        settings with { PasswordOverlap = PasswordOverlap, ConnectsByName = ConnectsByName };
}
