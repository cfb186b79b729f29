using System.Buffers.Binary;

namespace RaftNode.Raft.Host.Entries;

/// <summary>
/// An entry that changes nothing. It carries a chunk of a long request, so that the entry with the request's changes is short.
/// </summary>
/// <remarks>
/// <c>version (1), time (8), total (4), start (4), bytes</c>, numbers little-endian. The first begins at 0, each of the others where the
/// one before it ends. A total of 0 says that nothing of it is needed any more, as does the first entry of another term.
/// </remarks>
internal static class EntryChunk
{
    /// <summary>The first byte of the payload. Older servers refuse it by name.</summary>
    public const byte Version = 3;

    public const int HeaderBytes = EntryWriter.HeaderBytes + (2 * sizeof(int));

    /// <summary>Returns the entry that lets members drop the chunks.</summary>
    public static ReadOnlyMemory<byte> End(long time) => Create(time, total: 0, start: 0, length: 0);

    /// <summary>Creates a chunk. The caller fills in its bytes behind <see cref="HeaderBytes"/>.</summary>
    public static byte[] Create(long time, int total, int start, int length)
    {
        var payload = new byte[HeaderBytes + length];
        payload[0] = Version;
        BinaryPrimitives.WriteInt64LittleEndian(payload.AsSpan(1), time);
        BinaryPrimitives.WriteInt32LittleEndian(payload.AsSpan(EntryWriter.HeaderBytes), total);
        BinaryPrimitives.WriteInt32LittleEndian(payload.AsSpan(EntryWriter.HeaderBytes + sizeof(int)), start);
        return payload;
    }

    public static bool Is(ReadOnlySpan<byte> payload) => payload.Length >= HeaderBytes && payload[0] == Version;

    /// <summary>Returns the length of all chunks together.</summary>
    public static int TotalOf(ReadOnlySpan<byte> payload) => BinaryPrimitives.ReadInt32LittleEndian(payload[EntryWriter.HeaderBytes..]);

    /// <summary>Returns the position of this chunk among them.</summary>
    public static int StartOf(ReadOnlySpan<byte> payload) =>
        BinaryPrimitives.ReadInt32LittleEndian(payload[(EntryWriter.HeaderBytes + sizeof(int))..]);
}
