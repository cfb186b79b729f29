namespace RaftNode.Server.Instrumentation;

/// <summary>Measures the rate at which a counter increases, averaged over the last few ticks.</summary>
internal sealed class RateMeter
{
    /// <summary>The number of samples to average. At ten ticks per second, they cover about 1.5 seconds.</summary>
    private const int MaxSamples = 16;

    private readonly double[] _samples = new double[MaxSamples];
    private int _next;
    private int _count;
    private long _last;
    private long _lastMilliseconds;

    /// <summary>Gets the average increase per second.</summary>
    public double PerSecond => _count == 0 ? 0 : _samples.AsSpan(0, _count).ToArray().Average();

    /// <summary>Records the current value of the counter. Call this method on every tick.</summary>
    public void Sample(long count, long milliseconds)
    {
        var elapsed = milliseconds - _lastMilliseconds;
        if (_lastMilliseconds > 0 && elapsed > 0)
        {
            // If the counter was reset since the last sample, treat the increase as zero.
            _samples[_next] = Math.Max(0, count - _last) * 1000.0 / elapsed;
            _next = (_next + 1) % MaxSamples;
            _count = Math.Min(_count + 1, MaxSamples);
        }

        _last = count;
        _lastMilliseconds = milliseconds;
    }
}
