namespace RaftNode.Raft.Core.Roles;

/// <summary>Tracks the moving average of the time that a node takes to acknowledge entries or heartbeats.</summary>
internal sealed class AnswerTime
{
    /// <summary>
    /// The approximate number of samples in the moving average. The number is small so that a slow disk is detected within milliseconds.
    /// </summary>
    private const int AveragedAnswers = 8;

    private TimeSpan _average;
    private long _index;
    private TimeSpan? _askedAt;

    /// <summary>Returns the average latency or the age of the outstanding request, whichever is greater.</summary>
    public TimeSpan At(TimeSpan now) => _askedAt is { } askedAt && now - askedAt > _average ? now - askedAt : _average;

    /// <summary>Starts a latency measurement for the specified index, unless another measurement is in progress.</summary>
    public void Asked(long index, TimeSpan now)
    {
        if (_askedAt is null)
        {
            (_index, _askedAt) = (index, now);
        }
    }

    /// <summary>Completes the current latency measurement if the acknowledged index has reached the measured index.</summary>
    public void Answered(long index, TimeSpan now)
    {
        if (_askedAt is { } askedAt && index >= _index)
        {
            _average += (now - askedAt - _average) / AveragedAnswers;
            _askedAt = null;
        }
    }
}
