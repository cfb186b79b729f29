using System.Text;
using RaftNode.Persistence.Aof;
using RaftNode.Persistence.Rdb;
using RaftNode.Tests.Persistence.Rdb;

namespace RaftNode.Tests.Persistence.Aof;

/// <summary>Tests converting RDB data to an AOF base file of plain commands.</summary>
public sealed class RdbToAofConverterTests : IDisposable
{
    private readonly TestDatabases _data = new();

    public void Dispose() => _data.Dispose();

    [Fact]
    public void Each_data_type_is_written_as_the_matching_command()
    {
        _data.SetString(0, "s", "12");
        Assert.Equal(["SET s 12"], Requests());
        _data[0].Clear();

        _data.SetList("l", ["a", "1", ""]);
        Assert.Equal(["RPUSH l a 1 "], Requests());
        _data[0].Clear();

        _data.SetSet("s", ["1", "2"]);
        Assert.Equal(["SADD s 1 2"], Requests());
        _data[0].Clear();

        _data.SetHash("h", [("f", "v"), ("n", "1")]);
        Assert.Equal(["HMSET h f v n 1"], Requests());
        _data[0].Clear();

        _data.SetSortedSet("z", [("a", 1.5), ("b", double.PositiveInfinity)]);
        Assert.Equal(["ZADD z 1.5 a inf b"], Requests());
    }

    [Fact]
    public void Expiration_times_and_database_numbers_are_preserved()
    {
        _data[2].SetExpiry(_data.SetString(2, "k", "v"), 5);

        Assert.Equal(["SELECT 2", "SET k v", "PEXPIREAT k 5"], Requests());
    }

    [Theory]
    [InlineData(64, 1)]
    [InlineData(65, 2)]
    [InlineData(1000, 16)]
    public void Large_values_take_several_requests(int elements, int requests)
    {
        var names = Enumerable.Range(0, elements).Select(i => $"element {i}").ToArray();
        _data.SetList("list", names);
        _data.SetSet("set", names);
        _data.SetHash("hash", names.Select(name => (name, "value")));
        _data.SetSortedSet("sorted set", names.Select((name, i) => (name, (double)i)));

        Assert.Equal(4 * requests, Requests().Count);
    }

    [Fact]
    public void A_large_value_is_buffered_at_most_one_chunk_and_one_request_at_a_time()
    {
        const int Elements = 2000;
        const int Bytes = 2000;
        _data.SetList("list", Enumerable.Range(0, Elements).Select(i => new string('e', Bytes) + i));
        var target = new WriteSizeStream();

        RdbToAofConverter.Write(new MemoryStream(_data.Save()), target, TestDatabases.Count, _data.Settings, _data.RdbSettings);

        Assert.InRange(target.Length, Elements * Bytes, long.MaxValue);
        Assert.InRange(target.MaxWriteSize, 1, (256 * 1024) + (64 * (Bytes + 100)));
    }

    [Fact]
    public void A_corrupt_file_is_rejected()
    {
        _data.SetString(0, "k", "v");
        var file = _data.Save();
        file[^9] ^= 1;

        Assert.Throws<RdbException>(() => Requests(file));
    }

    private List<string> Requests() => Requests(_data.Save());

    private List<string> Requests(byte[] rdb)
    {
        var target = new MemoryStream();
        RdbToAofConverter.Write(new MemoryStream(rdb), target, TestDatabases.Count, _data.Settings, _data.RdbSettings);
        target.Position = 0;
        var reader = new AofReader(target, "base", start: 0);
        var requests = new List<string>();
        while (reader.TryRead(out var request))
        {
            var words = new List<string>();
            for (var i = 0; i < request.Count; i++)
            {
                words.Add(Encoding.UTF8.GetString(request[i]));
            }

            requests.Add(string.Join(' ', words));
        }

        return requests;
    }

    /// <summary>A stream that records the size of its largest single write.</summary>
    private sealed class WriteSizeStream : MemoryStream
    {
        public int MaxWriteSize { get; private set; }

        public override void Write(ReadOnlySpan<byte> buffer)
        {
            MaxWriteSize = Math.Max(MaxWriteSize, buffer.Length);
            base.Write(buffer);
        }
    }
}
