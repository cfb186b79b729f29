using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning.Agent;

namespace RedisTopologies.Hosting.Publishing.Agent;

/// <summary>Chooses the image from which published nodes get the .NET runtime.</summary>
internal static class RuntimeImage
{
    /// <summary>Returns the runtime image. Warns if it's the default although the nodes' image comes from the user's registry.</summary>
    public static string Choose(string? configured, RedisTopologyResource topology, PublicationLog log)
    {
        if (configured is null && FindRegistry(topology.Settings.PublishedImage) is { } registry)
        {
            log.Warn(
                topology.Name,
                $"The nodes' image is in {registry}, but they also need {NodeRuntime.DefaultImage}. If the target can't pull that "
                + $"image, copy it to your registry. Set Workloads:Defaults:{nameof(WorkloadOptions.RuntimeImage)} to the image to use.");
        }

        return configured ?? NodeRuntime.DefaultImage;
    }

    private static string? FindRegistry(ContainerImage image) =>
        image.Name.Split('/') is [var host, _, ..] && host.AsSpan().ContainsAny('.', ':') && host != "docker.io" ? host : null;
}
