using System.Buffers.Binary;
using RaftNode.Raft.Core.Log;

namespace RaftNode.Raft.Wal.Format;

/// <summary>The beginning of a segment.</summary>
/// <remarks>
/// <code>
/// magic 8 | version 4 | flags 4 | identity 24 | number 8 | first batch 8 | base term 8 | base index 8 | zeros 20 | checksum 4
/// </code>
/// The checksum covers all before it and has no seed, which distinguishes another member's header from a damaged one.
/// </remarks>
/// <param name="Version">Of the format.</param>
/// <param name="Identity">The identity of the log.</param>
/// <param name="Number">Of the segment, as in its name.</param>
/// <param name="FirstBatch">The number of its first batch: all before are on the disk.</param>
/// <param name="Base">The position at which the log ended when the segment was begun.</param>
/// <param name="IsReset">Whether the log begins anew here, at <paramref name="Base"/>, so that older segments are void.</param>
internal readonly record struct SegmentHeader(
    uint Version, LogIdentity Identity, ulong Number, long FirstBatch, LogPosition Base, bool IsReset)
{
    /// <summary>The length of the header, in bytes.</summary>
    public const int Length = 96;

    private const int VersionOffset = 8;
    private const int FlagsOffset = 12;
    private const int IdentityOffset = 16;
    private const int NumberOffset = 40;
    private const int FirstBatchOffset = 48;
    private const int BaseTermOffset = 56;
    private const int BaseIndexOffset = 64;
    private const int ChecksumOffset = 92;
    private const uint ResetFlag = 1;

    private static ReadOnlySpan<byte> Magic => "RAFTLOG\n"u8;

    public void Write(Span<byte> bytes)
    {
        bytes[..Length].Clear();
        Magic.CopyTo(bytes);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[VersionOffset..], Version);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[FlagsOffset..], IsReset ? ResetFlag : 0);
        Identity.Write(bytes[IdentityOffset..]);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[NumberOffset..], Number);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[FirstBatchOffset..], FirstBatch);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[BaseTermOffset..], Base.Term);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[BaseIndexOffset..], Base.Index);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[ChecksumOffset..], Crc32C.Append(0, bytes[..ChecksumOffset]));
    }

    /// <summary>Reads one, of any version.</summary>
    /// <returns>Whether the bytes are a header and all of it.</returns>
    public static bool TryRead(ReadOnlySpan<byte> bytes, out SegmentHeader header)
    {
        header = default;
        if (bytes.Length < Length
            || !bytes.StartsWith(Magic)
            || BinaryPrimitives.ReadUInt32LittleEndian(bytes[ChecksumOffset..]) != Crc32C.Append(0, bytes[..ChecksumOffset]))
        {
            return false;
        }

        header = new SegmentHeader(
            BinaryPrimitives.ReadUInt32LittleEndian(bytes[VersionOffset..]),
            LogIdentity.Read(bytes[IdentityOffset..]),
            BinaryPrimitives.ReadUInt64LittleEndian(bytes[NumberOffset..]),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[FirstBatchOffset..]),
            new LogPosition(
                BinaryPrimitives.ReadInt64LittleEndian(bytes[BaseTermOffset..]),
                BinaryPrimitives.ReadInt64LittleEndian(bytes[BaseIndexOffset..])),
            (BinaryPrimitives.ReadUInt32LittleEndian(bytes[FlagsOffset..]) & ResetFlag) != 0);
        return true;
    }
}
