using System.Buffers.Binary;
using RaftNode.Raft.Core.Log;

namespace RaftNode.Raft.Wal.Format;

/// <summary>
/// Represents the header of a batch, which is a group of WAL records written with one fsync. The header is laid out like a record so that
/// readers can skip it.
/// </summary>
/// <remarks>
/// The layout, with field sizes in bytes, is:
/// <code>
/// checksum 4 | payload length (16) 4 | last term 8 | last index 8 | signature 8 | number 8 | body length 8
/// </code>
/// The checksum covers the remaining fields and uses the segment's seed.
/// </remarks>
/// <param name="Number">The sequence number of the batch.</param>
/// <param name="BodyLength">The total length of the records in the batch, in bytes.</param>
/// <param name="Last">The position of the last log entry after the batch is applied.</param>
internal readonly record struct BatchHeader(long Number, long BodyLength, LogPosition Last)
{
    /// <summary>The size of the batch header, in bytes.</summary>
    public const int Length = RecordHeader.Length + PayloadLength;

    private const int PayloadLength = 16;
    private const int PayloadLengthOffset = 4;
    private const int LastTermOffset = 8;
    private const int LastIndexOffset = 16;
    private const int SignatureOffset = 24;
    private const int NumberOffset = 32;
    private const int BodyLengthOffset = 40;

    /// <summary>
    /// Gets the bytes that identify a batch header. They occupy the type, kind and padding fields of a record header, so no record can
    /// match them.
    /// </summary>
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

    /// <summary>Tries to parse a batch header.</summary>
    /// <returns>True if the bytes contain a complete header with a valid checksum for this segment.</returns>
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
