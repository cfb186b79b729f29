namespace RaftNode.Store.Keys;

/// <summary>Tracks a moving average of the remaining TTL of keys, based on the keys that active expiration samples.</summary>
internal struct AverageTtl
{
    /// <summary>The approximate number of recent samples that the moving average covers.</summary>
    private const int WindowSize = 50;

    /// <summary>Gets the average TTL in milliseconds, or 0 if no keys have been sampled yet.</summary>
    public long Milliseconds { get; private set; }

    /// <summary>Adds a sample of keys to the moving average.</summary>
    /// <param name="milliseconds">The sum of the remaining TTLs of the sampled keys.</param>
    /// <param name="count">The number of sampled keys.</param>
    public void AddSample(long milliseconds, int count)
    {
        if (count > 0)
        {
            var average = milliseconds / count;
            Milliseconds = Milliseconds == 0 ? average : Milliseconds + ((average - Milliseconds) / WindowSize);
        }
    }
}
