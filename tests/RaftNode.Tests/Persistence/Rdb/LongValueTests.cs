using System.Buffers.Binary;
using System.Text;
using RaftNode.Persistence.Rdb;
using RaftNode.Store.Keys;
using RaftNode.Tests.Commands;

namespace RaftNode.Tests.Persistence.Rdb;

/// <summary>Tests values that exceed a buffer's size. The tests use small limits so that the values can stay small.</summary>
public sealed class LongValueTests : IDisposable
{
    private const int ElementBytes = 10_000;
    private const int Elements = 300;

    private readonly CommandRunner _runner = new() { RdbSettings = { Compresses = false } };

    public void Dispose() => _runner.Run("FLUSHALL");

    [Theory]
    [InlineData("HSET")]
    [InlineData("SADD")]
    [InlineData("ZADD")]
    [InlineData("RPUSH")]
    public void A_value_is_saved_element_by_element(string add)
    {
        Fill(add);
        var file = new WriteSizeStream();

        RdbSaver.Save(file, _runner.Databases, _runner.State, _runner.RdbSettings, []);

        Assert.InRange(file.Bytes, Elements * ElementBytes, 2L * Elements * ElementBytes);
        Assert.InRange(file.Longest, ElementBytes, 300_000);
    }

    [Theory]
    [InlineData("HSET")]
    [InlineData("RPUSH")]
    [InlineData("SET")]
    public void DUMP_rejects_a_value_larger_than_the_payload_limit(string add)
    {
        Fill(add);
        Assert.False(_runner.Run("DUMP key").IsError);
        _runner.RdbSettings.MaxPayloadBytes = ElementBytes;

        Assert.Equal("ERR value exceeds the maximum size of a DUMP payload", _runner.Run("DUMP key").ToString()!.TrimStart('-'));
        Assert.Equal(1, _runner.Run("EXISTS key").AsInt64());
    }

    [Fact]
    public void A_payload_can_be_measured_even_if_it_exceeds_the_limit()
    {
        Fill("HSET");
        _runner.RdbSettings.Compresses = true;
        var entry = _runner.Databases[0].Find("key"u8);
        var payload = DumpPayload.Create(entry, _runner.State.Objects, _runner.RdbSettings);
        _runner.RdbSettings.MaxPayloadBytes = 100;

        // The measured size excludes the type byte, the RDB version and the checksum.
        Assert.Equal(payload.Length - 11, DumpPayload.Measure(entry, _runner.State.Objects, _runner.RdbSettings));
    }

    [Fact]
    public void RESTORE_rejects_a_payload_with_an_oversized_string()
    {
        // One literal byte, followed by back-references of 264 bytes each.
        const int Repetitions = (StoreSettings.MaxBlockBytes / 264) + 1;
        byte[] compressed = [0, (byte)'a', .. Enumerable.Range(0, Repetitions).SelectMany(_ => (byte[])[0xe0, 0xff, 0])];
        byte[] payload =
            [0, 0xc3, 0x80, .. BigEndian(compressed.Length), 0x80, .. BigEndian(1 + (264 * Repetitions)), .. compressed, 10, 0];
        byte[] signed = [.. payload, .. BitConverter.GetBytes(Crc64.Append(0, payload))];

        var reply = _runner.Run(["RESTORE"u8.ToArray(), "key"u8.ToArray(), "0"u8.ToArray(), signed]);

        Assert.Equal("ERR Bad data format", reply.ToString()!.TrimStart('-'));
    }

    private static byte[] BigEndian(int number)
    {
        var bytes = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(bytes, number);
        return bytes;
    }

    private void Fill(string add)
    {
        for (var i = 0; i < Elements; i++)
        {
            var element = Encoding.ASCII.GetBytes($"{i}".PadRight(ElementBytes));
            byte[][] words = add switch
            {
                "HSET" => [Encoding.ASCII.GetBytes($"{i}"), element],
                "ZADD" => ["1"u8.ToArray(), element],
                _ => [element],
            };
            _runner.Run([Encoding.ASCII.GetBytes(add), "key"u8.ToArray(), .. words]);
        }
    }

    /// <summary>A stream that discards its data and records only the total size and the size of the largest write.</summary>
    private sealed class WriteSizeStream : MemoryStream
    {
        public long Bytes { get; private set; }

        public int Longest { get; private set; }

        public override void Write(ReadOnlySpan<byte> buffer)
        {
            Bytes += buffer.Length;
            Longest = Math.Max(Longest, buffer.Length);
        }
    }
}
