namespace RaftNode.Raft.Core.Roles;

/// <summary>The moving average of the time that a voter takes to persist and acknowledge entries.</summary>
internal sealed class AnswerTime
{
    /// <summary>The approximate number of answers in the average. It is small, so that a slow disk shows within milliseconds.</summary>
    private const int AveragedAnswers = 8;

    private TimeSpan _average;
    private long _index;
    private TimeSpan? _askedAt;

    /// <summary>The average, or how long it has been silent by now, where that is longer.</summary>
    public TimeSpan At(TimeSpan now) => _askedAt is { } askedAt && now - askedAt > _average ? now - askedAt : _average;

    /// <summary>Entries up to an index are on their way to its disk. One answer is measured at a time.</summary>
    public void Asked(long index, TimeSpan now)
    {
        if (_askedAt is null)
        {
            (_index, _askedAt) = (index, now);
        }
    }

    /// <summary>Entries up to an index are on its disk.</summary>
    public void Answered(long index, TimeSpan now)
    {
        if (_askedAt is { } askedAt && index >= _index)
        {
            _average += (now - askedAt - _average) / AveragedAnswers;
            _askedAt = null;
        }
    }
}
