namespace RaftNode.Server.Instrumentation;

/// <summary>Represents the highest latency of an event within one second.</summary>
/// <param name="Seconds">The Unix time of the sample, in seconds.</param>
/// <param name="Milliseconds">The latency, in milliseconds.</param>
internal readonly record struct LatencySample(long Seconds, long Milliseconds);

/// <summary>Stores the recent latency spikes of one event type, with at most one sample per second.</summary>
internal sealed class LatencyEvents
{
    /// <summary>The maximum number of samples to keep. As in Redis, this fills two rows of LATENCY GRAPH.</summary>
    private const int MaxSamples = 160;

    private readonly List<LatencySample> _samples = new(MaxSamples);

    /// <summary>Gets the samples, oldest first.</summary>
    public IReadOnlyList<LatencySample> Samples => _samples;

    /// <summary>Gets the highest latency recorded for this event, in milliseconds.</summary>
    public long WorstMilliseconds { get; private set; }

    public void Add(long seconds, long milliseconds)
    {
        WorstMilliseconds = Math.Max(WorstMilliseconds, milliseconds);
        if (_samples.Count > 0 && _samples[^1].Seconds == seconds)
        {
            _samples[^1] = new LatencySample(seconds, Math.Max(_samples[^1].Milliseconds, milliseconds));
            return;
        }

        if (_samples.Count == MaxSamples)
        {
            _samples.RemoveAt(0);
        }

        _samples.Add(new LatencySample(seconds, milliseconds));
    }
}
