using System.Buffers.Binary;
using RaftNode.Raft.Wal.Format;

namespace RaftNode.Raft.Wal.Terms;

/// <summary>
/// Represents a page of the term file. It contains a generation counter and four integers that encode either the hard state or a sync
/// marker.
/// </summary>
/// <remarks>
/// The layout, with field sizes in bytes, is:
/// <code>
/// magic 4 | version 4 | generation 8 | four integers 32 | zeros 44 | checksum 4
/// </code>
/// The checksum covers the preceding fields and uses the file's seed.
/// </remarks>
internal readonly record struct TermPage(uint Version, long Generation, long First, long Second, long Third, long Fourth)
{
    /// <summary>The size of the serialized page contents, in bytes.</summary>
    public const int Length = 96;

    private const int VersionOffset = 4;
    private const int GenerationOffset = 8;
    private const int FirstOffset = 16;
    private const int SecondOffset = 24;
    private const int ThirdOffset = 32;
    private const int FourthOffset = 40;
    private const int ChecksumOffset = 92;

    private static ReadOnlySpan<byte> Magic => "TERM"u8;

    public TermPage(long generation, long first, long second, long third, long fourth)
        : this(LogFormat.Version, generation, first, second, third, fourth)
    {
    }

    public void Write(Span<byte> bytes, uint seed)
    {
        bytes[..Length].Clear();
        Magic.CopyTo(bytes);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[VersionOffset..], Version);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[GenerationOffset..], Generation);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[FirstOffset..], First);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[SecondOffset..], Second);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[ThirdOffset..], Third);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[FourthOffset..], Fourth);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes[ChecksumOffset..], Crc32C.Append(seed, bytes[..ChecksumOffset]));
    }

    /// <summary>Parses a page of any format version. Returns null if the page is incomplete or corrupt.</summary>
    public static TermPage? Read(ReadOnlySpan<byte> bytes, uint seed)
    {
        if (bytes.Length < Length
            || !bytes.StartsWith(Magic)
            || BinaryPrimitives.ReadUInt32LittleEndian(bytes[ChecksumOffset..]) != Crc32C.Append(seed, bytes[..ChecksumOffset]))
        {
            return null;
        }

        return new TermPage(
            BinaryPrimitives.ReadUInt32LittleEndian(bytes[VersionOffset..]),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[GenerationOffset..]),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[FirstOffset..]),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[SecondOffset..]),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[ThirdOffset..]),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[FourthOffset..]));
    }
}
