namespace RaftNode.Server.Instrumentation;

/// <summary>The longest time that something took in a second.</summary>
/// <param name="Seconds">The second, in Unix time.</param>
/// <param name="Milliseconds">The time that it took.</param>
internal readonly record struct LatencySample(long Seconds, long Milliseconds);

/// <summary>The events of one kind that took long: the worst of each of the last seconds in which there was any.</summary>
internal sealed class LatencyEvents
{
    /// <summary>The most samples that are kept, as in Redis; two rows of a graph.</summary>
    private const int MaxSamples = 160;

    private readonly List<LatencySample> _samples = new(MaxSamples);

    /// <summary>The oldest first.</summary>
    public IReadOnlyList<LatencySample> Samples => _samples;

    /// <summary>The worst ever, in milliseconds.</summary>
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
