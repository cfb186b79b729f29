using Microsoft.Extensions.Caching.Hybrid;

namespace RedisLib.Caching.Hybrid;

/// <summary>
/// Provides access to the APIs added in version 11 of Microsoft.Extensions.Caching.Abstractions. They are bound at run time because
/// referencing that version would force every app to upgrade.
/// </summary>
internal static class HybridCacheCompat
{
    private const string LocalSize = "LocalSize";

    private static readonly Func<HybridCacheEntryOptions, long?>? GetLocalSize =
        typeof(HybridCacheEntryOptions).GetProperty(LocalSize)?.GetMethod!.CreateDelegate<Func<HybridCacheEntryOptions, long?>>();

    private static readonly Action<HybridCacheEntryOptions, long?>? SetLocalSize =
        typeof(HybridCacheEntryOptions).GetProperty(LocalSize)?.SetMethod!.CreateDelegate<Action<HybridCacheEntryOptions, long?>>();

    /// <summary>Gets the <c>HybridCacheEntryContext</c> type, or null if the app uses a version earlier than 11.</summary>
    public static Type? ContextType { get; } =
        Type.GetType("Microsoft.Extensions.Caching.Hybrid.HybridCacheEntryContext, Microsoft.Extensions.Caching.Abstractions");

    public static long? ReadLocalSize(HybridCacheEntryOptions? options) => options is null ? null : GetLocalSize?.Invoke(options);

    /// <summary>Creates entry options. <paramref name="localSize"/> is ignored in versions earlier than 11.</summary>
    public static HybridCacheEntryOptions CreateOptions(
        TimeSpan? expiration, TimeSpan? localExpiration, HybridCacheEntryFlags? flags, long? localSize)
    {
        var options = new HybridCacheEntryOptions { Expiration = expiration, LocalCacheExpiration = localExpiration, Flags = flags };
        SetLocalSize?.Invoke(options, localSize);
        return options;
    }

    /// <summary>Creates a <c>HybridCacheEntryContext</c> initialized from the given options.</summary>
    public static object CreateContext(HybridCacheEntryOptions? options) => Activator.CreateInstance(ContextType!, [options])!;

    /// <summary>Returns the current values of a <c>HybridCacheEntryContext</c> as entry options.</summary>
    public static HybridCacheEntryOptions ReadOptions(object context)
    {
        return CreateOptions(
            Read<TimeSpan>(nameof(HybridCacheEntryOptions.Expiration)),
            Read<TimeSpan>(nameof(HybridCacheEntryOptions.LocalCacheExpiration)),
            Read<HybridCacheEntryFlags>(nameof(HybridCacheEntryOptions.Flags)),
            Read<long>(LocalSize));

        T? Read<T>(string property)
            where T : struct => (T?)ContextType!.GetProperty(property)!.GetValue(context);
    }
}
