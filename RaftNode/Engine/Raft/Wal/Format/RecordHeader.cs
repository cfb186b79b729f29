using System.Buffers.Binary;
using RaftNode.Raft.Core.Log;

namespace RaftNode.Raft.Wal.Format;

/// <summary>The type of a record of the log. The numbers stand in files and never change.</summary>
internal enum RecordType : byte
{
    /// <summary>An entry follows the last one.</summary>
    Entry = 1,

    /// <summary>All entries from an index on are void.</summary>
    Truncation = 2,

    /// <summary>Not a record, but the <see cref="BatchHeader"/> of those that follow.</summary>
    Batch = 3,
}

/// <summary>The beginning of a record.</summary>
/// <remarks>
/// <code>
/// checksum 4 | payload length 4 | term 8 | index 8 | type 1 | kind 1 | zeros 6
/// </code>
/// The checksum covers what follows it, with the payload, and starts from the seed of the segment.
/// </remarks>
/// <param name="Type">The type of the record.</param>
/// <param name="Position">Of the entry; or term 0, and the index from which on entries are void.</param>
/// <param name="Kind">The kind of the entry.</param>
/// <param name="PayloadLength">The length in bytes, without padding.</param>
internal readonly record struct RecordHeader(RecordType Type, LogPosition Position, EntryKind Kind, int PayloadLength)
{
    /// <summary>The length of the header, in bytes.</summary>
    public const int Length = 32;

    private const int PayloadLengthOffset = 4;
    private const int TermOffset = 8;
    private const int IndexOffset = 16;
    private const int TypeOffset = 24;
    private const int KindOffset = 25;
    private const int ZerosOffset = 26;

    /// <summary>The length of the record, in bytes.</summary>
    public long TotalLength => Length + LogFormat.Padded(PayloadLength);

    public static RecordHeader Of(LogEntry entry) => new(RecordType.Entry, entry.Position, entry.Kind, entry.Payload.Length);

    public static RecordHeader TruncationFrom(long index) => new(RecordType.Truncation, new LogPosition(0, index), default, 0);

    public void Write(Span<byte> bytes, uint seed, ReadOnlySpan<byte> payload)
    {
        BinaryPrimitives.WriteInt32LittleEndian(bytes[PayloadLengthOffset..], PayloadLength);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[TermOffset..], Position.Term);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[IndexOffset..], Position.Index);
        bytes[TypeOffset] = (byte)Type;
        bytes[KindOffset] = (byte)Kind;
        bytes[ZerosOffset..Length].Clear();
        BinaryPrimitives.WriteUInt32LittleEndian(bytes, Checksum(bytes, seed, payload));
    }

    /// <summary>Reads a header unchecked, since the check needs the record's length.</summary>
    public static RecordHeader Read(ReadOnlySpan<byte> bytes) => new(
        (RecordType)bytes[TypeOffset],
        new LogPosition(
            BinaryPrimitives.ReadInt64LittleEndian(bytes[TermOffset..]), BinaryPrimitives.ReadInt64LittleEndian(bytes[IndexOffset..])),
        (EntryKind)bytes[KindOffset],
        BinaryPrimitives.ReadInt32LittleEndian(bytes[PayloadLengthOffset..]));

    /// <summary>Whether the bytes of a header, and the payload, are those that were written.</summary>
    public static bool IsIntact(ReadOnlySpan<byte> bytes, uint seed, ReadOnlySpan<byte> payload) =>
        BinaryPrimitives.ReadUInt32LittleEndian(bytes) == Checksum(bytes, seed, payload);

    private static uint Checksum(ReadOnlySpan<byte> bytes, uint seed, ReadOnlySpan<byte> payload) =>
        Crc32C.Append(Crc32C.Append(seed, bytes[PayloadLengthOffset..Length]), payload);
}
