using System.Buffers.Binary;
using RaftNode.Raft.Core.Log;

namespace RaftNode.Raft.Wal.Format;

/// <summary>
/// Represents the header of a snapshot file. It is followed by the padded membership, the data and a <see cref="SnapshotFooter"/>.
/// </summary>
/// <remarks>
/// The layout, with field sizes in bytes, is:
/// <code>
/// magic 8 | version 4 | members length 4 | identity 24 | term 8 | index 8 | zeros 36 | checksum 4
/// </code>
/// The checksum covers the preceding fields and isn't seeded, as in <see cref="SegmentHeader"/>.
/// </remarks>
/// <param name="Version">The format version.</param>
/// <param name="MembersLength">The length of the serialized membership, in bytes.</param>
/// <param name="Identity">The identity of the node that owns the snapshot.</param>
/// <param name="Position">The position of the last log entry included in the snapshot.</param>
internal readonly record struct SnapshotHeader(uint Version, int MembersLength, LogIdentity Identity, LogPosition Position)
{
    /// <summary>The size of the snapshot header, in bytes.</summary>
    public const int Length = 96;

    private const int VersionOffset = 8;
    private const int MembersLengthOffset = 12;
    private const int IdentityOffset = 16;
    private const int TermOffset = 40;
    private const int IndexOffset = 48;
    private const int ChecksumOffset = 92;

    private static ReadOnlySpan<byte> Magic => "RAFTSNP\n"u8;

    /// <summary>Gets the byte offset of the snapshot data in the file.</summary>
    public long DataOffset => Length + LogFormat.Padded(MembersLength);

    public void Write(Span<byte> bytes)
    {
        bytes[..Length].Clear();
        Magic.CopyTo(bytes);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[VersionOffset..], Version);
        BinaryPrimitives.WriteInt32LittleEndian(bytes[MembersLengthOffset..], MembersLength);
        Identity.Write(bytes[IdentityOffset..]);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[TermOffset..], Position.Term);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[IndexOffset..], Position.Index);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[ChecksumOffset..], Crc32C.Append(0, bytes[..ChecksumOffset]));
    }

    /// <summary>Tries to parse a snapshot header of any format version.</summary>
    /// <returns>True if the bytes contain a complete header with a valid checksum.</returns>
    public static bool TryRead(ReadOnlySpan<byte> bytes, out SnapshotHeader header)
    {
        header = default;
        if (bytes.Length < Length
            || !bytes.StartsWith(Magic)
            || BinaryPrimitives.ReadUInt32LittleEndian(bytes[ChecksumOffset..]) != Crc32C.Append(0, bytes[..ChecksumOffset]))
        {
            return false;
        }

        header = new SnapshotHeader(
            BinaryPrimitives.ReadUInt32LittleEndian(bytes[VersionOffset..]),
            BinaryPrimitives.ReadInt32LittleEndian(bytes[MembersLengthOffset..]),
            LogIdentity.Read(bytes[IdentityOffset..]),
            new LogPosition(
                BinaryPrimitives.ReadInt64LittleEndian(bytes[TermOffset..]), BinaryPrimitives.ReadInt64LittleEndian(bytes[IndexOffset..])));
        return header.MembersLength >= 0;
    }
}
