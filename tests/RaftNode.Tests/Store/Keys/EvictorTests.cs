using System.Text;
using RaftNode.Store.Keys;

namespace RaftNode.Tests.Store.Keys;

public sealed class EvictorTests
{
    private const int Seed = 7;

    /// <summary>The start time in Unix milliseconds. It is well after the epoch so that keys can have earlier access times.</summary>
    private const long Start = 1_000_000_000;

    private readonly EvictionSettings _settings = new();
    private readonly StoreState _state;
    private readonly Keyspace[] _databases;
    private readonly Evictor _evictor;

    public EvictorTests()
    {
        _state = new StoreState(new RecordedEvents()) { Now = Start, AccessTracker = new KeyAccessTracker(_settings, new Random(Seed)) };
        _databases = [.. Enumerable.Range(0, 3).Select(number => new Keyspace(_state, number))];
        _evictor = new Evictor(_state, _databases, new Random(Seed));
    }

    /// <summary>
    /// Reproduces the LRU experiment at https://redis.io/docs/latest/develop/reference/eviction/. Keys are accessed in order, and then 50%
    /// more keys are added.
    /// </summary>
    /// <remarks>
    /// Exact LRU would evict the oldest half. With 5 samples, 85% of the evicted keys are from that half, and with 10 samples, 92.5%. Key
    /// placement differs between runs, which changes the result by less than one percentage point.
    /// </remarks>
    [Theory]
    [InlineData(5, 0.84)]
    [InlineData(10, 0.915)]
    public void LRU_evicts_the_least_recently_used_keys_first(int samples, double expected)
    {
        const int Old = 20_000;
        (_settings.Policy, _settings.Samples) = (EvictionPolicy.AllKeysLru, samples);
        for (var i = 0; i < Old; i++)
        {
            Set(_databases[0], $"old:{i}");
            _state.Now += 1000;
        }

        for (var i = 0; i < Old / 2; i++)
        {
            Set(_databases[0], $"new:{i}");
            _state.Now += 1000;
            Assert.True(_evictor.TryEvict());
        }

        Assert.Equal(Old, _databases[0].Count);
        var evictedFromFirstHalf = Enumerable.Range(0, Old / 2).Count(i => !Has(_databases[0], $"old:{i}"));
        Assert.InRange(evictedFromFirstHalf / (Old / 2.0), expected, 1);
        Assert.All(Enumerable.Range(0, Old / 2), i => Assert.True(Has(_databases[0], $"new:{i}")));
    }

    [Fact]
    public void LFU_evicts_the_least_frequently_used_keys_first()
    {
        const int Keys = 10_000;
        const int Frequent = Keys / 10;
        _settings.Policy = EvictionPolicy.AllKeysLfu;
        for (var i = 0; i < Keys; i++)
        {
            Set(_databases[0], $"{i}");
        }

        for (var use = 0; use < 200; use++)
        {
            for (var i = 0; i < Frequent; i++)
            {
                _databases[0].Find(Bytes($"{i}"));
            }
        }

        while (_databases[0].Count > Keys / 2)
        {
            Assert.True(_evictor.TryEvict());
        }

        Assert.All(Enumerable.Range(0, Frequent), i => Assert.True(Has(_databases[0], $"{i}")));
    }

    [Fact]
    public void Volatile_ttl_evicts_the_keys_that_expire_soonest_first()
    {
        const int Keys = 10_000;
        _settings.Policy = EvictionPolicy.VolatileTtl;
        for (var i = 0; i < Keys; i++)
        {
            _databases[0].SetExpiry(Set(_databases[0], $"{i}"), Start + ((i + 1) * 1000));
        }

        while (_databases[0].Count > Keys / 2)
        {
            Assert.True(_evictor.TryEvict());
        }

        Assert.InRange(Enumerable.Range(0, Keys / 2).Count(i => !Has(_databases[0], $"{i}")), Keys / 2 * 0.85, Keys / 2);
    }

    [Theory]
    [InlineData(nameof(EvictionPolicy.VolatileLru))]
    [InlineData(nameof(EvictionPolicy.VolatileLfu))]
    [InlineData(nameof(EvictionPolicy.VolatileRandom))]
    [InlineData(nameof(EvictionPolicy.VolatileTtl))]
    public void Volatile_policies_never_evict_keys_without_a_TTL(string policy)
    {
        _settings.Policy = Enum.Parse<EvictionPolicy>(policy);
        for (var i = 0; i < 1000; i++)
        {
            Set(_databases[i % 2], $"stays:{i}");
            _databases[i % 2].SetExpiry(Set(_databases[i % 2], $"goes:{i}"), Start + 1_000_000);
        }

        for (var i = 0; i < 1000; i++)
        {
            Assert.True(_evictor.TryEvict());
        }

        Assert.False(_evictor.TryEvict());
        Assert.Equal(1000, _databases[0].Count + _databases[1].Count);
        Assert.Equal(0, _databases[0].ExpiringCount + _databases[1].ExpiringCount);
    }

    [Theory]
    [InlineData(nameof(EvictionPolicy.AllKeysLru))]
    [InlineData(nameof(EvictionPolicy.AllKeysLfu))]
    [InlineData(nameof(EvictionPolicy.AllKeysRandom))]
    public void Allkeys_policies_eventually_evict_every_key_in_every_database(string policy)
    {
        _settings.Policy = Enum.Parse<EvictionPolicy>(policy);
        for (var i = 0; i < 3000; i++)
        {
            Set(_databases[i % 3], $"{i}");
        }

        for (var i = 0; i < 3000; i++)
        {
            Assert.True(_evictor.TryEvict());
        }

        Assert.All(_databases, database => Assert.Equal(0, database.Count));
        Assert.False(_evictor.TryEvict());
    }

    [Fact]
    public void Noeviction_evicts_nothing()
    {
        Set(_databases[0], "a");

        Assert.False(_evictor.TryEvict());
        Assert.Equal(1, _databases[0].Count);
    }

    [Fact]
    public void A_key_accessed_after_it_was_sampled_is_not_evicted_next()
    {
        (_settings.Policy, _settings.Samples) = (EvictionPolicy.AllKeysLru, 100);
        Set(_databases[0], "a");
        Set(_databases[0], "b");
        Set(_databases[0], "c");
        _state.Now += 10_000;
        _databases[0].Find("b"u8);
        _databases[0].Find("c"u8);
        _state.Now += 10_000;
        Assert.True(_evictor.TryEvict());
        Assert.False(Has(_databases[0], "a"));

        // Both remaining keys were already sampled, with the same idle time.
        _databases[0].Find("b"u8);
        Assert.True(_evictor.TryEvict());

        Assert.True(Has(_databases[0], "b"));
    }

    [Fact]
    public void Deleted_or_swapped_keys_are_no_longer_eviction_candidates()
    {
        (_settings.Policy, _settings.Samples) = (EvictionPolicy.AllKeysLru, 100);
        for (var i = 0; i < 50; i++)
        {
            Set(_databases[0], $"{i}");
        }

        Assert.True(_evictor.TryEvict());
        _databases[0].Swap(_databases[1]);
        _databases[1].Clear();
        Set(_databases[0], "new");

        Assert.True(_evictor.TryEvict());
        Assert.False(_evictor.TryEvict());
    }

    private static byte[] Bytes(string text) => Encoding.ASCII.GetBytes(text);

    private static Entry Set(Keyspace database, string key) => database.SetString(database.Locate(Bytes(key)), Bytes(key), "v"u8);

    private static bool Has(Keyspace database, string key) => !database.Peek(Bytes(key)).IsNone;
}
