using System.Buffers;
using System.Buffers.Binary;
using System.Text;
using RaftNode.Raft.Core.Log;

namespace RaftNode.Backups.Layout;

/// <summary>Encodes and decodes backup objects.</summary>
/// <remarks>
/// An object is <c>content, CRC-32C (4)</c>. The checksum also covers the object's name, so a renamed object fails verification. The
/// content of a log object is <c>term (8), kind (1), length (4), payload</c> for each entry. Numbers are little-endian.
/// </remarks>
internal static class ObjectCodec
{
    public const int ChecksumBytes = sizeof(uint);

    private const int KindOffset = sizeof(long);
    private const int LengthOffset = KindOffset + 1;
    private const int PayloadOffset = LengthOffset + sizeof(int);

    /// <summary>The buffer size for reading from a store, in bytes. It is below the threshold of the large object heap.</summary>
    private const int ReadBytes = 64 * 1024;

    /// <summary>Appends the checksum to an object's content and returns the complete object.</summary>
    public static ArraySegment<byte> Seal(string name, MemoryStream content)
    {
        var length = (int)content.Length;
        content.SetLength(length + ChecksumBytes);
        var bytes = new ArraySegment<byte>(content.GetBuffer(), 0, length + ChecksumBytes);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(length), Crc32C.Append(ComputeChecksum(name), bytes.AsSpan(0, length)));
        return bytes;
    }

    /// <summary>Copies an object's content to a stream and verifies the checksum.</summary>
    /// <returns>The length of the content, or null if the object is corrupt or was renamed.</returns>
    public static async Task<long?> OpenAsync(string name, Stream source, Stream content, CancellationToken token)
    {
        var buffer = ArrayPool<byte>.Shared.Rent(ReadBytes);
        var (checksum, length, held) = (ComputeChecksum(name), 0L, 0);
        while (await source.ReadAsync(buffer.AsMemory(held), token) is > 0 and var read)
        {
            // Hold back the last four bytes, because they are the checksum if the stream ends here.
            var count = Math.Max(0, held + read - ChecksumBytes);
            (checksum, length, held) = (Crc32C.Append(checksum, buffer.AsSpan(0, count)), length + count, held + read - count);
            await content.WriteAsync(buffer.AsMemory(0, count), token);
            buffer.AsSpan(count, held).CopyTo(buffer);
        }

        var isIntact = length > 0 && BinaryPrimitives.ReadUInt32LittleEndian(buffer) == checksum;
        ArrayPool<byte>.Shared.Return(buffer);
        return isIntact ? length : null;
    }

    /// <summary>Writes the content of a log object to an empty stream.</summary>
    public static MemoryStream Encode(IReadOnlyList<LogEntry> entries, MemoryStream content)
    {
        content.Capacity = Math.Max(content.Capacity, entries.Sum(entry => PayloadOffset + entry.Payload.Length) + ChecksumBytes);
        Span<byte> header = stackalloc byte[PayloadOffset];
        foreach (var entry in entries)
        {
            BinaryPrimitives.WriteInt64LittleEndian(header, entry.Term);
            header[KindOffset] = (byte)entry.Kind;
            BinaryPrimitives.WriteInt32LittleEndian(header[LengthOffset..], entry.Payload.Length);
            content.Write(header);
            content.Write(entry.Payload.Span);
        }

        return content;
    }

    /// <summary>Parses the content of a log object. The entries' payloads are slices of that content.</summary>
    public static List<LogEntry> Decode(LogRange range, ReadOnlyMemory<byte> content)
    {
        var entries = new List<LogEntry>();
        while (content.Length >= PayloadOffset
            && BinaryPrimitives.ReadInt32LittleEndian(content.Span[LengthOffset..]) is >= 0 and var length
            && length <= content.Length - PayloadOffset)
        {
            var position = new LogPosition(BinaryPrimitives.ReadInt64LittleEndian(content.Span), range.First + entries.Count);
            entries.Add(new LogEntry(position, (EntryKind)content.Span[KindOffset], content.Slice(PayloadOffset, length)));
            content = content[(PayloadOffset + length)..];
        }

        return content.IsEmpty && entries.Count == range.Last - range.First + 1
            ? entries
            : throw new BackupException($"The log object for entries {range.First} to {range.Last} is corrupt and can't be decoded")
            {
                IsCorruption = true,
            };
    }

    private static uint ComputeChecksum(string name) => Crc32C.Append(0, Encoding.UTF8.GetBytes(name));
}
