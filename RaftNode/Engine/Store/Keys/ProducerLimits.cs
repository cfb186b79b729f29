namespace RaftNode.Store.Keys;

/// <summary>The time for which a stream remembers idempotent IDs, and the number that it remembers for each producer.</summary>
internal readonly record struct ProducerLimits(long Seconds, long Size)
{
    /// <summary>The maximum duration in Redis, one day.</summary>
    public const long MaxSeconds = 86_400;

    /// <summary>The maximum size in Redis.</summary>
    public const long MaxSize = 10_000;

    /// <summary>The defaults of <c>stream-idmp-duration</c> and <c>stream-idmp-maxsize</c>.</summary>
    public static ProducerLimits Default => new(100, 100);
}
