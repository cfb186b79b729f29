namespace RedisTopologies.Hosting.StartupHook;

/// <summary>Adds the <c>DisableLocalCacheRead</c> flag to Microsoft's and RedisLib's implementations of HybridCache.</summary>
internal static class HybridCacheFlags
{
    public const string ServiceName = "Microsoft.Extensions.Caching.Hybrid.HybridCache";

    // These are values of HybridCacheEntryFlags.
    private const int DisableLocalCacheRead = 1;
    private const int DisableDistributedCacheRead = 4;

    /// <summary>Adds the flag, unless the cache doesn't read from Redis.</summary>
    public static void DisableLocalReads(object cache)
    {
        if (!cache.UsesRedis())
        {
            return;
        }

        var options = cache.FindField("_options")!.GetValue(cache);
        if (((int)(options.Get("DefaultEntryOptions")?.Get("Flags") ?? 0) & DisableDistributedCacheRead) != 0)
        {
            return;
        }

        if (cache.GetType().Name == "DefaultHybridCache")
        {
            // The public options aren't enough, because a call's own flags replace them. The hard flags apply to every call.
            foreach (var field in new[] { cache.FindField("_defaultFlags")!, cache.FindField("_hardFlags")! })
            {
                field.SetValue(cache, AddFlag(field.FieldType, field.GetValue(cache)));
            }

            return;
        }

        // RedisLib reads the default options in each call.
        var property = options.GetType().GetProperty("DefaultEntryOptions");
        var defaults = property.GetValue(options) ?? Activator.CreateInstance(property.PropertyType);
        var flags = property.PropertyType.GetProperty("Flags");
        flags.SetValue(defaults, AddFlag(Nullable.GetUnderlyingType(flags.PropertyType), flags.GetValue(defaults)));
        property.SetValue(options, defaults);
    }

    private static object AddFlag(Type type, object? flags) => Enum.ToObject(type, (int)(flags ?? 0) | DisableLocalCacheRead);
}
