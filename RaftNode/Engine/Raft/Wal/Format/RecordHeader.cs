using System.Buffers.Binary;
using RaftNode.Raft.Core.Log;

namespace RaftNode.Raft.Wal.Format;

/// <summary>Specifies the type of a WAL record. The numeric values are stored on disk, so they must not change.</summary>
internal enum RecordType : byte
{
    /// <summary>The record appends an entry to the log.</summary>
    Entry = 1,

    /// <summary>The record discards the entry at a given index and all later entries.</summary>
    Truncation = 2,

    /// <summary>The record is a <see cref="BatchHeader"/> for the records that follow it.</summary>
    Batch = 3,
}

/// <summary>Represents the header of a WAL record.</summary>
/// <remarks>
/// The layout, with field sizes in bytes, is:
/// <code>
/// checksum 4 | payload length 4 | term 8 | index 8 | type 1 | kind 1 | zeros 6
/// </code>
/// The checksum covers the remaining fields and the payload, and uses the segment's seed.
/// </remarks>
/// <param name="Type">The type of the record.</param>
/// <param name="Position">The position of the entry. For a truncation, the term is 0 and the index is the first index to discard.</param>
/// <param name="Kind">The type of the log entry.</param>
/// <param name="PayloadLength">The payload length in bytes, excluding padding.</param>
internal readonly record struct RecordHeader(RecordType Type, LogPosition Position, EntryKind Kind, int PayloadLength)
{
    /// <summary>The size of the record header, in bytes.</summary>
    public const int Length = 32;

    private const int PayloadLengthOffset = 4;
    private const int TermOffset = 8;
    private const int IndexOffset = 16;
    private const int TypeOffset = 24;
    private const int KindOffset = 25;
    private const int ZerosOffset = 26;

    /// <summary>Gets the total size of the record in bytes, including the header and padding.</summary>
    public long TotalLength => Length + LogFormat.Padded(PayloadLength);

    public static RecordHeader ForEntry(LogEntry entry) => new(RecordType.Entry, entry.Position, entry.Kind, entry.Payload.Length);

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

    /// <summary>
    /// Parses a record header without validating the checksum. The caller needs the payload length from the header before it can validate
    /// the record.
    /// </summary>
    public static RecordHeader Read(ReadOnlySpan<byte> bytes) => new(
        (RecordType)bytes[TypeOffset],
        new LogPosition(
            BinaryPrimitives.ReadInt64LittleEndian(bytes[TermOffset..]), BinaryPrimitives.ReadInt64LittleEndian(bytes[IndexOffset..])),
        (EntryKind)bytes[KindOffset],
        BinaryPrimitives.ReadInt32LittleEndian(bytes[PayloadLengthOffset..]));

    /// <summary>Determines whether the stored checksum matches the header and the payload.</summary>
    public static bool IsIntact(ReadOnlySpan<byte> bytes, uint seed, ReadOnlySpan<byte> payload) =>
        BinaryPrimitives.ReadUInt32LittleEndian(bytes) == Checksum(bytes, seed, payload);

    private static uint Checksum(ReadOnlySpan<byte> bytes, uint seed, ReadOnlySpan<byte> payload) =>
        Crc32C.Append(Crc32C.Append(seed, bytes[PayloadLengthOffset..Length]), payload);
}
