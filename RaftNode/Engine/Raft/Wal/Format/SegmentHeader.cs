using System.Buffers.Binary;
using RaftNode.Raft.Core.Log;

namespace RaftNode.Raft.Wal.Format;

/// <summary>Represents the header of a WAL segment file.</summary>
/// <remarks>
/// The layout, with field sizes in bytes, is:
/// <code>
/// magic 8 | version 4 | flags 4 | identity 24 | number 8 | first batch 8 | base term 8 | base index 8 | zeros 20 | checksum 4
/// </code>
/// The checksum covers the preceding fields. It isn't seeded, so a header from another node can be distinguished from a corrupt header.
/// </remarks>
/// <param name="Version">The format version.</param>
/// <param name="Identity">The identity of the node that owns the log.</param>
/// <param name="Number">The segment number, which is also part of the file name.</param>
/// <param name="FirstBatch">The number of the first batch in the segment. All earlier batches are durable.</param>
/// <param name="Base">The last log position at the time the segment was created.</param>
/// <param name="IsReset">Whether the log restarts at <paramref name="Base"/>, which makes all older segments obsolete.</param>
internal readonly record struct SegmentHeader(
    uint Version, LogIdentity Identity, ulong Number, long FirstBatch, LogPosition Base, bool IsReset)
{
    /// <summary>The size of the segment header, in bytes.</summary>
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

    /// <summary>Tries to parse a segment header of any format version.</summary>
    /// <returns>True if the bytes contain a complete header with a valid checksum.</returns>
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
