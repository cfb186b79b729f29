using System.Globalization;

namespace RedisTopologies.Hosting.Planning.LocalMachine;

/// <summary>Reads the process ID or container ID that Aspire reports for a resource.</summary>
internal static class ResourceIds
{
    /// <summary>Returns the ID, or null if it isn't known yet.</summary>
    public static string? Get(CustomResourceSnapshot snapshot) => Convert.ToString(
        snapshot.Properties.FirstOrDefault(property => property.Name is "executable.pid" or "container.id")?.Value,
        CultureInfo.InvariantCulture) is { Length: > 0 } id and not "0" ? id : null;
}
