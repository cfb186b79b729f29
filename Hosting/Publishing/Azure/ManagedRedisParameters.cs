namespace RedisTopologies.Hosting.Publishing.Azure;

/// <summary>
/// Creates the optional azd parameters of an Azure Managed Redis instance. Each defaults to a <see cref="Placeholder"/>, which keeps the
/// deployed value.
/// </summary>
internal static class ManagedRedisParameters
{
    public static ParameterResource CreateSku(RedisTopologyResource topology) => Create(topology, "RedisSku");

    public static ParameterResource CreateLocation(RedisTopologyResource topology) => Create(topology, "RedisLocation");

    /// <summary>Creates a parameter. Its name determines the documented variable, which has no separators in the topology's name.</summary>
    private static ParameterResource Create(RedisTopologyResource topology, string suffix)
    {
        var prefix = topology.Name.Replace("-", string.Empty, StringComparison.Ordinal).ToLowerInvariant();
        return new(prefix + suffix, _ => string.Empty) { Default = Placeholder.CreateDefault() };
    }
}
