using System.Runtime.CompilerServices;

namespace RedisTopologies.Hosting.Topologies.Registration.Handles;

/// <summary>Records the resources on which a <c>RunAs...</c> method was called, in both run mode and publish mode.</summary>
/// <remarks>An annotation isn't used because publishers can see annotations, and these methods must not affect publishing.</remarks>
internal static class LocalTopologies
{
    private static readonly ConditionalWeakTable<RedisResource, object?> Resources = [];

    public static void Add(RedisResource redis) => Resources.Add(redis, null);

    public static bool Contains(RedisResource redis) => Resources.TryGetValue(redis, out _);
}
