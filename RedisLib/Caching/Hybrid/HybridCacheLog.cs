using Microsoft.Extensions.Logging;

namespace RedisLib.Caching.Hybrid;

/// <summary>Defines the log messages for the hybrid cache. Keys are not logged because they may contain sensitive data.</summary>
internal static partial class HybridCacheLog
{
    [LoggerMessage(450, LogLevel.Warning, "{Topology}: HybridCache bypassed Redis for a call. {Reason}")]
    public static partial void Bypassed(ILogger logger, string topology, string reason);

    [LoggerMessage(
        451,
        LogLevel.Error,
        "A key of {Length} characters was not cached because it is blank or exceeds MaximumKeyLength ({Limit}).")]
    public static partial void KeyRefused(ILogger logger, int length, int limit);

    [LoggerMessage(
        452,
        LogLevel.Error,
        "A value of {Length} bytes was not cached because it exceeds HybridCacheOptions.MaximumPayloadBytes ({Limit}).")]
    public static partial void ValueRefused(ILogger logger, int length, long limit);

    [LoggerMessage(
        453,
        LogLevel.Error,
        "A value of type {Type} could not be serialized and was not cached. Register a serializer with AddSerializer.")]
    public static partial void NotSerialized(ILogger logger, Type type, Exception exception);

    [LoggerMessage(
        454,
        LogLevel.Warning,
        "An entry could not be deserialized as {Type} and is treated as a cache miss. Use separate keys for each type.")]
    public static partial void NotDeserialized(ILogger logger, Type type, Exception exception);

    [LoggerMessage(455, LogLevel.Error, "A key contains an unpaired surrogate, so its value is cached only on this instance.")]
    public static partial void KeyMalformed(ILogger logger);

    [LoggerMessage(
        456,
        LogLevel.Warning,
        "{Topology} isn't responding. Until it recovers, changes by other instances won't invalidate local-only entries.")]
    public static partial void LocalEntriesUnchecked(ILogger logger, string topology);
}
