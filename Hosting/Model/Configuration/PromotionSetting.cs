namespace RedisTopologies.Hosting.Model.Configuration;

/// <summary>Describes the redis.conf setting that keeps an automatic failover from promoting a node.</summary>
/// <param name="Name">The name of the setting.</param>
/// <param name="Closed">The value that prevents a promotion.</param>
/// <param name="Open">The value that the AppHost configured, or the server's default.</param>
internal sealed record PromotionSetting(string Name, string Closed, string Open)
{
    /// <summary>Creates the setting, or returns null if the AppHost has renamed <c>CONFIG</c>, which is needed to change it.</summary>
    public static PromotionSetting? Create(TopologySettings settings, string name, string closed, string defaultValue)
    {
        var isRenamed = settings.Configuration.Exists(line => string.Equals(line.Key, "rename-command", StringComparison.OrdinalIgnoreCase)
            && line.Value.TrimStart('"', '\'').StartsWith("config", StringComparison.OrdinalIgnoreCase));
        var alias = name.Replace("replica", "slave", StringComparison.Ordinal);
        return isRenamed
            ? null
            : new(name, closed, settings.GetConfigurationValue(name) ?? settings.GetConfigurationValue(alias) ?? defaultValue);
    }
}
