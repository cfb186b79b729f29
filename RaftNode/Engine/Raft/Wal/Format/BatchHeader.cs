using System.Buffers.Binary;
using RaftNode.Raft.Core.Log;

namespace RaftNode.Raft.Wal.Format;

/// <summary>The header of the records of one sync. It has the shape of a record, so that a reader can skip it.</summary>
/// <remarks>
/// <code>
/// checksum 4 | 16 as 4 | last term 8 | last index 8 | signature 8 | number 8 | body length 8
/// </code>
/// The checksum covers what follows it and starts from the seed of the segment.
/// </remarks>
/// <param name="Number">The number of the batch: one more than that of the batch before.</param>
/// <param name="BodyLength">The length of its records, in bytes.</param>
/// <param name="Last">The position at which the log ends with this batch.</param>
internal readonly record struct BatchHeader(long Number, long BodyLength, LogPosition Last)
{
    /// <summary>The length of the header, in bytes.</summary>
    public const int Length = RecordHeader.Length + PayloadLength;

    private const int PayloadLength = 16;
    private const int PayloadLengthOffset = 4;
    private const int LastTermOffset = 8;
    private const int LastIndexOffset = 16;
    private const int SignatureOffset = 24;
    private const int NumberOffset = 32;
    private const int BodyLengthOffset = 40;

    /// <summary>In place of a record's type and kind, and of the zeros behind them: nothing else has these bytes there.</summary>
    private static ReadOnlySpan<byte> Signature =>
        [(byte)RecordType.Batch, (byte)'-', (byte)'B', (byte)'A', (byte)'T', (byte)'C', (byte)'H', (byte)'\n'];

    public void Write(Span<byte> bytes, uint seed)
    {
        BinaryPrimitives.WriteInt32LittleEndian(bytes[PayloadLengthOffset..], PayloadLength);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[LastTermOffset..], Last.Term);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[LastIndexOffset..], Last.Index);
        Signature.CopyTo(bytes[SignatureOffset..]);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[NumberOffset..], Number);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[BodyLengthOffset..], BodyLength);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes, Crc32C.Append(seed, bytes[PayloadLengthOffset..Length]));
    }

    /// <summary>Reads one.</summary>
    /// <returns>Whether the bytes are a header of this segment and all of it.</returns>
    public static bool TryRead(ReadOnlySpan<byte> bytes, uint seed, out BatchHeader header)
    {
        header = default;
        if (bytes.Length < Length
            || !bytes[SignatureOffset..].StartsWith(Signature)
            || BinaryPrimitives.ReadUInt32LittleEndian(bytes) != Crc32C.Append(seed, bytes[PayloadLengthOffset..Length]))
        {
            return false;
        }

        header = new BatchHeader(
            BinaryPrimitives.ReadInt64LittleEndian(bytes[NumberOffset..]),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[BodyLengthOffset..]),
            new LogPosition(
                BinaryPrimitives.ReadInt64LittleEndian(bytes[LastTermOffset..]),
                BinaryPrimitives.ReadInt64LittleEndian(bytes[LastIndexOffset..])));
        return true;
    }
}
