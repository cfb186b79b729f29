using System.Globalization;
using System.Text;
using RaftNode.Store.Keys;
using RaftNode.Store.Values;

namespace RaftNode.Tests.Store.Keys;

public sealed class ExpiryCycleTests
{
    private readonly RecordedEvents _events = new();
    private readonly StoreState _state;
    private readonly Keyspace[] _databases;
    private readonly ExpiryCycle _cycle;

    public ExpiryCycleTests()
    {
        _state = new StoreState(_events) { Now = 1_000 };
        _databases = [new Keyspace(_state, 0), new Keyspace(_state, 1)];
        _cycle = new ExpiryCycle(_databases);
    }

    [Fact]
    public void The_cycle_deletes_all_expired_keys_and_no_others()
    {
        Fill(_databases[0], count: 10_000, expiresAt: 2_000);
        Fill(_databases[1], count: 500, expiresAt: 2_000);
        Fill(_databases[1], count: 300, expiresAt: 9_000);
        Fill(_databases[1], count: 200, expiresAt: 0);
        Assert.False(_cycle.Step());

        _state.Now = 3_000;
        for (var i = 0; i < 2_000; i++)
        {
            _cycle.Step();
        }

        Assert.Equal(0, _databases[0].Count);
        Assert.Equal(500, _databases[1].Count);
        Assert.Equal(300, _databases[1].ExpiringCount);
        Assert.Equal(10_500, _events.Expired);
    }

    [Fact]
    public void A_write_replaces_an_expired_key_that_was_hidden_but_not_deleted()
    {
        Fill(_databases[0], count: 1, expiresAt: 2_000);
        var key = _databases[0].PickRandom(new Random(1)).Key.ToArray();
        _state.Now = 3_000;
        _state.IsPaused = true;
        _state.IsReading = true;
        Assert.True(_databases[0].Find(key).IsNone);
        Assert.Equal(1, _databases[0].Count);

        _state.IsReading = false;
        _databases[0].SetString(_databases[0].Locate(key), key, "new"u8);

        Assert.Equal(1, _databases[0].Count);
        Assert.False(_databases[0].Find(key).IsNone);
    }

    [Fact]
    public void Step_requests_another_step_only_while_many_keys_are_expired()
    {
        Fill(_databases[0], count: 1_000, expiresAt: 2_000);
        Fill(_databases[0], count: 50, expiresAt: 9_000);
        _state.Now = 3_000;

        Assert.True(_cycle.Step());
        for (var i = 0; i < 200; i++)
        {
            _cycle.Step();
        }

        Assert.False(_cycle.Step());
    }

    [Fact]
    public void Hashes_whose_fields_have_all_expired_are_deleted_as_fast_as_expired_keys()
    {
        for (var i = 0; i < 10_000; i++)
        {
            var key = Encoding.ASCII.GetBytes($"h{i}");
            var fields = new FieldTable();
            fields.Set("f"u8, "v"u8);
            var entry = _databases[0].SetObject(_databases[0].Locate(key), key, DataType.Hash, DataEncoding.Table, fields);
            HashValue.From(entry, _state.Objects).SetExpiry(_databases[0], "f"u8, 2_000);
        }

        _state.Now = 3_000;
        var steps = 0;
        while (_cycle.Step())
        {
            steps++;
        }

        Assert.Equal(0, _databases[0].Count);
        Assert.InRange(steps, 100, 600);
    }

    private static void Fill(Keyspace database, int count, long expiresAt)
    {
        for (var i = 0; i < count; i++)
        {
            var key = Encoding.ASCII.GetBytes(
                expiresAt.ToString(CultureInfo.InvariantCulture) + ":" + i.ToString(CultureInfo.InvariantCulture));
            var entry = database.SetString(database.Locate(key), key, "v"u8);
            database.SetExpiry(entry, expiresAt);
        }
    }
}
