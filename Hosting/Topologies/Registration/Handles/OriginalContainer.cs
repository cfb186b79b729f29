using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace RedisTopologies.Hosting.Topologies.Registration.Handles;

/// <summary>Reads the persistent container that Aspire created for an <c>AddRedis</c> resource before a server replaced it.</summary>
/// <remarks>
/// The container is never started, stopped, or added to the model. Aspire recreates a container whose definition differs in any way,
/// which would destroy the data that exists only in it.
/// </remarks>
/// <param name="Name">The name of the container.</param>
/// <param name="Image">The full name of its image.</param>
/// <param name="IsRunning">Whether the container is running or paused, and so may have data that isn't saved.</param>
/// <param name="HostPorts">The ports that the container publishes when it runs.</param>
internal sealed record OriginalContainer(string Name, string Image, bool IsRunning, IReadOnlyList<string> HostPorts)
{
    /// <summary>The number of characters of the AppHost's hash that Aspire appends to the name of a persistent container.</summary>
    private const int HashLength = 8;

    /// <summary>The template for <c>inspect</c>. It uses a variable because Podman treats <c>range .</c> specially.</summary>
    private const string InspectFormat =
        "{{.Config.Image}} {{.State.Status}}{{range $port := .HostConfig.PortBindings}}{{range $port}} {{.HostPort}}{{end}}{{end}}";

    /// <summary>
    /// A script that downloads a snapshot to the file <c>$0</c>, as a replica does. With TLS, Aspire moves the non-TLS port to 6380.
    /// </summary>
    private const string SnapshotScript = "[ -z \"$REDIS_PASSWORD\" ] || export REDISCLI_AUTH=\"$REDIS_PASSWORD\"; "
        + "port=6380; redis-cli -p $port ping >/dev/null 2>&1 || port=6379; "
        + "output=$(redis-cli -p $port --rdb \"$0\" 2>&1) || { echo \"$output\" | tail -n 1 >&2; exit 1; }";

    /// <summary>Returns the container that a single server replaces, or null if there is none or no engine is running.</summary>
    /// <exception cref="DistributedApplicationException">The container runtime reported an error.</exception>
    public static OriginalContainer? Find(RedisTopologyResource topology)
    {
        if (topology is not { DrillServers: > 0, Handle: { IsReplaced: true } handle }
            || !NodeLifetime.IsPersistent(handle.Resource) || Machine.ContainerRuntime.Error is not null)
        {
            return null;
        }

        var name = GetName(handle);
        try
        {
            return ContainerVolume.ListContainers($"name={name}").Contains(name, StringComparer.Ordinal)
                && ContainerVolume.Run("container", "inspect", "--format", InspectFormat, name).Split(' ')
                    is [var image, var status, .. var ports]
                ? new(name, image, status is "running" or "paused", ports)
                : null;
        }
        catch (IOException failure)
        {
            throw new DistributedApplicationException(
                $"{topology.Name} can't look for its data in the container {name}. Check the container runtime. {failure.Message}",
                failure);
        }
    }
    /// <summary>Determines whether the container has a volume or directory mounted.</summary>

    public bool Publishes(int? port) => HostPorts.Contains($"{port}", StringComparer.Ordinal);

    /// <summary>Determines whether the container uses a volume or directory.</summary>
    /// <exception cref="IOException">The container runtime reported an error.</exception>
    public bool Mounts(DataMount data) => ContainerVolume.ListContainers($"volume={data.Source}").Contains(Name, StringComparer.Ordinal);

    /// <summary>Copies a new snapshot of a running server, or the files of a stopped one, to a local directory.</summary>
    /// <exception cref="IOException">The container runtime or the server reported an error.</exception>
    public void CopyTo(string directory)
    {
        if (!IsRunning)
        {
            ContainerVolume.Run("cp", $"{Name}:{NodeConfiguration.ContainerDataDirectory}/.", directory);
            return;
        }

        var file = $"/tmp/import-{Guid.NewGuid():N}.rdb";
        try
        {
            ContainerVolume.Run("exec", Name, "/bin/sh", "-c", SnapshotScript, file);
            ContainerVolume.Run("cp", $"{Name}:{file}", Path.Combine(directory, ImportTarget.Snapshot));
        }
        finally
        {
            ContainerVolume.Run("exec", Name, "rm", "-f", file);
        }
    }

    private static string GetName(RedisHandle handle)
    {
        var configuration = handle.TopologyBuilder.ApplicationBuilder.Configuration;
        var hash = string.Concat((configuration["AppHost:Sha256"] ?? string.Empty).Take(HashLength)).ToLowerInvariant();
        return handle.Resource.Annotations.OfType<ContainerNameAnnotation>().LastOrDefault()?.Name
            ?? $"{handle.Resource.Name}-{hash}-{configuration["DcpPublisher:ResourceNameSuffix"]}".TrimEnd('-');
    }
}
