using System.Reflection;

namespace RedisTopologies.Hosting.StartupHook;

/// <summary>Inspects caches by reflection, so that the hook doesn't depend on the versions of their libraries.</summary>
internal static class Members
{
    /// <summary>The number of decorators that are searched for a Redis cache. The limit also ends a cycle.</summary>
    private const int MaxDecorators = 4;

    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>Returns the value of a public property, or null if there is no such property.</summary>
    public static object? Get(this object target, string property) => target.GetType().GetProperty(property)?.GetValue(target);

    public static FieldInfo? FindField(this object target, string name) => GetFields(target).FirstOrDefault(field => field.Name == name);

    /// <summary>Returns whether the name of a cache's type, or of a distributed cache that it wraps, refers to Redis.</summary>
    public static bool UsesRedis(this object? cache, int depth = 0) => cache is not null && depth <= MaxDecorators
        && (GetTypes(cache).Any(type => type.Name.Contains("Redis", StringComparison.Ordinal))
            || GetFields(cache).Any(field => field.FieldType.Name is "IDistributedCache" or "IBufferDistributedCache" or "RedisCache"
                && field.GetValue(cache).UsesRedis(depth + 1)));

    private static IEnumerable<FieldInfo> GetFields(object target) => GetTypes(target).SelectMany(type => type.GetFields(Declared));

    private static IEnumerable<Type> GetTypes(object target)
    {
        for (var type = target.GetType(); type is not null; type = type.BaseType)
        {
            yield return type;
        }
    }
}
