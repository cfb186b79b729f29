using System.Buffers.Binary;

namespace RaftNode.Raft.Wal.Format;

/// <summary>Represents the footer of a snapshot file, which is used to verify that the file is complete.</summary>
/// <remarks>
/// The layout, with field sizes in bytes, is:
/// <code>
/// data length 8 | content checksum 4 | checksum 4
/// </code>
/// The content checksum covers the membership and the data, and is seeded with the snapshot's index. The final checksum continues from the
/// content checksum and covers the preceding footer fields.
/// </remarks>
/// <param name="DataLength">The length of the snapshot data, in bytes.</param>
/// <param name="ContentChecksum">The checksum of the membership and the data.</param>
internal readonly record struct SnapshotFooter(long DataLength, uint ContentChecksum)
{
    /// <summary>The size of the snapshot footer, in bytes.</summary>
    public const int Length = 16;

    private const int ContentChecksumOffset = 8;
    private const int ChecksumOffset = 12;

    public void Write(Span<byte> bytes)
    {
        BinaryPrimitives.WriteInt64LittleEndian(bytes, DataLength);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[ContentChecksumOffset..], ContentChecksum);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[ChecksumOffset..], Crc32C.Append(ContentChecksum, bytes[..ChecksumOffset]));
    }

    /// <summary>Tries to parse a snapshot footer.</summary>
    /// <returns>True if the bytes contain a complete footer with a valid checksum.</returns>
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
