namespace RaftNode.Store.Keys;

/// <summary>Counts keyspace hits and misses.</summary>
internal sealed class KeyspaceHitCounter(IStoreObserver observer)
{
    public long Hits { get; private set; }

    public long Misses { get; private set; }

    /// <summary>Records a key lookup as a hit or a miss.</summary>
    /// <param name="keyspace">The database in which the key was looked up.</param>
    /// <param name="key">The key.</param>
    /// <param name="isFound">Whether the key exists.</param>
    /// <param name="notifyMiss">Whether a miss raises an event.</param>
    public void Add(Keyspace keyspace, ReadOnlySpan<byte> key, bool isFound, bool notifyMiss = true)
    {
        if (isFound)
        {
            Hits++;
            return;
        }

        Misses++;
        if (notifyMiss)
        {
            observer.Missed(keyspace, key);
        }
    }

    public void Reset() => Hits = Misses = 0;
}
