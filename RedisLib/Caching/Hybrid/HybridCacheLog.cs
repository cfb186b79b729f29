using Microsoft.Extensions.Logging;

namespace RedisLib.Caching.Hybrid;

/// <summary>Defines the log messages for the hybrid cache. Keys are not logged because they may contain sensitive data.</summary>
internal static partial class HybridCacheLog
{
    [LoggerMessage(450, LogLevel.Warning, "{Topology}: HybridCache answers a call without the cache. {Reason}")]
    public static partial void Bypassed(ILogger logger, string topology, string reason);

    [LoggerMessage(451, LogLevel.Error, "A key of {Length} characters is not cached: it is blank, or over MaximumKeyLength ({Limit}).")]
    public static partial void KeyRefused(ILogger logger, int length, int limit);

    [LoggerMessage(452, LogLevel.Error, "A value of {Length} bytes is not cached. Raise HybridCacheOptions.MaximumPayloadBytes ({Limit}).")]
    public static partial void ValueRefused(ILogger logger, int length, long limit);

    [LoggerMessage(453, LogLevel.Error, "A {Type} cannot be serialized, and is not cached. Register a serializer with AddSerializer.")]
    public static partial void NotSerialized(ILogger logger, Type type, Exception exception);

    [LoggerMessage(454, LogLevel.Warning, "An entry cannot be read as {Type}, and counts as missing. Give each type its own keys.")]
    public static partial void NotDeserialized(ILogger logger, Type type, Exception exception);

    [LoggerMessage(455, LogLevel.Error, "A key has an unpaired surrogate, so its value is cached only on this instance.")]
    public static partial void KeyMalformed(ILogger logger);

    [LoggerMessage(
        456, LogLevel.Warning, "{Topology} isn't responding. Until it does, changes by other instances don't reach local-only entries.")]
    public static partial void LocalEntriesUnchecked(ILogger logger, string topology);
}
