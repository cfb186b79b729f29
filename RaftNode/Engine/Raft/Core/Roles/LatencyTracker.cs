namespace RaftNode.Raft.Core.Roles;

/// <summary>Tracks the moving average of the time that a node takes to acknowledge entries or heartbeats.</summary>
internal sealed class LatencyTracker
{
    /// <summary>
    /// The approximate number of samples in the moving average. The number is small so that a slow disk is detected within milliseconds.
    /// </summary>
    private const int SampleCount = 8;

    private TimeSpan _average;
    private long _index;
    private TimeSpan? _sentAt;

    /// <summary>Returns the average latency or the age of the outstanding request, whichever is greater.</summary>
    public TimeSpan GetLatency(TimeSpan now) => _sentAt is { } sentAt && now - sentAt > _average ? now - sentAt : _average;

    /// <summary>Starts a latency measurement for the specified index, unless another measurement is in progress.</summary>
    public void RecordSent(long index, TimeSpan now)
    {
        if (_sentAt is null)
        {
            (_index, _sentAt) = (index, now);
        }
    }

    /// <summary>Completes the current latency measurement if the acknowledged index has reached the measured index.</summary>
    public void RecordReply(long index, TimeSpan now)
    {
        if (_sentAt is { } sentAt && index >= _index)
        {
            _average += (now - sentAt - _average) / SampleCount;
            _sentAt = null;
        }
    }
}
