namespace RaftNode.Store.Keys;

/// <summary>Specifies how long a stream retains idempotent IDs, and how many it retains per producer.</summary>
internal readonly record struct ProducerLimits(long Seconds, long Size)
{
    /// <summary>The maximum retention time for idempotent IDs, in seconds. As in Redis, the limit is one day.</summary>
    public const long MaxSeconds = 86_400;

    /// <summary>The maximum number of idempotent IDs per producer. The limit is the same as in Redis.</summary>
    public const long MaxSize = 10_000;

    /// <summary>Gets the default values of <c>stream-idmp-duration</c> and <c>stream-idmp-maxsize</c>.</summary>
    public static ProducerLimits Default => new(100, 100);
}
