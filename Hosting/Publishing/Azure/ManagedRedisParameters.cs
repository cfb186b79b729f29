using Aspire.Hosting.Publishing;

namespace RedisTopologies.Hosting.Publishing.Azure;

/// <summary>Creates the azd parameters of an Azure Managed Redis instance. Each has a default, so that azd doesn't prompt for it.</summary>
internal static class ManagedRedisParameters
{
    /// <summary>Creates the parameter for the instance's size. An empty value selects the default in the Bicep file.</summary>
    public static ParameterResource CreateSku(RedisTopologyResource topology) => Create(topology, "RedisSku");

    /// <summary>Creates the parameter for the instance's region. An empty value selects the region of the azd environment.</summary>
    public static ParameterResource CreateLocation(RedisTopologyResource topology) => Create(topology, "RedisLocation");

    /// <summary>Creates a parameter whose name has only letters and digits.</summary>
    /// <remarks>
    /// If a parameter has a default value, azd uses its name unchanged as a Bicep identifier, which can't contain hyphens. azd also doesn't
    /// recognize a parameter whose name contains underscores.
    /// </remarks>
    private static ParameterResource Create(RedisTopologyResource topology, string suffix)
    {
        var prefix = topology.Name.Replace("-", string.Empty, StringComparison.Ordinal).ToLowerInvariant();
        return new(prefix + suffix, _ => string.Empty) { Default = new EmptyDefault() };
    }

    private sealed class EmptyDefault : ParameterDefault
    {
        public override string GetDefaultValue() => string.Empty;

        public override void WriteToManifest(ManifestPublishingContext context) => context.Writer.WriteString("value", string.Empty);
    }
}
