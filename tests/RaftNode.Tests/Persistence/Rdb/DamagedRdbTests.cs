using System.Buffers.Binary;
using RaftNode.Persistence.Rdb;
using RaftNode.Store.Memory;

namespace RaftNode.Tests.Persistence.Rdb;

[Collection(NonParallelCollection.Name)]
public sealed class DamagedRdbTests : IDisposable
{
    private readonly TestDatabases _source = new();
    private readonly TestDatabases _target = new();

    public DamagedRdbTests() => _source.FillWithAll();

    public void Dispose()
    {
        _source.Dispose();
        _target.Dispose();
    }

    [Fact]
    public void A_truncated_file_is_rejected_at_its_end_and_loads_no_keys()
    {
        var file = _source.Save();
        for (var length = 0; length < file.Length; length += length < 4000 ? 1 : 97)
        {
            var error = Assert.Throws<RdbException>(() => _target.Load(file[..length]));

            Assert.Equal(length, error.Offset);
            Assert.All(_target.All, database => Assert.Equal(0, database.Count));
        }
    }

    [Fact]
    public void The_checksum_detects_a_flipped_bit()
    {
        var file = _source.Save();
        var random = new Random(5);
        for (var round = 0; round < 300; round++)
        {
            var damaged = Damaged(file, random, flips: 1);

            Assert.ThrowsAny<RdbException>(() => _target.Load(damaged));
            Assert.All(_target.All, database => Assert.Equal(0, database.Count));
        }
    }

    [Fact]
    [Trait("Duration", "Long")]
    [Trait("Tier", "Nightly")]
    public void Without_a_checksum_a_corrupt_file_either_loads_or_throws_RdbException()
    {
        _target.RdbSettings.HasChecksum = false;
        _source.RdbSettings.Compresses = false;
        var file = _source.Save();
        var random = new Random(6);
        var rejected = 0;
        for (var round = 0; round < 1500; round++)
        {
            try
            {
                _target.Load(Damaged(file, random, flips: random.Next(1, 6)));
                _ = _target.Read(0);
                _target.Save();
                _target.Dispose();
            }
            catch (RdbException)
            {
                rejected++;
            }
        }

        // About 320 files are rejected. The count varies because the key order in the file differs in each process.
        Assert.InRange(rejected, 200, 1490);
    }

    [Fact]
    public void Loading_a_truncated_file_does_not_leak_memory()
    {
        _target.RdbSettings.HasChecksum = false;
        var file = _source.Save();
        var random = new Random(7);
        _target.Load(file);
        _target.Dispose();
        var before = Heap.UsedBytes;
        for (var round = 0; round < 200; round++)
        {
            Assert.ThrowsAny<RdbException>(() => _target.Load(file[..random.Next(file.Length)]));
        }

        // Usage can drop below the baseline if memory left by other tests is freed in the meantime.
        Assert.InRange(Heap.UsedBytes, 0, before);
    }

    [Fact]
    public void A_truncated_large_list_element_does_not_leak_memory()
    {
        var file = TestDatabases.Bytes("REDIS0010\x12\x01l\x01\x01\x05xyz");
        Assert.Throws<RdbException>(() => _target.Load(file));
        var before = Heap.UsedBytes;

        Assert.Throws<RdbException>(() => _target.Load(file));

        Assert.InRange(Heap.UsedBytes, 0, before);
    }

    [Fact]
    public void A_corrupt_payload_with_a_valid_checksum_either_loads_or_throws_RdbException()
    {
        var random = new Random(8);
        var payloads = _source.Read(0).Keys
            .Select(key => DumpPayload.Create(
                _source[0].Find(TestDatabases.Bytes(key)), _source.State.Objects, new RdbSettings { Compresses = false }))
            .Where(payload => payload.Length < 20_000)
            .ToArray();
        for (var round = 0; round < 30_000; round++)
        {
            var payload = payloads[random.Next(payloads.Length)];
            var damaged = Damaged(payload.AsSpan(0, payload.Length - 10).ToArray(), random, flips: random.Next(1, 4));
            byte[] signed = [.. damaged, 10, 0, .. new byte[8]];
            BinaryPrimitives.WriteUInt64LittleEndian(
                signed.AsSpan(signed.Length - 8), Crc64.Append(0, signed.AsSpan(0, signed.Length - 8)));
            Assert.True(DumpPayload.IsValid(signed));
            try
            {
                DumpPayload.Read(signed, _target[0], "k"u8, _target.State, _target.Settings);
                _ = _target.Read(0);
                Assert.True(_target[0].Remove("k"u8));
            }
            catch (RdbException)
            {
                Assert.Equal(0, _target[0].Count);
            }
        }
    }

    [Theory]
    [InlineData("HELLO0010", "The file is not an RDB file")]
    [InlineData("REDIS0010\xf6\x01x", "The file contains a function library in the unsupported Redis 7.0 release candidate format")]
    [InlineData("REDIS0010\xfe\x04", "The file contains keys in database 4, but the 'databases' setting is only 4")]
    [InlineData("REDIS0010\0\x01k\x01v\0\x01k\x01v", "Duplicate key 'k' in database 0")]
    [InlineData("REDIS0010\x02\x01k\x02\x01m\x01m", "Can't load key 'k' in database 0 (type 2): A set has a duplicate member")]
    [InlineData("REDIS0010\0\xbf", "Unknown length encoding 0xbf")]
    [InlineData("REDIS0010\0\xc7", "Unknown string encoding 7")]
    [InlineData(
        "REDIS0010\0\xc3\x01\x81\x00\x00\xff\xff\xff\xff\xff\xff",
        "A compressed string of 1 bytes declares an invalid original length of 281474976710655 bytes")]
    [InlineData(
        "REDIS0010\0\x81\x7f\xff\xff\xff\xff\xff\xff\xff",
        "A string declares a length of 9223372036854775807 bytes, which exceeds the maximum of 1056964608")]
    public void The_error_describes_the_corruption_and_its_offset(string file, string error)
    {
        var thrown = Assert.Throws<RdbException>(() => _target.Load(TestDatabases.Bytes(file)));

        Assert.Equal(error, thrown.Reason);
        Assert.Equal($"{error} (at offset {thrown.Offset})", thrown.Message);
    }

    [Theory]
    [InlineData("\x0b", 11)]
    [InlineData("\xc3\x05\x0b\0a\xe0\x01\0", 11)]
    public void An_oversized_string_is_rejected_before_allocation(string start, int length)
    {
        var error = Assert.Throws<RdbException>(() => new RdbReader(TestDatabases.Bytes(start), maxStringLength: 10).ReadString());

        Assert.Equal($"A string declares a length of {length} bytes, which exceeds the maximum of 10", error.Reason);
    }

    [Fact]
    public void An_impossible_uncompressed_length_is_rejected_before_allocation()
    {
        // The compressed form of ten 'a' bytes: one literal byte, then a nine-byte back-reference.
        var largest = TestDatabases.Bytes("\xc3\x05\x0a\0a\xe0\0\0");
        Assert.Equal("aaaaaaaaaa", TestDatabases.Text(new RdbReader(largest).ReadString()));

        var error = Assert.Throws<RdbException>(() => new RdbReader(TestDatabases.Bytes("\xc3\x05\x41\xb9\0a\xe0\0\0")).ReadString());

        Assert.Equal("A compressed string of 5 bytes declares an invalid original length of 441 bytes", error.Reason);
    }

    [Fact]
    public void A_negative_length_is_written_as_unsigned_and_later_data_stays_readable()
    {
        var buffer = new RdbBuffer();
        var writer = new RdbWriter(buffer, compresses: false);
        writer.WriteLength(long.MinValue);
        writer.WriteLength(7);

        var reader = new RdbReader(buffer.Bytes.ToArray());

        Assert.Equal(1UL << 63, reader.ReadLength());
        Assert.Equal(7UL, reader.ReadLength());
    }

    private static byte[] Damaged(byte[] file, Random random, int flips)
    {
        var damaged = file.ToArray();
        for (var i = 0; i < flips; i++)
        {
            damaged[random.Next(damaged.Length)] ^= (byte)(1 << random.Next(8));
        }

        return damaged;
    }
}
