using System.Buffers.Binary;
using RaftNode.Persistence.Rdb;
using RaftNode.Store.Memory;
using RaftNode.Store.Packed;
using RaftNode.Store.Values;

namespace RaftNode.Tests.Persistence.Rdb;

/// <summary>Tests loading RDB files and DUMP payloads from servers newer than Redis 7.0.</summary>
/// <remarks>The test data is handwritten from the format descriptions. RecordedServerTests uses files that real servers wrote.</remarks>
[Collection(NonParallelCollection.Name)]
public sealed class NewerRdbTests : IDisposable
{
    private const string Time = "\x01\x02\x03\x04\x05\x06\0\0";
    private const string ValkeyNoTtl = "\xff\xff\xff\xff\xff\xff\xff\xff";

    /// <summary>The RDB encoding of hash template 5, which has the fields <c>m</c> and <c>n</c>.</summary>
    private const string Template = "\xf2\x05\x02\x01m\x01n";

    private readonly TestDatabases _target = new();

    public void Dispose() => _target.Dispose();

    [Theory]
    [InlineData("REDIS0011")]
    [InlineData("REDIS0012")]
    [InlineData("REDIS0013")]
    [InlineData("REDIS0015")]
    [InlineData("REDIS0016")]
    [InlineData("VALKEY080")]
    [InlineData("VALKEY082")]
    [InlineData("VALKEY083")]
    public void Basic_data_types_load_from_newer_RDB_versions(string head)
    {
        // The file includes a cluster slot-info record, which the loader skips.
        Load($"{head}\xfa\x01v\x01x\xfe\0\xfb\x02\0\xf4\x05\x01\0\0\x01k\x01v\x10\x01h{Packed("f", "v")}");

        Assert.Equal("String Embedded until 0: v", _target.Read(0)["k"]);
        Assert.Equal("Hash Listpack until 0: f=v", _target.Read(0)["h"]);
    }

    [Theory]
    [InlineData("Intset", "1", "-5", "30000")]
    [InlineData("Table", "1", "a", "b")]
    public void A_listpack_set_is_converted_to_an_intset_or_a_hash_table(string encoding, params string[] members)
    {
        Load($"REDIS0011\x14\x01s{Packed(members)}");

        Assert.Equal($"Set {encoding} until 0: {string.Join('|', members.Order(StringComparer.Ordinal))}", _target.Read(0)["s"]);
    }

    [Fact]
    public void A_Redis_7_2_stream_loads_without_consumer_active_times()
    {
        // The bytes encode no stream nodes, the length, three IDs and the entries-added count. They are followed by one group
        // with its last ID, its entries-read count, no pending entries and one consumer.
        Load($"REDIS0011\x15\x01s\0\0\x05\0\0\0\0\0\x07\x01\x01g\x02\0\x03\0\x01\x01\x63{Time}{Time}\0");

        Assert.Equal(
            "Stream Stream until 0: XADD s MAXLEN 0 0-1 x y|XSETID s 5-0 ENTRIESADDED 7 MAXDELETEDID 0-0|"
            + "XGROUP CREATE s g 2-0 ENTRIESREAD 3|XGROUP CREATECONSUMER s g c",
            _target.Read(0)["s"]);
    }

    public static TheoryData<string> TemplateHashes { get; } = new(
        $"\x1d\x01h\0{Packed("m", "n")}{Packed("9", "x", "7")}",
        $"\x1d\x01h\x01\x02\x01m\x01n{Packed("9", "x", "7")}",
        $"\x1e\x01h{Packed("5", "x", "7")}",
        $"\x1f\x01h\0{Packed("m", "n")}\x01x\xc0\x07",
        "\x20\x01h\x05\x01x\xc0\x07");

    [Theory]
    [MemberData(nameof(TemplateHashes))]
    public void A_Redis_8_10_template_hash_loads_as_a_regular_hash(string entry)
    {
        Load($"REDIS0015\xf2\0\x01\x01z{Template}\xfe\0{entry}");

        Assert.Equal("Hash Listpack until 0: m=x|n=7", _target.Read(0)["h"]);
    }

    /// <summary>
    /// The second argument encodes the stream's length and last ID. The newer RDB type adds the first ID, the maximum deleted ID and the
    /// entries-added count.
    /// </summary>
    [Theory]
    [InlineData('\x0f', "\x02\0\x01")]
    [InlineData('\x0f', "\0\0\x01")]
    [InlineData('\x13', "\x02\0\x01\0\x01\0\0\x01")]
    [InlineData('\x13', "\0\0\x01\0\x01\0\0\0")]
    public void A_wrong_stream_length_is_corrected_by_counting_the_entries(char type, string metadata)
    {
        LoadStream(type, metadata);

        Assert.Equal("Stream Stream until 0: XADD s 0-1 f v|XSETID s 0-1 ENTRIESADDED 1 MAXDELETEDID 0-0", _target.Read(0)["s"]);
    }

    [Fact]
    public void A_stream_with_more_entries_than_were_added_is_damaged() => Assert.Equal(
        "Can't load key 's' in database 0 (type 19): A stream's length exceeds its entries-added counter",
        Assert.Throws<RdbException>(() => LoadStream('\x13', "\x01\0\x01\0\x01\0\0\0")).Reason);

    [Theory]
    [InlineData("REDIS0000", "RDB version 0 is not supported", "upgrade RaftNode")]
    [InlineData("REDIS0079", "RDB version 79 is not supported", "upgrade RaftNode")]
    [InlineData("REDIS0010\x07\x01m\0", "key 'm' in database 0 (type 7): The value belongs to the module AAAAAAAAA", "delete such keys")]
    [InlineData("REDIS0010\xf7\0\x02\x01\x02\x07", "The file contains data for the unsupported module AAAAAAAAA", "Drop that data")]
    [InlineData("REDIS0014\x1c\x01x", "key 'x' in database 0 (type 28): The value is an array", "delete such keys")]
    [InlineData("REDIS0016\x28\x01x", "key 'x' in database 0 (type 40): The value has a type that", "Upgrade RaftNode")]
    [InlineData("REDIS0013\xf3\x01", "A key has module metadata", "Remove it")]
    [InlineData("VALKEY080\xf3\x01", "slot migration", "Finish or cancel")]
    [InlineData("VALKEY081\x17\x01x", "The value is a path hash", "delete such keys")]
    [InlineData("VALKEY082\x18\x01x", "The value is a set with expiring members", "delete such keys")]
    [InlineData("VALKEY083\x1a\x01x", "(type 26): The value has a type that", "Upgrade RaftNode")]
    [InlineData("VALKEY083\xf2\x01", "opcode 242", "DUMP and RESTORE")]
    [InlineData("VCS\x01\x01\0\x01", "whole-file compression", "rdbcompression yes")]
    public void The_error_for_unsupported_data_names_the_cause_and_a_remedy(string file, string cause, string remedy)
    {
        var error = Assert.Throws<RdbException>(() => Load(file)).Reason;

        Assert.Contains(cause, error, StringComparison.Ordinal);
        Assert.Contains(remedy, error, StringComparison.Ordinal);
    }

    [Fact]
    public void A_newer_payload_with_unknown_trailing_data_is_rejected()
    {
        Assert.Throws<RdbException>(() => DumpPayload.Read(Payload("\0\x01v\x01", 16), _target[0], "k"u8, _target.State, _target.Settings));
        Assert.Empty(_target.Read(0));
    }

    public static TheoryData<string> HashesWithoutTtls { get; } = new(
        $"REDIS0012\x18\x01h{Time}\x02\0\x01\x61\x01x\0\x01\x62\x01y",
        $"REDIS0012\x16\x01h\x02\0\x01\x61\x01x\0\x01\x62\x01y",
        $"REDIS0012\x19\x01h{Time}{Packed("a", "x", "0", "b", "y", "0")}",
        $"REDIS0012\x17\x01h{Packed("a", "x", "0", "b", "y", "0")}",
        $"VALKEY080\x16\x01h\x02\x01\x61\x01x{ValkeyNoTtl}\x01\x62\x01y{ValkeyNoTtl}");

    [Theory]
    [MemberData(nameof(HashesWithoutTtls))]
    public void A_TTL_encoded_hash_without_field_TTLs_loads_as_a_regular_hash(string file)
    {
        Load(file);

        Assert.Equal("Hash Listpack until 0: a=x|b=y", _target.Read(0)["h"]);
    }

    /// <summary>
    /// Gets RDB files in which hash field <c>b</c> expires at time 2,000,000. The relative encoding stores the offset from the earliest
    /// expiration time, plus one.
    /// </summary>
    public static TheoryData<string> HashesWithTtls { get; } = new(
        $"REDIS0012\x18\x01h{Number(1_999_999)}\x02\0\x01\x61\x01x\x02\x01\x62\x01y",
        "REDIS0012\x16\x01h\x02\0\x01\x61\x01x\x80\0\x1e\x84\x80\x01\x62\x01y",
        $"REDIS0012\x19\x01h{Number(2_000_000)}{Packed("a", "x", "0", "b", "y", "2000000")}",
        $"VALKEY080\x16\x01h\x02\x01\x61\x01x{ValkeyNoTtl}\x01\x62\x01y{Number(2_000_000)}");

    [Theory]
    [MemberData(nameof(HashesWithTtls))]
    public void Field_TTLs_are_loaded_and_saved_again(string file)
    {
        Load(file);
        Assert.Equal((0, 2_000_000), GetFieldExpiries(_target));
        var written = _target.Save();

        using var again = new TestDatabases();
        again.Load(written);

        Assert.Equal("REDIS0012", TestDatabases.Text(written.AsSpan(0, RdbFormat.HeaderBytes)));
        Assert.Equal((0, 2_000_000), GetFieldExpiries(again));
    }

    [Fact]
    public void A_rejected_file_does_not_leak_memory()
    {
        string[] files =
        [
            $"REDIS0011\x14\x01s{Packed("a", "a")}", $"REDIS0012\x19\x01h{Time}{Packed("a", "x", "5", "b", "y")}",
            $"VALKEY080\x16\x01h\x02\x01\x61\x01x{Number(5)}\x01\x62\x01y{Number(-7)}",
            $"REDIS0015{Template}{Template}", $"REDIS0015{Template}\x20\x01h\x06\x01x\x01y",
            $"REDIS0015{Template}\x1e\x01h{Packed("5", "x")}", $"REDIS0015{Template}\x1e\x01h{Packed()}",
            $"REDIS0015\x1f\x01h\0{Packed("m", "m")}\x01x\x01y", "REDIS0015\x1f\x01h\x02",
        ];
        Assert.All(files, file => Assert.Throws<RdbException>(() => Load(file)));
        var before = Heap.UsedBytes;

        Assert.All(files, file => Assert.Throws<RdbException>(() => Load(file)));

        Assert.InRange(Heap.UsedBytes, 0, before);
    }

    /// <summary>The search module of Redis Stack writes its index count to every RDB file, even when the count is zero.</summary>
    [Fact]
    public void A_module_without_data_is_skipped()
    {
        Load($"REDIS0011\xf7{Module}\x02\x01\x02\0\0\0\x01k\x01v");

        Assert.Equal("String Embedded until 0: v", _target.Read(0)["k"]);
        Assert.Contains(
            "ft_index0",
            Assert.Throws<RdbException>(() => Load($"REDIS0011\xf7{Module}\x02\x01\x02\x01\0")).Message,
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(11, true)]
    [InlineData(13, true)]
    [InlineData(80, true)]
    [InlineData(16, true)]
    [InlineData(79, false)]
    [InlineData(83, true)]
    [InlineData(999, false)]
    public void Payloads_are_accepted_for_the_same_versions_as_RDB_files(int version, bool isRead) =>
        Assert.Equal(isRead, DumpPayload.IsValid(Payload("\0\x01v", version)));

    [Fact]
    public void The_type_of_a_payload_is_interpreted_according_to_its_version()
    {
        var valkey = Payload($"\x16\x01\x01\x61\x01x{ValkeyNoTtl}", 80);
        DumpPayload.Read(valkey, _target[0], "h"u8, _target.State, _target.Settings);

        Assert.Equal("Hash Listpack until 0: a=x", _target.Read(0)["h"]);
        Assert.Throws<RdbException>(() =>
            DumpPayload.Read(Payload($"\x16\x01\x01\x61\x01x{ValkeyNoTtl}", 12), _target[1], "h"u8, _target.State, _target.Settings));
    }

    /// <summary>Gets the module ID of <c>ft_index0</c>, encoded as a 64-bit RDB length.</summary>
    private static string Module
    {
        get
        {
            const string Characters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
            var number = "ft_index0".Aggregate(
                0UL, (bits, character) => (bits << 6) | (uint)Characters.IndexOf(character, StringComparison.Ordinal)) << 10;
            var bytes = new byte[sizeof(ulong)];
            BinaryPrimitives.WriteUInt64BigEndian(bytes, number);
            return "\x81" + TestDatabases.Text(bytes);
        }
    }

    private static (long A, long B) GetFieldExpiries(TestDatabases databases)
    {
        var hash = new HashValue(databases[0].Find("h"u8), databases.State.Objects);
        return (hash.GetExpiry("a"u8), hash.GetExpiry("b"u8));
    }

    /// <summary>Encodes a number as a little-endian 64-bit integer, as in an RDB file.</summary>
    private static string Number(long value)
    {
        var bytes = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, value);
        return TestDatabases.Text(bytes);
    }

    private static byte[] Payload(string value, int version)
    {
        byte[] payload = [.. TestDatabases.Bytes(value), (byte)version, 0, .. new byte[sizeof(ulong)]];
        BinaryPrimitives.WriteUInt64LittleEndian(
            payload.AsSpan(payload.Length - sizeof(ulong)), Crc64.Append(0, payload.AsSpan(0, payload.Length - sizeof(ulong))));
        return payload;
    }

    /// <summary>Encodes the elements as a listpack inside an RDB string.</summary>
    private static string Packed(params string[] elements)
    {
        var listpack = elements.Aggregate(Listpack.Create(), (packed, element) => packed.Append(TestDatabases.Bytes(element)));
        var text = TestDatabases.Text(listpack.Bytes);
        Listpack.Free(listpack.Block);
        return (char)text.Length + text;
    }

    /// <summary>Loads a stream that has a single entry with ID 0-1 and no consumer groups.</summary>
    private void LoadStream(char type, string metadata) =>
        Load($"REDIS0010{type}\x01s\x01\x10{new string('\0', 16)}{Packed("1", "0", "1", "f", "0", "2", "0", "1", "v", "4")}{metadata}\0");

    /// <summary>Appends the EOF opcode and a zero checksum to the RDB data, and loads it.</summary>
    private void Load(string file) => _target.Load([.. TestDatabases.Bytes(file), 0xff, .. new byte[RdbFormat.ChecksumBytes]]);
}
