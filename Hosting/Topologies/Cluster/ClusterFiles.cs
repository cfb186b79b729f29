using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using RedisTopologies.Hosting.Model.Configuration;
using RedisTopologies.Hosting.Planning.Files;
using RedisTopologies.Hosting.Planning.LocalMachine;

namespace RedisTopologies.Hosting.Topologies.Cluster;

/// <summary>Reads the nodes.conf files in which cluster nodes store their IDs and their peers.</summary>
internal sealed class ClusterFiles(TopologyDirectory directory, PersistedState saved)
{
    /// <summary>
    /// The maximum time to wait for locked nodes.conf files. A server locks its file while it runs, and servers from the previous run can
    /// outlive their AppHost by a few seconds.
    /// </summary>
    private static readonly TimeSpan LockTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Returns the file name for a node that has been removed from the cluster the specified number of times.</summary>
    public static string GetName(int removalCount) => removalCount == 0 ? "nodes.conf" : $"nodes-{removalCount + 1}.conf";

    /// <summary>Returns the paths of missing nodes.conf files, keyed by node name, for nodes that are still known to their peers.</summary>
    /// <remarks>
    /// Such a node restarts with a new ID, but its replicas would synchronize with any server at its address, even an empty one. A node
    /// that no peer knows has lost nothing, because its first start was interrupted before the cluster formed.
    /// </remarks>
    public IReadOnlyDictionary<string, string> FindLost()
    {
        var (nodes, ports) = (saved.GetMembers().ToArray(), saved.Ports);
        var missing = nodes.Where(node => ports.ContainsKey(node) && new FileInfo(GetPath(node)) is not { Exists: true, Length: > 0 })
            .ToArray();
        var others = missing.Length == 0 ? [] : Read([.. nodes.Select(GetPath).Where(File.Exists)]);

        // Each line describes one node, with "ip:port@busport" as the second field. Assume that an unreadable file lists every node.
        return missing
            .Where(node => others.Any(text => text is null || ListsNode(text, ports[node])))
            .ToDictionary(node => node, GetPath, StringComparer.Ordinal);
    }

    /// <summary>Returns the names of deleted volumes, keyed by node name, unless every node has lost its volume.</summary>
    /// <remarks>
    /// The result is empty if the volumes can't be listed. That's safe, because <see cref="FindEmptyVolumesAsync"/> checks them again
    /// before any node starts.
    /// </remarks>
    public static IReadOnlyDictionary<string, string> FindLostVolumes(PersistedState saved, Func<string, string> getVolumeName)
    {
        try
        {
            var (nodes, volumes) = (saved.GetMembers().ToArray(), ContainerVolume.ListVolumes());
            var missing = nodes.Where(node => !volumes.Contains(getVolumeName(node), StringComparer.Ordinal)).ToArray();
            return (missing.Length < nodes.Length ? missing : []).ToDictionary(node => node, getVolumeName, StringComparer.Ordinal);
        }
        catch (IOException)
        {
            return ImmutableDictionary<string, string>.Empty;
        }
    }

    /// <summary>Returns the nodes whose nodes.conf file is missing or empty, but that another node's file still lists.</summary>
    /// <exception cref="IOException">The container runtime reported an error.</exception>
    public static async Task<string[]> FindEmptyVolumesAsync(PersistedState saved, IReadOnlyDictionary<string, ContainerVolume> volumes)
    {
        var reads = volumes.Select(node => Task.Run(
            () => (node.Key, node.Value.Read(GetName(saved.Departures.GetValueOrDefault(node.Key))))));
        var files = (await Task.WhenAll(reads).ConfigureAwait(false)).ToDictionary(StringComparer.Ordinal);
        return [.. saved.GetMembers().Where(node => string.IsNullOrEmpty(files.GetValueOrDefault(node))
            && saved.Ports.TryGetValue(node, out var ports) && files.Values.Any(text => text is not null && ListsNode(text, ports)))];
    }

    /// <summary>
    /// Returns whether the contents of a nodes.conf file list a node with the specified ports. With TLS, the port before the <c>@</c> can
    /// be the TLS port, the non-TLS port or 0, depending on the server version.
    /// </summary>
    private static bool ListsNode(string text, NodePorts ports) => ports.All.Any(port =>
        text.Contains(FormattableString.Invariant($":{port}@"), StringComparison.Ordinal)
        || text.Contains(FormattableString.Invariant($"@{port},"), StringComparison.Ordinal));

    private string GetPath(string node) => Path.Combine(directory.GetNodePath(node), GetName(saved.Departures.GetValueOrDefault(node)));

    /// <summary>Reads the specified files. The result contains null for each file that stays locked or can't be read.</summary>
    private static string?[] Read(string[] paths)
    {
        var texts = new string?[paths.Length];
        SpinWait.SpinUntil(
            () => paths.Index().All(path => texts[path.Index] is not null || TryRead(path.Item, out texts[path.Index])), LockTimeout);
        return texts;
    }

    private static bool TryRead(string path, [NotNullWhen(true)] out string? text)
    {
        try
        {
            text = File.ReadAllText(path);
            return true;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            text = null;
            return false;
        }
    }
}
