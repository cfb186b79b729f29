using RaftNode.Raft.Core;
using RaftNode.Raft.Core.Membership;
using RaftNode.Raft.Wal.Disks;
using RaftNode.Raft.Wal.Format;

namespace RaftNode.Raft.Wal.Snapshots;

/// <summary>Verifies the integrity of a snapshot file by reading the entire file.</summary>
internal static class SnapshotCheck
{
    /// <summary>The read buffer size, in bytes.</summary>
    private const int ChunkBytes = 256 * 1024;

    /// <summary>Validates a snapshot file and reads its metadata.</summary>
    /// <returns>The snapshot, or null if the file is incomplete or corrupt.</returns>
    /// <exception cref="LogException">The snapshot belongs to another node or has an unsupported format version.</exception>
    public static StoredSnapshot? Run(IDiskFile file, string name, LogIdentity identity)
    {
        Span<byte> bytes = stackalloc byte[SnapshotHeader.Length];
        if (!SnapshotHeader.TryRead(bytes[..file.Read(bytes, 0)], out var header))
        {
            return null;
        }

        if (header.Version != LogFormat.Version)
        {
            throw LogFormat.UnknownVersion(name, $"{header.Version}");
        }

        if (header.Identity != identity)
        {
            throw new LogException(
                $"The file {name} belongs to {header.Identity}, but this is {identity}. Each node needs its own directory.");
        }

        var end = file.Length - SnapshotFooter.Length;
        Span<byte> footerBytes = stackalloc byte[SnapshotFooter.Length];
        return end >= header.DataOffset
            && SnapshotFooter.TryRead(footerBytes[..file.Read(footerBytes, end)], out var footer)
            && footer.DataLength == end - header.DataOffset
            && Checksum(file, identity.Seed((ulong)header.Position.Index), end) == footer.ContentChecksum
            ? new StoredSnapshot(new SnapshotMetadata(header.Position, ReadMembers(file, header)), footer.DataLength)
            : null;
    }

    private static uint Checksum(IDiskFile file, uint seed, long end)
    {
        var bytes = new byte[ChunkBytes];
        var checksum = seed;
        for (long offset = SnapshotHeader.Length; offset < end; offset += bytes.Length)
        {
            var count = file.Read(bytes.AsSpan(0, (int)Math.Min(bytes.Length, end - offset)), offset);
            checksum = Crc32C.Append(checksum, bytes.AsSpan(0, count));
        }

        return checksum;
    }

    private static MemberSet ReadMembers(IDiskFile file, SnapshotHeader header)
    {
        var bytes = new byte[header.MembersLength];
        file.Read(bytes, SnapshotHeader.Length);
        return MemberSetCodec.Decode(bytes);
    }
}
