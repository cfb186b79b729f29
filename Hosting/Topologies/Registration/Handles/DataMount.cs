using RedisTopologies.Hosting.Model.Configuration;

namespace RedisTopologies.Hosting.Topologies.Registration.Handles;

/// <summary>Describes the volume or bind mount in which an <c>AddRedis</c> resource stores its data.</summary>
/// <param name="Source">The volume name or directory path.</param>
/// <param name="IsVolume">Whether the source is a volume.</param>
/// <param name="IsNameGenerated">Whether <c>WithDataVolume</c> was called without a name.</param>
/// <param name="IsReadOnly">Whether the mount is read-only.</param>
internal sealed record DataMount(string Source, bool IsVolume, bool IsNameGenerated, bool IsReadOnly)
{
    /// <summary>Gets the name of the extension method that adds this type of mount.</summary>
    public string Method => IsVolume ? "WithDataVolume" : "WithDataBindMount";

    public static bool IsData(ContainerMountAnnotation mount) => mount.Target.TrimEnd('/') == NodeConfiguration.ContainerDataDirectory;

    /// <summary>Returns the data mount of a resource, or null if the resource has no named volume or bind mount for its data.</summary>
    public static DataMount? Find(IResourceBuilder<RedisResource> redis) =>
        redis.Resource.Annotations.OfType<ContainerMountAnnotation>().LastOrDefault(IsData) is { Source: { } source } mount
            ? new(source, mount.Type == ContainerMountType.Volume, source == VolumeNameGenerator.Generate(redis, "data"), mount.IsReadOnly)
            : null;

    /// <summary>Configures the equivalent data volume or bind mount on a topology.</summary>
    public void CopyTo(RedisTopologyResource topology, string appHostDirectory)
    {
        RedisTopologySettingsExtensions.ThrowIfReadOnly(topology, IsReadOnly, Method);
        if (IsVolume)
        {
            topology.Settings.UseDefaultStorage(appHostDirectory, topology.Name);
            topology.Settings.VolumeName = IsNameGenerated ? null : Source;
        }
        else
        {
            topology.Settings.UseDirectory(appHostDirectory, Source);
        }
    }

    /// <summary>
    /// Creates the exception that is thrown when publishing could replace a deployed server and its data with empty nodes.
    /// </summary>
    public DistributedApplicationException NotPublishable(string name) => new(
        $"{name} stores its data in {this}, but published nodes start with new, empty volumes. If {name} has never been deployed, or its "
        + "data can be discarded, call PublishAsContainer() or PublishAsAzureManagedRedis() after the upgrade. To keep the data, leave the "
        + "deployed server as a plain AddRedis, publish the topology under another name, and migrate to it.");

    public override string ToString() => IsVolume ? $"the volume {Source}" : $"the directory {Source}";
}
