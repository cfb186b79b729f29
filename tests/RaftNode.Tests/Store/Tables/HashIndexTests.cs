using System.Globalization;
using System.Text;
using RaftNode.Store.Keys;
using RaftNode.Store.Memory;
using RaftNode.Store.Tables;

namespace RaftNode.Tests.Store.Tables;

public sealed class HashIndexTests : IDisposable
{
    private readonly HashIndex<EntryLayout> _index = new();
    private readonly Dictionary<string, Address> _model = [];
    private readonly List<Address> _visited = [];

    public void Dispose()
    {
        foreach (var block in _model.Values)
        {
            new Entry(block).Free();
        }

        _index.Free();
    }

    [Fact]
    public void The_index_matches_a_Dictionary_under_random_operations()
    {
        var random = new Random(1);
        for (var i = 0; i < 200_000; i++)
        {
            var key = random.Next(20_000).ToString(CultureInfo.InvariantCulture);
            var grows = i % 100_000 < 60_000;
            if (_model.ContainsKey(key) && random.Next(3) < (grows ? 1 : 2))
            {
                Remove(key);
            }
            else if (grows && !_model.ContainsKey(key))
            {
                Add(key);
            }

            Assert.Equal(_model.GetValueOrDefault(key), Find(key));
            Assert.Equal(_model.Count, _index.Count);
        }

        Assert.All(_model, pair => Assert.Equal(pair.Value, Find(pair.Key)));
    }

    [Fact]
    public void The_index_shrinks_when_keys_are_removed()
    {
        Fill(10_000);
        var peakBuckets = _index.BucketCount;
        foreach (var key in _model.Keys.Skip(10).ToArray())
        {
            Remove(key);
        }

        Assert.InRange(peakBuckets, 10_000 / 7, 10_000);
        Assert.InRange(_index.BucketCount, 1, 10);
        Assert.All(_model, pair => Assert.Equal(pair.Value, Find(pair.Key)));
    }

    [Fact]
    public void Replace_swaps_in_a_block_with_the_same_key()
    {
        Fill(100);
        var replaced = Entry.Create("7"u8, DataType.String, DataEncoding.Raw, 0).Block;
        var old = _model["7"];
        _index.Replace(old, replaced, GetHash("7"));
        new Entry(old).Free();
        _model["7"] = replaced;

        Assert.Equal(replaced, Find("7"));
    }

    [Fact]
    public void A_scan_of_an_unchanged_index_visits_each_key_once()
    {
        Fill(5_000);
        Scan(between: () => { });

        Assert.Equal(5_000, _visited.Count);
        Assert.Equal(_model.Values.ToHashSet(), _visited.ToHashSet());
    }

    [Theory]
    [InlineData(300, 30)]
    [InlineData(3_000, -30)]
    public void A_scan_visits_every_remaining_key_while_the_index_grows_or_shrinks(int stays, int change)
    {
        Fill(stays);
        var staying = _model.Values.ToHashSet();
        for (var i = 0; i < 5_000 && change < 0; i++)
        {
            Add($"goes {i}");
        }

        var names = new Stack<string>(_model.Keys.Where(key => key.StartsWith("goes", StringComparison.Ordinal)));
        var added = 0;
        Scan(between: () =>
        {
            for (var i = 0; i < change; i++)
            {
                Add($"comes {added++}");
            }

            for (var i = change; i < 0 && names.Count > 0; i++)
            {
                Remove(names.Pop());
            }
        });

        Assert.Superset(staying, _visited.ToHashSet());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void ScanOnce_visits_every_remaining_key_exactly_once_and_the_cursor_tracks_visited_keys(int seed)
    {
        var random = new Random(seed);
        Fill(500);
        var staying = _model.Keys.ToHashSet(StringComparer.Ordinal);
        var temporary = new List<string>();
        var cursor = 0UL;
        var isGrowing = true;
        var shrinks = 0;
        do
        {
            var passed = staying.Where(key => ScanCursor.HasPassed(cursor, GetHash(key))).Select(key => _model[key]).ToHashSet();
            Assert.Equal(passed, _visited.Where(block => staying.Contains(GetKey(block))).ToHashSet());

            cursor = _index.ScanOnce(cursor, _visited);
            isGrowing = temporary.Count == 0 || (isGrowing && temporary.Count < 3_000);
            var before = _index.BucketCount;
            for (var i = random.Next(400); i > 0 && (isGrowing || temporary.Count > 0); i--)
            {
                if (isGrowing)
                {
                    temporary.Add($"passes {random.NextInt64()}");
                    Add(temporary[^1]);
                }
                else
                {
                    _visited.Remove(_model[temporary[^1]]);
                    Remove(temporary[^1]);
                    temporary.RemoveAt(temporary.Count - 1);
                }
            }

            shrinks += _index.BucketCount < before ? 1 : 0;
        }
        while (cursor != 0);

        Assert.InRange(shrinks, 10, int.MaxValue);
        Assert.Equal(_visited.Count, _visited.Distinct().Count());
        Assert.Superset(staying.Select(key => _model[key]).ToHashSet(), _visited.ToHashSet());
    }

    [Fact]
    public void Random_picks_are_uniformly_distributed()
    {
        const int Blocks = 50;
        const int Picks = 50_000;
        Fill(Blocks);
        var random = new Random(2);
        var counts = Enumerable.Range(0, Picks).Select(_ => _index.Pick(random.Next)).CountBy(block => block).ToDictionary();

        // Expect 1,000 picks per block, with a tolerance of five standard deviations.
        Assert.Equal(Blocks, counts.Count);
        Assert.All(counts.Values, count => Assert.InRange(count, (Picks / Blocks) - 160, (Picks / Blocks) + 160));
    }

    [Theory]
    [InlineData(15)]
    [InlineData(19)]
    [InlineData(20)]
    [InlineData(60)]
    public void Random_picks_reach_every_block_of_a_long_chain(int blocks)
    {
        // Keys whose hashes end in eight zero bits all map to bucket 0, which creates a long chain.
        var colliding = Enumerable.Range(0, int.MaxValue)
            .Select(number => number.ToString(CultureInfo.InvariantCulture))
            .Where(key => (GetHash(key) & 0xff) == 0);
        foreach (var key in colliding.Take(blocks))
        {
            Add(key);
        }

        var random = new Random(3);
        var picked = Enumerable.Range(0, blocks * 100).Select(_ => _index.Pick(random.Next)).ToHashSet();

        Assert.Equal(blocks, _index.ChainLengths()[0]);
        Assert.Equal(_model.Values.ToHashSet(), picked);
    }

    [Fact]
    public void Nothing_is_left_after_clearing()
    {
        Fill(1_000);
        _index.Clear();

        Assert.Equal(0, _index.Count);
        Assert.Equal(Address.None, Find("1"));
        Scan(between: () => { });
        Assert.Empty(_visited);
    }

    private static ulong GetHash(string key) => HashIndex<EntryLayout>.ComputeHash(Encoding.UTF8.GetBytes(key));

    private static string GetKey(Address block) => Encoding.UTF8.GetString(new Entry(block).Key);

    private void Fill(int count)
    {
        for (var i = 0; i < count; i++)
        {
            Add(i.ToString(CultureInfo.InvariantCulture));
        }
    }

    private void Add(string key)
    {
        var block = Entry.Create(Encoding.UTF8.GetBytes(key), DataType.String, DataEncoding.Raw, 0).Block;
        _index.Add(block, GetHash(key));
        _model.Add(key, block);
    }

    private void Remove(string key)
    {
        _model.Remove(key, out var block);
        _index.Remove(block, GetHash(key));
        new Entry(block).Free();
    }

    private Address Find(string key) => _index.Find(Encoding.UTF8.GetBytes(key), GetHash(key));

    private void Scan(Action between)
    {
        var cursor = 0UL;
        do
        {
            cursor = _index.Scan(cursor, _visited);
            between();
        }
        while (cursor != 0);
    }
}
