namespace NodeAgent.Core;

/// <summary>Provides operations that follow from the members of <see cref="INodeHost"/>.</summary>
internal static class NodeHostExtensions
{
    /// <summary>Returns the node name in a host name, such as <c>cache-2</c> in <c>cache-2.cache.shop</c>.</summary>
    /// <remarks>The host names of a topology start with the nodes' names, and share the rest.</remarks>
    public static string RemoveHostSuffix(this INodeHost host, string hostName)
    {
        var own = host.Address.Name;
        var suffix = own.StartsWith(host.Name, StringComparison.Ordinal) ? own[host.Name.Length..] : "";
        return hostName == own ? host.Name : hostName.EndsWith(suffix, StringComparison.Ordinal) ? hostName[..^suffix.Length] : hostName;
    }
}
