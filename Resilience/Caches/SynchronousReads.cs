using Microsoft.Extensions.Caching.Distributed;

namespace RedisTopologies.Resilience.Caches;

/// <summary>Starts the synchronous reads of one cache.</summary>
/// <remarks>
/// A read can time out only if it runs on another thread, which doubles its CPU time. While replies arrive at a high rate, reads therefore
/// run on the caller's thread. If Redis then stalls, the reads that are already in flight wait for the client's timeout.
/// </remarks>
internal sealed class SynchronousReads(IDistributedCache cache, TimeProvider clock)
{
    /// <summary>The number of replies over which the reply rate is measured.</summary>
    private const int SampleSize = 100;

    /// <summary>The longest duration of a sample that counts as a high rate, which is 1,000 replies per second.</summary>
    private static readonly TimeSpan BusySample = TimeSpan.FromMilliseconds(100);

    /// <summary>The time without a reply after which reads move to other threads again.</summary>
    private static readonly TimeSpan MaxGap = TimeSpan.FromMilliseconds(5);

    private volatile bool _isBusy;
    private long _replies;
    private long _lastReply;
    private long _sampleStart = clock.GetTimestamp();

    public Task<byte[]?> Start(string key) => _isBusy && clock.GetElapsedTime(Volatile.Read(ref _lastReply)) <= MaxGap
        ? BlockingCalls.RunInline(() => Read(key))
        : BlockingCalls.Factory.StartNew(() => Read(key));

    private byte[]? Read(string key)
    {
        var value = cache.Get(key);
        var now = clock.GetTimestamp();
        var isSampleDone = Interlocked.Increment(ref _replies) % SampleSize == 0;
        var start = isSampleDone ? Interlocked.Exchange(ref _sampleStart, now) : Volatile.Read(ref _sampleStart);
        _isBusy = (_isBusy || isSampleDone) && clock.GetElapsedTime(start, now) <= BusySample;
        Volatile.Write(ref _lastReply, now);
        return value;
    }
}
