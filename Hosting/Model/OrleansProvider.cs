namespace RedisTopologies.Hosting.Model;

/// <summary>
/// Tells Aspire's Orleans integration that a topology is Redis. It would otherwise derive the provider from the class name.
/// </summary>
internal static class OrleansProvider
{
    /// <summary>Calls <c>WithOrleansProviderType("Redis")</c> if the AppHost references the Orleans package.</summary>
    /// <remarks>Reflection keeps that package from becoming a dependency of every AppHost.</remarks>
    public static void SetToRedis(IResourceBuilder<RedisTopologyResource> topology) =>
        Type.GetType("Aspire.Hosting.OrleansServiceExtensions, Aspire.Hosting.Orleans")?.GetMethod("WithOrleansProviderType")
            ?.MakeGenericMethod(typeof(RedisTopologyResource))
            .Invoke(obj: null, [topology.ApplicationBuilder.CreateResourceBuilder(topology.Resource), "Redis"]);
}
