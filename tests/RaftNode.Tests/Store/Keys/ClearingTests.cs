using RaftNode.Store.Keys;
using RaftNode.Store.Memory;
using RaftNode.Store.Values;

namespace RaftNode.Tests.Store.Keys;

/// <summary>Tests that clearing a database defers freeing its memory, so that another thread can do it.</summary>
[Collection(NonParallelCollection.Name)]
public sealed class ClearingTests : IStoreObserver
{
    private readonly List<IStoredObject> _discarded = [];
    private readonly StoreSettings _settings = new() { SetMaxIntsetEntries = 0 };
    private readonly StoreState _state;
    private readonly Keyspace _database;

    public ClearingTests()
    {
        _state = new StoreState(this) { Now = 1_000 };
        _database = new Keyspace(_state, 0);
    }

    [Fact]
    public void Clear_defers_freeing_memory()
    {
        var before = Heap.UsedBytes;
        Fill(count: 1000);
        var filled = Heap.UsedBytes;

        _database.Clear();

        Assert.Equal(0, _database.Count);
        Assert.Equal(0, _database.ExpiringCount);
        Assert.InRange(Heap.UsedBytes, filled, long.MaxValue);
        FreeDiscarded();
        _database.Clear();
        FreeDiscarded();
        Assert.InRange(Heap.UsedBytes, 0, before);
    }

    [Fact]
    public void Another_thread_can_free_large_values_while_new_ones_are_added()
    {
        Fill(count: 5000);
        _database.Clear();
        var thread = new Thread(FreeDiscarded);

        thread.Start();
        Fill(count: 20_000);
        thread.Join();

        for (var number = 0; number < 20_000; number++)
        {
            Assert.Equal([number], GetMembers(number));
        }

        _database.Clear();
        FreeDiscarded();
    }

    [Fact]
    public void The_object_numbers_of_freed_values_are_reused()
    {
        Fill(count: 10);
        var used = GetObjectNumbers(10);
        _database.Clear();
        FreeDiscarded();

        Fill(count: 10);

        Assert.Equal(used.Order(), GetObjectNumbers(10).Order());
        _database.Clear();
        FreeDiscarded();
    }

    void IStoreObserver.Expired(Keyspace keyspace, ReadOnlySpan<byte> key) =>
        throw new InvalidOperationException("No key should expire in these tests.");

    void IStoreObserver.Discarded(IStoredObject value) => _discarded.Add(value);

    /// <summary>Creates sets in the hash table encoding, each containing its own number.</summary>
    private void Fill(int count)
    {
        for (var number = 0; number < count; number++)
        {
            var key = BitConverter.GetBytes(number);
            SetValue.Create(_database, _database.Locate(key), key, _state.Objects).Add(Text(number), _settings);
            _database.SetExpiry(_database.Find(key), 9_000);
        }
    }

    private List<int> GetMembers(int number)
    {
        var members = new List<int>();
        SetValue.From(_database.Find(BitConverter.GetBytes(number)), _state.Objects)
            .ForEach((member, _) => members.Add(int.Parse(member, System.Globalization.CultureInfo.InvariantCulture)));
        return members;
    }

    private long[] GetObjectNumbers(int count) =>
        [.. Enumerable.Range(0, count).Select(number => _database.Find(BitConverter.GetBytes(number)).ObjectNumber)];

    private static byte[] Text(int number) =>
        System.Text.Encoding.ASCII.GetBytes(number.ToString(System.Globalization.CultureInfo.InvariantCulture));

    private void FreeDiscarded()
    {
        foreach (var value in _discarded)
        {
            value.Free();
        }

        _discarded.Clear();
    }
}
