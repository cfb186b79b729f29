using System.Buffers.Binary;

namespace RaftNode.Raft.Wal;

/// <summary>
/// The identity of the owner of a log. All checksums start from it, so that no record of another member or cluster is ever taken for one's
/// own.
/// </summary>
/// <param name="ClusterId">Drawn when the cluster was formed.</param>
/// <param name="MemberId">Which no other member of this cluster has or had.</param>
internal readonly record struct LogIdentity(UInt128 ClusterId, ulong MemberId)
{
    /// <summary>The length of the identity in files, in bytes.</summary>
    internal const int Length = 24;

    /// <summary>The cluster as text, of 32 digits.</summary>
    public string Cluster => $"{ClusterId:x32}";

    public override string ToString() => $"member {MemberId} of cluster {Cluster}";

    internal static LogIdentity Read(ReadOnlySpan<byte> bytes) =>
        new(BinaryPrimitives.ReadUInt128LittleEndian(bytes), BinaryPrimitives.ReadUInt64LittleEndian(bytes[16..]));

    internal void Write(Span<byte> bytes)
    {
        BinaryPrimitives.WriteUInt128LittleEndian(bytes, ClusterId);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[16..], MemberId);
    }

    /// <summary>
    /// Returns the seed for the checksums of a file. Different numbers give different seeds, up to 4 billion segments of a member, and
    /// different seeds give different CRCs of the same bytes. So data written under one number is never intact under another.
    /// </summary>
    /// <param name="file">The file's number, so that one file is not taken for another.</param>
    internal uint Seed(ulong file)
    {
        Span<byte> bytes = stackalloc byte[Length + sizeof(ulong)];
        Write(bytes);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[Length..], file);
        return Crc32C.Append(0, bytes);
    }
}
