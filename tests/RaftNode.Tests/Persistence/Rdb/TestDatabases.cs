using System.Text;
using RaftNode.Persistence.Rdb;
using RaftNode.Persistence.Rdb.Types;
using RaftNode.Store.Keys;
using RaftNode.Store.Packed;
using RaftNode.Store.Streams;
using RaftNode.Store.Tables;
using RaftNode.Store.Values;
using RedisLib;

namespace RaftNode.Tests.Persistence.Rdb;

/// <summary>A set of in-memory databases, with helpers to populate, save, load and compare them.</summary>
internal sealed class TestDatabases : IStoreObserver, IDisposable
{
    public const int Count = 4;

    public TestDatabases()
    {
        State = new StoreState(this) { Now = 1_000_000 };
        All = [.. Enumerable.Range(0, Count).Select(number => new Keyspace(State, number))];
    }

    public StoreState State { get; }

    public StoreSettings Settings { get; } = new();

    public RdbSettings RdbSettings { get; } = new();

    public IReadOnlyList<Keyspace> All { get; }

    public Keyspace this[int number] => All[number];

    /// <summary>Saves all databases as an RDB file and returns its bytes.</summary>
    public byte[] Save(params (string Name, string Value)[] auxiliary)
    {
        var stream = new MemoryStream();
        RdbSaver.Save(stream, All, State, RdbSettings, auxiliary);
        return stream.ToArray();
    }

    /// <summary>Loads an RDB file.</summary>
    public RdbLoader Load(byte[] file, bool keepsExpired = false)
    {
        var loader = new RdbLoader(new MemoryStream(file), All, State, Settings, RdbSettings) { KeepsExpired = keepsExpired };
        loader.LoadAll();
        return loader;
    }

    public Entry SetString(int database, string key, string value) =>
        this[database].SetString(this[database].Locate(Bytes(key)), Bytes(key), Bytes(value));

    public void SetHash(string key, IEnumerable<(string Field, string Value)> fields)
    {
        var entry = this[0].SetBlock(this[0].Locate(Bytes(key)), Bytes(key), DataType.Hash, DataEncoding.Listpack, Listpack.Create().Block);
        foreach (var (field, value) in fields)
        {
            new HashValue(entry, State.Objects).Set(Bytes(field), Bytes(value), Settings);
        }
    }

    public void SetSet(string key, IEnumerable<string> members)
    {
        var set = SetValue.Create(this[0], this[0].Locate(Bytes(key)), Bytes(key), State.Objects);
        foreach (var member in members)
        {
            set.Add(Bytes(member), Settings);
        }
    }

    public void SetList(string key, IEnumerable<string> elements)
    {
        var list = ListValue.Create(this[0], this[0].Locate(Bytes(key)), Bytes(key), State.Objects);
        foreach (var element in elements)
        {
            list.Push(ListEnd.Right, Bytes(element), Settings);
        }
    }

    /// <summary>
    /// Creates a stream with two different field layouts, some deleted entries, and a consumer group that has read part of the stream.
    /// </summary>
    public void SetStream(string key, int entries)
    {
        var stream = new StreamValue();
        this[0].SetObject(this[0].Locate(Bytes(key)), Bytes(key), DataType.Stream, DataEncoding.Stream, stream);
        for (var i = 1; i <= entries; i++)
        {
            stream.TryAdd(
                new StreamId((ulong)i, 5), new Fields(i % 7 == 0 ? ["odd", "x"] : ["number", $"{i}", "text", $"entry {i}"]), Settings);
        }

        for (var i = 1; i <= entries; i += 10)
        {
            stream.Delete(new StreamId((ulong)i, 5));
        }

        var group = new StreamGroup(Bytes("group"), new StreamId(3, 5), entriesRead: null);
        stream.Groups.TryAdd(group);
        group.TryAddConsumer(Bytes("idle"), seenAt: 7);
        group.Deliver(
            group.AddPending(new StreamId(3, 5)), group.TryAddConsumer(Bytes("consumer"), seenAt: 8)!, deliveredAt: 1_000, deliveries: 2);
    }

    public void SetSortedSet(string key, IEnumerable<(string Member, double Score)> members)
    {
        var set = new RankedSet();
        foreach (var (member, score) in members)
        {
            set.Add(Bytes(member), score);
        }

        ZsetValue.Store(this[0], this[0].Locate(Bytes(key)), Bytes(key), set, Settings);
    }

    /// <summary>Adds keys that cover every data type and encoding.</summary>
    public void FillWithAll()
    {
        SetString(0, "text", "some text");
        SetString(0, "empty", "");
        SetString(0, "long", string.Concat(Enumerable.Repeat("compressible ", 100)));
        foreach (var number in (long[])[0, -1, 127, -128, 128, 32767, -32768, 32768, int.MaxValue, int.MinValue, int.MaxValue
            + 1L, long.MaxValue, long.MinValue])
        {
            SetString(0, $"number {number}", $"{number}");
        }

        SetString(1, "1", "in another database");
        this[1].SetExpiry(SetString(1, "expires", "later"), 8_000_000_000_000);
        this[3].SetExpiry(SetString(3, "expires", "later"), 9_000_000_000_000);
        SetHash("small hash", [("a", "1"), ("b", "text"), ("c", "")]);
        SetHash("large hash", Enumerable.Range(0, 1000).Select(i => ($"field {i}", $"value {i * i}")));
        SetHash("hash of long ones", [("short", "x"), ("long", new string('x', 1000))]);
        SetSet("small numbers", ["1", "2", "30000"]);
        SetSet("wide numbers", ["-5", "9223372036854775807"]);
        SetSet("many numbers", Enumerable.Range(0, 1000).Select(i => $"{i}"));
        SetSet("names", ["a", "b", "12"]);
        SetList("short list", ["a", "1", "", "b"]);
        SetList("long list", Enumerable.Range(0, 5000).Select(i => $"element {i}"));
        SetList("list of long ones", [new string('a', 100_000), "x", new string('b', 30_000)]);
        SetStream("short stream", 5);
        SetStream("long stream", 1000);
        SetSortedSet("large sorted set", Enumerable.Range(0, 1000).Select(i => ($"member {i}", i / 7.0)));
        SetSortedSet("small sorted set", [("a", 1), ("b", -0.5), ("c", 1e300), ("d", double.NegativeInfinity)]);
        SetSortedSet(
            "infinities", Enumerable.Range(0, 200).Select(i => ($"m{i}", i % 2 == 0 ? double.NegativeInfinity : double.PositiveInfinity)));
    }

    /// <summary>Returns the commands that re-create this data on an empty server.</summary>
    public IEnumerable<RedisCommand> Commands()
    {
        foreach (var database in All)
        {
            var commands = new List<RedisCommand> { RedisCommand.Create("SELECT", database.Number) };
            Blocks.ForEach(database.Scan, block =>
            {
                var entry = new Entry(block);
                var key = entry.Key.ToArray();
                commands.AddRange(GetCommands(key, entry));
                if (entry.ExpiresAt != 0)
                {
                    commands.Add(RedisCommand.Create("PEXPIREAT", key, entry.ExpiresAt));
                }
            });
            foreach (var command in commands)
            {
                yield return command;
            }
        }
    }

    /// <summary>Describes each key in a database as text that includes its type, encoding, expiration time and elements.</summary>
    public SortedDictionary<string, string> Read(int database)
    {
        var read = new SortedDictionary<string, string>(StringComparer.Ordinal);
        Blocks.ForEach(this[database].Scan, block =>
        {
            var entry = new Entry(block);
            read[Text(entry.Key)] = $"{entry.Type} {entry.Encoding} until {entry.ExpiresAt}: {string.Join('|', Elements(entry))}";
        });
        return read;
    }

    public void AssertSameAs(TestDatabases other)
    {
        for (var i = 0; i < Count; i++)
        {
            Assert.Equal(other.Read(i), Read(i));
        }
    }

    public void Dispose()
    {
        foreach (var database in All)
        {
            database.Clear();
        }
    }

    public void Expired(Keyspace keyspace, ReadOnlySpan<byte> key)
    {
        // These tests don't need expiration notifications.
    }

    public void Discarded(IStoredObject value) => value.Free();

    public static byte[] Bytes(string text) => Encoding.Latin1.GetBytes(text);

    public static string Text(ReadOnlySpan<byte> bytes) => Encoding.Latin1.GetString(bytes);

    private IEnumerable<RedisCommand> GetCommands(byte[] key, Entry entry)
    {
        var elements = Elements(entry);
        return entry.Type switch
        {
            DataType.String => [RedisCommand.Create("SET", key, Bytes(elements[0]))],
            DataType.List => elements.Select(element => RedisCommand.Create("RPUSH", key, Bytes(element))),
            DataType.Set => elements.Select(element => RedisCommand.Create("SADD", key, Bytes(element))),
            DataType.Stream => StreamRequests(entry)
                .Select(words => RedisCommand.Create(Text(words[0]), [.. words.Skip(1).Select(word => (RedisArgument)word)])),
            DataType.Hash => elements.Select(element => Pair(element))
                .Select(pair => RedisCommand.Create("HSET", key, Bytes(pair.Name), Bytes(pair.Value))),
            _ => elements.Select(element => Pair(element))
                .Select(pair => RedisCommand.Create("ZADD", key, Bytes(pair.Value), Bytes(pair.Name))),
        };
    }

    private static (string Name, string Value) Pair(string element)
    {
        var separator = element.IndexOf('=', StringComparison.Ordinal);
        return (element[..separator], element[(separator + 1)..]);
    }

    private List<string> Elements(Entry entry)
    {
        var elements = new List<string>();
        Span<byte> scratch = stackalloc byte[PackedElement.ScratchBytes];
        switch (entry.Type)
        {
            case DataType.Stream:
                return [.. StreamRequests(entry).Select(words => string.Join(' ', words.Select(word => Text(word))))];
            case DataType.String:
                return [Text(StringValues.GetText(entry, scratch))];
            case DataType.Hash:
                new HashValue(entry, State.Objects).ForEach((field, value) => elements.Add($"{Text(field)}={Text(value)}"));
                break;
            case DataType.Set:
                new SetValue(entry, State.Objects).ForEach((member, _) => elements.Add(Text(member)));
                break;
            case DataType.List:
                var list = new ListValue(entry, State.Objects);
                for (var cursor = list.CursorAt(list.Seek(ListEnd.Left)); !cursor.IsEnd; cursor.Next())
                {
                    elements.Add(Text(cursor.Current.Text(scratch)));
                }

                return elements;
            default:
                ReadSortedSet(entry, elements);
                return elements;
        }

        elements.Sort(StringComparer.Ordinal);
        return elements;
    }

    private List<List<byte[]>> StreamRequests(Entry entry)
    {
        var requests = new Requests();
        new StreamDescriptor().WriteCommands(requests, entry, State.Objects);
        return requests.All;
    }

    private void ReadSortedSet(Entry entry, List<string> elements)
    {
        Span<byte> scratch = stackalloc byte[PackedElement.ScratchBytes];
        for (var cursor = new ZsetValue(entry, State.Objects).CreateCursor(); !cursor.IsEnd; cursor.MoveNext())
        {
            elements.Add($"{Text(cursor.Member(scratch))}={cursor.Score:R}");
        }
    }

    private readonly struct Fields(string[] words) : IFieldSource
    {
        public int FieldCount => words.Length / 2;

        public ReadOnlySpan<byte> this[int index] => Bytes(words[index]);
    }

    private sealed class Requests : ICommandWriter
    {
        public List<List<byte[]>> All { get; } = [];

        public void Begin(int count) => All.Add([]);

        public void Write(ReadOnlySpan<byte> text) => All[^1].Add(text.ToArray());

        public void Write(long number) => All[^1].Add(Bytes($"{number}"));
    }
}
