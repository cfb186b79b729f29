namespace RedisTopologies.Hosting.Model.Configuration;

/// <summary>Describes a redis.conf setting that keeps a node from being promoted, or from accepting writes, until it's changed.</summary>
/// <param name="Name">The name of the setting.</param>
/// <param name="Closed">The value that restricts the node.</param>
/// <param name="Open">The value that the AppHost configured, or the server's default.</param>
internal sealed record NodeSwitch(string Name, string Closed, string Open)
{
    /// <summary>
    /// Returns whether a node can start with a restriction that the AppHost later removes with <c>CONFIG SET</c>. An ACL file, an included
    /// file, or rules for the default user can deny that command.
    /// </summary>
    public static bool CanStartClosed(TopologySettings settings) => !settings.Configuration.Exists(line =>
        line.Key.ToUpperInvariant() is "ACLFILE" or "INCLUDE"
        || $"{line.Key} {line.Value} ".StartsWith("user default ", StringComparison.OrdinalIgnoreCase));

    /// <summary>Creates the setting, or returns null if the AppHost has renamed <c>CONFIG</c>, which is needed to change it.</summary>
    public static NodeSwitch? Create(TopologySettings settings, string name, string closed, string defaultValue)
    {
        var isRenamed = settings.Configuration.Exists(line => string.Equals(line.Key, "rename-command", StringComparison.OrdinalIgnoreCase)
            && line.Value.TrimStart('"', '\'').StartsWith("config", StringComparison.OrdinalIgnoreCase));
        string[] names = [name, name.Replace("replica", "slave", StringComparison.Ordinal)];
        var configured = settings.GetExtraLines().LastOrDefault(line => names.Contains(line.Key, StringComparer.OrdinalIgnoreCase)).Value;
        return isRenamed ? null : new(name, closed, configured?.Trim('"', '\'').ToLowerInvariant() ?? defaultValue);
    }
}
