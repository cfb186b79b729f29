using System.Globalization;
using System.Text;
using RaftNode.Commands;
using RaftNode.Commands.Blocking;
using RaftNode.Server.Blocking;
using RaftNode.Store.Keys;
using RaftNode.Store.Values;
using RaftNode.Tests.Store;
using RedisLib.Resp;

namespace RaftNode.Tests.Server.Blocking;

public sealed class WaitQueuesTests : IDisposable
{
    private static readonly Command Command = new("blpop", -3, CommandFlags.Blocking, KeySpecification.One, static _ => { })
    {
        Summary = "", Since = "", Complexity = "",
    };

    private readonly StoreState _state = new(new RecordedEvents());
    private readonly Keyspace[] _databases;
    private readonly WaitQueues _queues = new();
    private long _lastNumber;

    public WaitQueuesTests() => _databases = [new Keyspace(_state, 0), new Keyspace(_state, 1)];

    public void Dispose()
    {
        foreach (var database in _databases)
        {
            database.Clear();
        }
    }

    [Fact]
    public void Keys_are_served_in_ready_order_and_clients_in_FIFO_order()
    {
        var first = Block("a", "b");
        var second = Block("b");
        var third = Block("a");
        CreateKey("b", DataType.List);
        CreateKey("a", DataType.List);

        Assert.Equal([(first, "b"), (second, "b"), (third, "a")], ServeAll());
    }

    [Fact]
    public void A_client_that_finds_no_data_stays_queued()
    {
        var first = Block("a");
        var second = Block("a");
        CreateKey("a", DataType.List);

        Assert.Equal(first, _queues.Next()!.Value.Client);
        Assert.Equal(second, _queues.Next()!.Value.Client);
        Assert.Null(_queues.Next());

        CreateKey("a", DataType.List);
        Assert.Equal([(first, "a"), (second, "a")], ServeAll());
    }

    [Fact]
    public void A_client_blocked_on_another_type_is_skipped()
    {
        var zset = Block(DataType.SortedSet, "a");
        var list = Block("a");
        CreateKey("a", DataType.List);

        Assert.Equal([(list, "a")], ServeAll());
        CreateKey("a", DataType.SortedSet);
        Assert.Equal([(zset, "a")], ServeAll());
    }

    [Fact]
    public void A_deleted_key_or_a_key_of_another_type_serves_no_client()
    {
        Block("a");
        CreateKey("a", DataType.List);
        _databases[0].Remove("a"u8);
        Assert.Empty(ServeAll());

        CreateKey("a", DataType.Set);
        Assert.False(_queues.HasReady);
    }

    [Fact]
    public void A_client_removed_while_others_are_being_served_is_skipped()
    {
        var first = Block("a");
        var second = Block("a");
        var third = Block("a");
        CreateKey("a", DataType.List);
        Assert.Equal(first, _queues.Next()!.Value.Client);

        _queues.Remove(first);
        _queues.Remove(second);

        Assert.Equal([(third, "a")], ServeAll());
        CreateKey("a", DataType.List);
        Assert.False(_queues.HasReady);
    }

    [Fact]
    public void A_key_that_becomes_ready_during_serving_is_served_last()
    {
        var (first, second, third) = (Block("a"), Block("b"), Block("c"));
        CreateKey("a", DataType.List);
        CreateKey("b", DataType.List);
        Assert.Equal(first, _queues.Next()!.Value.Client);

        _queues.Remove(first);
        CreateKey("c", DataType.List);

        Assert.Equal([(second, "b"), (third, "c")], ServeAll());
    }

    [Fact]
    public void After_a_database_swap_the_longest_blocked_client_is_served_first()
    {
        var (first, second, third) = (Block("z"), Block("a"), Block("m"));
        CreateKey("m", DataType.List, database: 1);
        CreateKey("a", DataType.List, database: 1);
        CreateKey("z", DataType.List, database: 1);
        Assert.False(_queues.HasReady);

        _queues.DatabaseReplacing(_databases[0], _databases[1]);
        _queues.DatabaseReplacing(_databases[1], _databases[0]);
        _databases[0].Swap(_databases[1]);

        Assert.Equal([(first, "z"), (second, "a"), (third, "m")], ServeAll());
    }

    [Fact]
    public void Each_key_serves_its_longest_blocked_client_under_random_operations()
    {
        var random = new Random(3);
        var waiting = new List<(BlockedClient Client, string[] Keys)>();
        for (var i = 0; i < 20_000; i++)
        {
            var key = Key(random);
            switch (random.Next(3))
            {
                case 0:
                    var keys = Enumerable.Range(0, random.Next(1, 4)).Select(_ => Key(random)).ToArray();
                    waiting.Add((Block(keys), keys));
                    break;
                case 1 when waiting.Count > 0:
                    var index = random.Next(waiting.Count);
                    _queues.Remove(waiting[index].Client);
                    waiting.RemoveAt(index);
                    break;
                case 2:
                    CreateKey(key, DataType.List);
                    var expected = waiting.FirstOrDefault(client => client.Keys.Contains(key));
                    var next = _queues.Next();
                    Assert.Equal(expected.Client, next?.Client);
                    if (next is { } served)
                    {
                        _queues.Remove(served.Client);
                        waiting.Remove(expected);
                    }

                    _databases[0].Remove(Encoding.ASCII.GetBytes(key));
                    Assert.Empty(ServeAll());
                    break;
            }
        }
    }

    [Fact]
    public void A_consumer_that_finds_no_entries_skips_only_its_own_group()
    {
        var clients = "ababab".Select(group => Join(DataType.Stream, group.ToString(), "s")).ToArray();
        _queues.KeyChanged(_databases[0], "s"u8);

        Assert.Equal(clients[0], _queues.Next()!.Value.Client);
        Assert.Equal([(clients[1], "s"), (clients[3], "s"), (clients[5], "s")], ServeAll());

        var last = Join(DataType.Stream, "b", "s");
        var afterLast = Join(DataType.Stream, "a", "s");
        _queues.KeyRemoving(_databases[0], "s"u8);
        Assert.Equal([clients[0], clients[2], clients[4], last, afterLast], ServeAll().Select(served => served.Client));
    }

    private static string Key(Random random) => random.Next(8).ToString(CultureInfo.InvariantCulture);

    private BlockedClient Block(params string[] keys) => Block(DataType.List, keys);

    private BlockedClient Block(DataType type, params string[] keys) => Join(type, group: null, keys);

    private BlockedClient Join(DataType type, string? group, params string[] keys)
    {
        var request = new BlockedRequest(Command, default(RespRequest), type, 1, keys.Length, BlockingTimeout.Never);

        // These tests don't need a session.
        var client = new BlockedClient(null!, request with { ConsumerGroup = group }, ++_lastNumber);
        foreach (var key in keys)
        {
            _queues.Add(client, _databases[0], Encoding.ASCII.GetBytes(key));
        }

        return client;
    }

    private void CreateKey(string key, DataType type, int database = 0)
    {
        var name = Encoding.ASCII.GetBytes(key);
        var keyspace = _databases[database];
        var place = keyspace.Locate(name);
        switch (type)
        {
            case DataType.List:
                ListValue.Create(keyspace, place, name, _state.Objects);
                break;
            case DataType.SortedSet:
                ZsetValue.Create(keyspace, place, name, _state.Objects);
                break;
            default:
                SetValue.Create(keyspace, place, name, _state.Objects);
                break;
        }

        _queues.KeyChanged(keyspace, name);
    }

    /// <summary>
    /// Serves and dequeues every blocked client whose key is ready, and returns the clients in the order they were served.
    /// </summary>
    private List<(BlockedClient Client, string Key)> ServeAll()
    {
        var served = new List<(BlockedClient, string)>();
        while (_queues.Next() is var (client, key))
        {
            served.Add((client, Encoding.ASCII.GetString(key.Name)));
            _queues.Remove(client);
        }

        return served;
    }
}
