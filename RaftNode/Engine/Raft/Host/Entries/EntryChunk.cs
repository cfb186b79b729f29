using System.Buffers.Binary;

namespace RaftNode.Raft.Host.Entries;

/// <summary>
/// Encodes log entries that carry one chunk of a large request and don't change any data. Sending the chunks first keeps the entry with the
/// request's changes small.
/// </summary>
/// <remarks>
/// The format is <c>version (1), time (8), total (4), start (4), bytes</c>, with little-endian numbers. The first chunk starts at offset 0,
/// and each later chunk starts where the previous one ended. A total of 0, or the first entry of a new term, discards the buffered chunks.
/// </remarks>
internal static class EntryChunk
{
    /// <summary>
    /// The format version, stored in the first byte of the payload. Older servers reject it with an error that names the version.
    /// </summary>
    public const byte Version = 3;

    public const int HeaderBytes = EntryWriter.HeaderBytes + (2 * sizeof(int));

    /// <summary>Creates the payload that tells nodes to discard their buffered chunks.</summary>
    public static ReadOnlyMemory<byte> CreateEnd(long time) => Create(time, total: 0, start: 0, length: 0);

    /// <summary>
    /// Creates the payload of a chunk. The caller must fill in the data, which starts at offset <see cref="HeaderBytes"/>.
    /// </summary>
    public static byte[] Create(long time, int total, int start, int length)
    {
        var payload = new byte[HeaderBytes + length];
        payload[0] = Version;
        BinaryPrimitives.WriteInt64LittleEndian(payload.AsSpan(1), time);
        BinaryPrimitives.WriteInt32LittleEndian(payload.AsSpan(EntryWriter.HeaderBytes), total);
        BinaryPrimitives.WriteInt32LittleEndian(payload.AsSpan(EntryWriter.HeaderBytes + sizeof(int)), start);
        return payload;
    }

    public static bool IsChunk(ReadOnlySpan<byte> payload) => payload.Length >= HeaderBytes && payload[0] == Version;

    /// <summary>Returns the total length of all chunks of the request, in bytes.</summary>
    public static int GetTotal(ReadOnlySpan<byte> payload) => BinaryPrimitives.ReadInt32LittleEndian(payload[EntryWriter.HeaderBytes..]);

    /// <summary>Returns the byte offset of this chunk within the request.</summary>
    public static int GetStart(ReadOnlySpan<byte> payload) =>
        BinaryPrimitives.ReadInt32LittleEndian(payload[(EntryWriter.HeaderBytes + sizeof(int))..]);
}
