using System.Buffers.Binary;
using System.Text;
using RaftNode.Raft.Log;

namespace RaftNode.Backups.Layout;

/// <summary>The bytes of a backup's objects.</summary>
/// <remarks>
/// An object is <c>content, CRC-32C (4)</c>. The checksum covers the name too, so an object is intact only in its own place. The content
/// of a log object is <c>term (8), kind (1), length (4), payload</c> for each entry. Numbers are little-endian.
/// </remarks>
internal static class ObjectCodec
{
    private const int KindAt = sizeof(long);
    private const int LengthAt = KindAt + 1;
    private const int PayloadAt = LengthAt + sizeof(int);

    public static byte[] Seal(string name, ReadOnlySpan<byte> content)
    {
        var bytes = new byte[content.Length + sizeof(uint)];
        content.CopyTo(bytes);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(content.Length), Checksum(name, content));
        return bytes;
    }

    /// <summary>Returns the content of an object.</summary>
    /// <exception cref="BackupException">The object is damaged or was renamed.</exception>
    public static ReadOnlyMemory<byte> Open(string name, byte[] bytes) => bytes.Length - sizeof(uint) is > 0 and var length
        && BinaryPrimitives.ReadUInt32LittleEndian(bytes.AsSpan(length)) == Checksum(name, bytes.AsSpan(0, length))
            ? bytes.AsMemory(0, length)
            : throw new BackupException($"The object {name} is damaged or was renamed: its checksum does not match");

    public static byte[] Encode(IReadOnlyList<LogEntry> entries)
    {
        var content = new byte[entries.Sum(entry => PayloadAt + entry.Payload.Length)];
        var rest = content.AsSpan();
        foreach (var entry in entries)
        {
            BinaryPrimitives.WriteInt64LittleEndian(rest, entry.Term);
            rest[KindAt] = (byte)entry.Kind;
            BinaryPrimitives.WriteInt32LittleEndian(rest[LengthAt..], entry.Payload.Length);
            entry.Payload.Span.CopyTo(rest[PayloadAt..]);
            rest = rest[(PayloadAt + entry.Payload.Length)..];
        }

        return content;
    }

    public static List<LogEntry> Decode(LogRange range, ReadOnlyMemory<byte> content)
    {
        var entries = new List<LogEntry>();
        while (content.Length >= PayloadAt && BinaryPrimitives.ReadInt32LittleEndian(content.Span[LengthAt..]) is >= 0 and var length
            && length <= content.Length - PayloadAt)
        {
            var position = new LogPosition(BinaryPrimitives.ReadInt64LittleEndian(content.Span), range.First + entries.Count);
            entries.Add(new LogEntry(position, (EntryKind)content.Span[KindAt], content.Slice(PayloadAt, length)));
            content = content[(PayloadAt + length)..];
        }

        return content.IsEmpty && entries.Count == range.Last - range.First + 1
            ? entries
            : throw new BackupException($"The object of entries {range.First} to {range.Last} is damaged: it does not hold them");
    }

    private static uint Checksum(string name, ReadOnlySpan<byte> content) =>
        Crc32C.Append(Crc32C.Append(0, Encoding.UTF8.GetBytes(name)), content);
}
