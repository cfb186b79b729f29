using System.Collections.Concurrent;
using RedisTopologies.Hosting.Model.Configuration;

namespace RedisTopologies.Hosting.Planning.LocalMachine;

/// <summary>Adds the Docker Hub registry to the standard images when they run locally. Published image names aren't changed.</summary>
/// <remarks>Docker looks for a short name on Docker Hub, but Podman can't pull one unless search registries are configured.</remarks>
internal static class DefaultRegistry
{
    public const string RedisInsightImage = "redis/redisinsight";
    public const string RedisCommanderImage = "rediscommander/redis-commander";

    /// <summary>The timeout for looking up a local image. A container engine that has just started can take several seconds.</summary>
    private static readonly TimeSpan InspectTimeout = TimeSpan.FromSeconds(20);

    private static readonly ConcurrentDictionary<string, bool> LocalImages = new(StringComparer.Ordinal);

    /// <summary>Returns the image with the name that the local container runtime needs.</summary>
    public static ContainerImage Qualify(ContainerImage image) =>
        Find(image.Name.Split('@')[0], $"{image}", IsLocal) is { } registry ? image with { Name = $"{registry}/{image.Name}" } : image;

    /// <summary>Sets the registry of a container that uses a standard image, unless the container already has a registry.</summary>
    public static void Apply(IResource container)
    {
        if (container.TryGetLastAnnotation<ContainerImageAnnotation>(out var image) && image.Registry is null
            && container.TryGetContainerImageName(out var reference))
        {
            image.Registry = Find(image.Image, reference, IsLocal);
        }
    }

    /// <summary>Returns the prefix to add to an image name, or null if the name must be used as it is.</summary>
    /// <param name="name">The image name, without a tag or digest.</param>
    /// <param name="reference">The image name with its tag or digest.</param>
    /// <param name="isLocal">Determines whether the container runtime already has an image.</param>
    internal static string? Find(string name, string reference, Func<string, bool> isLocal)
    {
        var registry = name switch
        {
            TopologySettings.RedisImageName => "docker.io/library",
            TopologySettings.ValkeyImageName or RedisInsightImage or RedisCommanderImage => "docker.io",
            _ => null,
        };

        // Podman stores a locally tagged image under localhost/, where only the short name finds it.
        return registry is not null && !isLocal($"{registry}/{reference}") && isLocal(reference) ? null : registry;
    }

    private static bool IsLocal(string image) => Machine.ContainerRuntime.Error is null && LocalImages.GetOrAdd(
        image, name => ProcessRunner.Run(InspectTimeout, Machine.ContainerRuntime.Command, "image", "inspect", name).Succeeded);
}
