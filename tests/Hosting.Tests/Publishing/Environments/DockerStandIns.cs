using Hosting.Tests.Publishing.Environments;

// These types have the names and shapes of those in Aspire's Docker package, which the hosting package finds by reflection.
#pragma warning disable IDE0130
namespace Aspire.Hosting.Docker;

internal sealed class DockerComposeEnvironmentResource() : StandInEnvironment("compose");

internal sealed record DockerComposeServiceCustomizationAnnotation(Action<IResource, Service> Configure) : IResourceAnnotation;

internal sealed class Service
{
    public string? Restart { get; set; }

    public string? StopGracePeriod { get; set; }
}
