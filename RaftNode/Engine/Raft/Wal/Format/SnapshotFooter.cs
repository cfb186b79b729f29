using System.Buffers.Binary;

namespace RaftNode.Raft.Wal.Format;

/// <summary>The end of a snapshot, which says that all of it is there.</summary>
/// <remarks>
/// <code>
/// data length 8 | content checksum 4 | checksum 4
/// </code>
/// The first checksum covers members and data, and starts from the seed for the snapshot's index. The second continues from the first, and
/// covers the bytes of the footer before it.
/// </remarks>
/// <param name="DataLength">The length of the data, in bytes.</param>
/// <param name="ContentChecksum">Of members and data.</param>
internal readonly record struct SnapshotFooter(long DataLength, uint ContentChecksum)
{
    /// <summary>The length of the footer, in bytes.</summary>
    public const int Length = 16;

    private const int ContentChecksumOffset = 8;
    private const int ChecksumOffset = 12;

    public void Write(Span<byte> bytes)
    {
        BinaryPrimitives.WriteInt64LittleEndian(bytes, DataLength);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[ContentChecksumOffset..], ContentChecksum);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[ChecksumOffset..], Crc32C.Append(ContentChecksum, bytes[..ChecksumOffset]));
    }

    /// <summary>Reads one.</summary>
    /// <returns>Whether the bytes are a footer and all of it.</returns>
    public static bool TryRead(ReadOnlySpan<byte> bytes, out SnapshotFooter footer)
    {
        footer = default;
        if (bytes.Length < Length)
        {
            return false;
        }

        footer = new SnapshotFooter(
            BinaryPrimitives.ReadInt64LittleEndian(bytes), BinaryPrimitives.ReadUInt32LittleEndian(bytes[ContentChecksumOffset..]));
        return BinaryPrimitives.ReadUInt32LittleEndian(bytes[ChecksumOffset..])
            == Crc32C.Append(footer.ContentChecksum, bytes[..ChecksumOffset]);
    }
}
