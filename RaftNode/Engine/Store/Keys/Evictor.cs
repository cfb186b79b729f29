using RaftNode.Store.Memory;
using RaftNode.Store.Tables;

namespace RaftNode.Store.Keys;

/// <summary>
/// Removes keys that make room for others. To know which is the best one to go would cost each key memory and each use time: as Redis does,
/// it looks at some that chance names, and remembers the best of them for the next time.
/// </summary>
/// <param name="state">Tells the time, and how keys are used.</param>
/// <param name="databases">All databases; keys of each may go.</param>
/// <param name="random">Names keys.</param>
internal sealed class Evictor(StoreState state, IReadOnlyList<Keyspace> databases, Random random)
{
    /// <summary>The number of keys that are remembered, as many as Redis does.</summary>
    private const int MostCandidates = 16;

    private readonly Func<int, int> _chance = random.Next;
    private readonly List<Address> _sampled = [];

    // The best one is the last.
    private readonly List<Candidate> _candidates = new(MostCandidates + 1);
    private EvictionPolicy _policy;
    private int _last;

    private EvictionSettings Settings => state.Uses.Settings;

    /// <summary>Removes a key.</summary>
    /// <returns>False where the policy lets none go.</returns>
    public bool TryEvict() => Settings.Policy switch
    {
        EvictionPolicy.NoEviction => false,
        EvictionPolicy.AllKeysRandom or EvictionPolicy.VolatileRandom => TryEvictAny(),
        _ => TryEvictBest(),
    };

    /// <summary>Removes a key that chance names, of one database after the other.</summary>
    private bool TryEvictAny()
    {
        for (var i = 0; i < databases.Count; i++)
        {
            _last = (_last + 1) % databases.Count;
            var database = databases[_last];
            if (KeysOf(database) is { Count: > 0 } keys)
            {
                var entry = new Entry(keys.Pick(_chance));
                database.Evict(entry, HashIndex<EntryLayout>.HashOf(entry.Key));
                return true;
            }
        }

        return false;
    }

    private bool TryEvictBest()
    {
        if (_policy != Settings.Policy)
        {
            // They were chosen for something else.
            _policy = Settings.Policy;
            _candidates.Clear();
        }

        while (TrySample())
        {
            while (_candidates.Count > 0)
            {
                var best = _candidates[^1];
                _candidates.RemoveAt(_candidates.Count - 1);
                if (IsStillGood(best))
                {
                    best.Database.Evict(new Entry(best.Block), best.Hash);
                    return true;
                }
            }
        }

        return false;
    }

    /// <summary>Looks at some keys of each database; answers whether there are any.</summary>
    private bool TrySample()
    {
        var hasKeys = false;
        for (var i = 0; i < databases.Count; i++)
        {
            if (KeysOf(databases[i]) is { Count: > 0 } keys)
            {
                hasKeys = true;
                _sampled.Clear();
                keys.Sample(_chance, Settings.Samples, _sampled);
                foreach (var block in _sampled)
                {
                    Consider(databases[i], new Entry(block));
                }
            }
        }

        return hasKeys;
    }

    private void Consider(Keyspace database, Entry entry)
    {
        var score = ScoreOf(entry);
        var place = _candidates.Count;
        while (place > 0 && _candidates[place - 1].Score > score)
        {
            place--;
        }

        if (_candidates.Count == MostCandidates)
        {
            if (place == 0)
            {
                return;
            }

            _candidates.RemoveAt(0);
            place--;
        }

        _candidates.Insert(place, new Candidate(score, database, entry.Block, HashIndex<EntryLayout>.HashOf(entry.Key)));
    }

    /// <summary>Whether a key is still here, and no better to keep than it was when it was looked at.</summary>
    private bool IsStillGood(in Candidate candidate) =>
        KeysOf(candidate.Database).Has(candidate.Block, candidate.Hash) && ScoreOf(new Entry(candidate.Block)) >= candidate.Score;

    /// <summary>The higher, the better it is to go.</summary>
    private long ScoreOf(Entry entry) =>
        Settings.Policy == EvictionPolicy.VolatileTtl ? -entry.ExpiresAt
        : Settings.IsByFrequency ? KeyUses.MostFrequency - state.Uses.FrequencyOf(entry.Access, state.Now)
        : KeyUses.IdleSecondsOf(entry.Access, state.Now);

    private HashIndex<EntryLayout> KeysOf(Keyspace database) => Settings.TakesExpiringOnly ? database.ExpiringKeys : database.Keys;

    /// <summary>A key that may go next.</summary>
    private readonly record struct Candidate(long Score, Keyspace Database, Address Block, ulong Hash);
}
