using System.Buffers.Binary;

namespace RaftNode.Raft.Wal;

/// <summary>
/// Identifies the node that owns a WAL. The identity seeds all checksums, so that records from another node or cluster fail validation.
/// </summary>
/// <param name="ClusterId">The random ID that was generated when the cluster was created.</param>
/// <param name="MemberId">The node ID, which is never reused within the cluster.</param>
internal readonly record struct LogIdentity(UInt128 ClusterId, ulong MemberId)
{
    /// <summary>The size of a serialized identity, in bytes.</summary>
    internal const int Length = 24;

    /// <summary>Gets the cluster ID as 32 hexadecimal digits.</summary>
    public string Cluster => $"{ClusterId:x32}";

    public override string ToString() => $"node {MemberId} of cluster {Cluster}";

    internal static LogIdentity Read(ReadOnlySpan<byte> bytes) =>
        new(BinaryPrimitives.ReadUInt128LittleEndian(bytes), BinaryPrimitives.ReadUInt64LittleEndian(bytes[16..]));

    internal void Write(Span<byte> bytes)
    {
        BinaryPrimitives.WriteUInt128LittleEndian(bytes, ClusterId);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[16..], MemberId);
    }

    /// <summary>
    /// Returns the checksum seed for a file. Each file number produces a different seed (for up to 4 billion segments), so data that was
    /// written for one file fails validation in another.
    /// </summary>
    /// <param name="file">The file number.</param>
    internal uint Seed(ulong file)
    {
        Span<byte> bytes = stackalloc byte[Length + sizeof(ulong)];
        Write(bytes);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes[Length..], file);
        return Crc32C.Append(0, bytes);
    }
}
