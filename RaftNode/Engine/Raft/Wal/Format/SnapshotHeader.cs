using System.Buffers.Binary;
using RaftNode.Raft.Core.Log;

namespace RaftNode.Raft.Wal.Format;

/// <summary>The beginning of a snapshot: the members follow it, padded, and then the data and a <see cref="SnapshotFooter"/>.</summary>
/// <remarks>
/// <code>
/// magic 8 | version 4 | members length 4 | identity 24 | term 8 | index 8 | zeros 36 | checksum 4
/// </code>
/// The checksum covers all before it and starts from nothing, as in a <see cref="SegmentHeader"/>.
/// </remarks>
/// <param name="Version">Of the format.</param>
/// <param name="MembersLength">The length of the members, in bytes.</param>
/// <param name="Identity">The identity of the member whose snapshot it is.</param>
/// <param name="Position">The last entry whose effect it contains.</param>
internal readonly record struct SnapshotHeader(uint Version, int MembersLength, LogIdentity Identity, LogPosition Position)
{
    /// <summary>The length of the header, in bytes.</summary>
    public const int Length = 96;

    private const int VersionOffset = 8;
    private const int MembersLengthOffset = 12;
    private const int IdentityOffset = 16;
    private const int TermOffset = 40;
    private const int IndexOffset = 48;
    private const int ChecksumOffset = 92;

    private static ReadOnlySpan<byte> Magic => "RAFTSNP\n"u8;

    /// <summary>The position of the data in the file.</summary>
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

    /// <summary>Reads one, of any version.</summary>
    /// <returns>Whether the bytes are a header and all of it.</returns>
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
