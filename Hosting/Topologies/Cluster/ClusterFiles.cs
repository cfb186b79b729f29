using System.Diagnostics.CodeAnalysis;
using RedisTopologies.Hosting.Configuration;
using RedisTopologies.Hosting.Files;

namespace RedisTopologies.Hosting.Topologies.Cluster;

/// <summary>The files in which cluster nodes keep their identity and their peers.</summary>
internal sealed class ClusterFiles(TopologyDirectory directory)
{
    public const string Name = "nodes.conf";

    /// <summary>
    /// The longest wait for locked files. A server locks its own while it lives, and one of the last run ends some seconds after its
    /// AppHost.
    /// </summary>
    private static readonly TimeSpan LockPatience = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The missing files of nodes that others know. Such a node has a new identity, but its replicas copy any server at its address, even
    /// an empty one. An unknown node has lost nothing: a first start was cut short before the nodes met.
    /// </summary>
    public IReadOnlyDictionary<string, string> Lost(IReadOnlyList<string> nodes, IReadOnlyDictionary<string, NodePorts> ports)
    {
        var missing = nodes.Where(node => ports.ContainsKey(node) && !File.Exists(PathOf(node))).ToArray();
        var others = missing.Length == 0 ? [] : Read([.. nodes.Select(PathOf).Where(File.Exists)]);

        // A line per node, with "ip:port@busport" as its second field. A file that can not be read may name every node.
        return missing
            .Where(node => others.Any(text => text is null || Names(text, ports[node])))
            .ToDictionary(node => node, PathOf, StringComparer.Ordinal);
    }

    /// <summary>With TLS the port before the @ depends on the server's version: that of TLS, the clear one, or 0.</summary>
    private static bool Names(string text, NodePorts ports) => ports.All.Any(port =>
        text.Contains(FormattableString.Invariant($":{port}@"), StringComparison.Ordinal)
        || text.Contains(FormattableString.Invariant($"@{port},"), StringComparison.Ordinal));

    private string PathOf(string node) => Path.Combine(directory.OfNode(node), Name);

    /// <summary>The texts of files, with null for those that stay locked or can not be read.</summary>
    private static string?[] Read(string[] paths)
    {
        var texts = new string?[paths.Length];
        SpinWait.SpinUntil(
            () => paths.Index().All(path => texts[path.Index] is not null || TryRead(path.Item, out texts[path.Index])), LockPatience);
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
