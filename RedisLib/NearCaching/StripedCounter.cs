namespace RedisLib.NearCaching;

/// <summary>A count that many processors raise at once. One shared number would cost them more than the read that it counts.</summary>
internal sealed class StripedCounter
{
    private const int Stripes = 64;

    /// <summary>Stripes lie 128 bytes apart, the longest cache line. The line with the array's length stays unwritten.</summary>
    private const int Distance = 16;

    private readonly long[] _counts = new long[(Stripes + 1) * Distance];

    public long Value => _counts.Sum();

    public void Increment() => Interlocked.Increment(ref _counts[((Environment.CurrentManagedThreadId % Stripes) + 1) * Distance]);
}
