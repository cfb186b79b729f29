namespace RaftNode.Store.Keys;

/// <summary>The time that keys which expire still have, on average over the last looks at some of them.</summary>
internal struct AverageTimeLeft
{
    /// <summary>The number of the last looks that make the average, about.</summary>
    private const int AveragedRounds = 50;

    /// <summary>The average in milliseconds; 0 before the first look.</summary>
    public long Milliseconds { get; private set; }

    /// <summary>Takes the result of a look into the average.</summary>
    /// <param name="milliseconds">The time that the keys which were looked at have left, taken together.</param>
    /// <param name="count">The number of these keys.</param>
    public void Note(long milliseconds, int count)
    {
        if (count > 0)
        {
            var average = milliseconds / count;
            Milliseconds = Milliseconds == 0 ? average : Milliseconds + ((average - Milliseconds) / AveragedRounds);
        }
    }
}
