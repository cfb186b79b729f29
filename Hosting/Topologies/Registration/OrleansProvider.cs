namespace RedisTopologies.Hosting.Topologies.Registration;

/// <summary>
/// Configures Aspire's Orleans integration to use the Redis provider for a topology. By default, it derives the provider type from the
/// class name.
/// </summary>
internal static class OrleansProvider
{
    /// <summary>Calls <c>WithOrleansProviderType("Redis")</c> if the AppHost references the Orleans package.</summary>
    /// <remarks>Reflection is used so that AppHosts don't have to depend on the Orleans package.</remarks>
    public static void SetToRedis(IResourceBuilder<RedisTopologyResource> topology) =>
        Type.GetType("Aspire.Hosting.OrleansServiceExtensions, Aspire.Hosting.Orleans")?.GetMethod("WithOrleansProviderType")
            ?.MakeGenericMethod(typeof(RedisTopologyResource))
            .Invoke(obj: null, [topology.ApplicationBuilder.CreateResourceBuilder(topology.Resource), "Redis"]);
}
