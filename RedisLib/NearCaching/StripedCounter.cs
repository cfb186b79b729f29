namespace RedisLib.NearCaching;

/// <summary>A counter that is striped across cache lines to reduce contention when many threads increment it concurrently.</summary>
internal sealed class StripedCounter
{
    private const int Stripes = 64;

    /// <summary>
    /// The number of array elements between stripes. This places stripes 128 bytes apart, the largest cache line size. The first stripe is
    /// skipped because it shares a cache line with the array's length.
    /// </summary>
    private const int Stride = 16;

    private readonly long[] _counts = new long[(Stripes + 1) * Stride];

    public long Value => _counts.Sum();

    public void Increment() => Interlocked.Increment(ref _counts[((Environment.CurrentManagedThreadId % Stripes) + 1) * Stride]);
}
