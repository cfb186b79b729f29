using RaftNode.Store.Memory;
using RaftNode.Store.Tables;

namespace RaftNode.Store.Keys;

/// <summary>
/// Evicts keys to free memory. Like Redis, it samples random keys and keeps a pool of the best candidates, because exact LRU or LFU
/// tracking would add memory to every key and time to every access.
/// </summary>
/// <param name="state">The store state that provides the current time and the access tracking.</param>
/// <param name="databases">The databases to evict keys from.</param>
/// <param name="random">The random number generator used to sample keys.</param>
internal sealed class Evictor(StoreState state, IReadOnlyList<Keyspace> databases, Random random)
{
    /// <summary>The size of the eviction candidate pool, which is the same as in Redis.</summary>
    private const int MaxCandidates = 16;

    private readonly Func<int, int> _nextRandom = random.Next;
    private readonly List<Address> _sampled = [];

    // Sorted by ascending score, so the best eviction candidate is last.
    private readonly List<Candidate> _candidates = new(MaxCandidates + 1);
    private EvictionPolicy _policy;
    private int _lastDatabase;

    private EvictionSettings Settings => state.AccessTracker.Settings;

    /// <summary>Evicts one key according to the configured policy.</summary>
    /// <returns><see langword="false"/> if the policy doesn't allow any key to be evicted.</returns>
    public bool TryEvict() => Settings.Policy switch
    {
        EvictionPolicy.NoEviction => false,
        EvictionPolicy.AllKeysRandom or EvictionPolicy.VolatileRandom => TryEvictRandom(),
        _ => TryEvictBest(),
    };

    /// <summary>Evicts a random key, choosing the database in round-robin order.</summary>
    private bool TryEvictRandom()
    {
        for (var i = 0; i < databases.Count; i++)
        {
            _lastDatabase = (_lastDatabase + 1) % databases.Count;
            var database = databases[_lastDatabase];
            if (GetEvictableKeys(database) is { Count: > 0 } keys)
            {
                var entry = new Entry(keys.Pick(_nextRandom));
                database.Evict(entry, HashIndex<EntryLayout>.ComputeHash(entry.Key));
                return true;
            }
        }

        return false;
    }

    private bool TryEvictBest()
    {
        if (_policy != Settings.Policy)
        {
            // Discard the candidates because they were scored under the previous policy.
            _policy = Settings.Policy;
            _candidates.Clear();
        }

        while (TrySample())
        {
            while (_candidates.Count > 0)
            {
                var best = _candidates[^1];
                _candidates.RemoveAt(_candidates.Count - 1);
                if (IsStillValid(best))
                {
                    best.Database.Evict(new Entry(best.Block), best.Hash);
                    return true;
                }
            }
        }

        return false;
    }

    /// <summary>
    /// Samples keys from each database into the candidate pool. Returns <see langword="false"/> if no database has evictable keys.
    /// </summary>
    private bool TrySample()
    {
        var hasKeys = false;
        for (var i = 0; i < databases.Count; i++)
        {
            if (GetEvictableKeys(databases[i]) is { Count: > 0 } keys)
            {
                hasKeys = true;
                _sampled.Clear();
                keys.Sample(_nextRandom, Settings.Samples, _sampled);
                foreach (var block in _sampled)
                {
                    AddCandidate(databases[i], new Entry(block));
                }
            }
        }

        return hasKeys;
    }

    private void AddCandidate(Keyspace database, Entry entry)
    {
        var score = GetScore(entry);
        var index = _candidates.Count;
        while (index > 0 && _candidates[index - 1].Score > score)
        {
            index--;
        }

        if (_candidates.Count == MaxCandidates)
        {
            if (index == 0)
            {
                return;
            }

            _candidates.RemoveAt(0);
            index--;
        }

        _candidates.Insert(index, new Candidate(score, database, entry.Block, HashIndex<EntryLayout>.ComputeHash(entry.Key)));
    }

    /// <summary>Returns whether a candidate key still exists and its eviction score hasn't dropped since it was sampled.</summary>
    private bool IsStillValid(in Candidate candidate) =>
        GetEvictableKeys(candidate.Database).Contains(candidate.Block, candidate.Hash)
            && GetScore(new Entry(candidate.Block)) >= candidate.Score;

    /// <summary>Computes the eviction score of an entry. Entries with higher scores are evicted first.</summary>
    private long GetScore(Entry entry) =>
        Settings.Policy == EvictionPolicy.VolatileTtl ? -entry.ExpiresAt
        : Settings.IsLfu ? KeyAccessTracker.MaxFrequency - state.AccessTracker.GetFrequency(entry.Access, state.Now)
        : KeyAccessTracker.GetIdleSeconds(entry.Access, state.Now);

    private HashIndex<EntryLayout> GetEvictableKeys(Keyspace database) => Settings.IsVolatileOnly ? database.ExpiringKeys : database.Keys;

    /// <summary>Represents a key in the eviction candidate pool.</summary>
    private readonly record struct Candidate(long Score, Keyspace Database, Address Block, ulong Hash);
}
