using RaftNode.Raft.Core.Log;
using RaftNode.Raft.Core.Messages;

namespace RaftNode.Raft.Transport.Codec;

/// <summary>Encodes and decodes the body of an AppendEntries message.</summary>
/// <remarks>
/// The format is <c>previous commit:i64 count:i32 { term:i64 kind:u8 length:i32 } payloads</c>. Entry indexes are derived from
/// <c>previous</c>. The payloads come last so that they can be sent and received without extra copies.
/// </remarks>
internal static class EntriesCodec
{
    /// <summary>
    /// The maximum number of entries in one message. The limit bounds memory use, because a decoded entry is much larger than its encoded
    /// header.
    /// </summary>
    public const int MaxEntries = 64 * 1024;

    private const int HeadBytes = sizeof(long) + sizeof(byte) + sizeof(int);

    /// <summary>Writes all fields of the request except the entry payloads.</summary>
    /// <exception cref="ArgumentException">The entries aren't consecutive, or there are too many.</exception>
    public static MessageWriter Write(MessageWriter writer, AppendRequest request)
    {
        if (request.Entries.Count > MaxEntries)
        {
            throw new ArgumentException($"The message has {request.Entries.Count} entries. The limit is {MaxEntries}.", nameof(request));
        }

        writer.Position(request.Previous).Number(request.Commit).Count(request.Entries.Count);
        for (var i = 0; i < request.Entries.Count; i++)
        {
            var entry = request.Entries[i];
            if (entry.Index != request.Previous.Index + 1 + i)
            {
                throw new ArgumentException($"Entry {entry.Position} is out of sequence after {request.Previous}.", nameof(request));
            }

            writer.Number(entry.Term).Byte((byte)entry.Kind).Count(entry.Payload.Length);
        }

        return writer;
    }

    public static AppendRequest Read(ref MessageReader reader, ulong from, ulong to, long term)
    {
        var previous = reader.Position();
        var commit = reader.Number();
        var heads = new (long Term, EntryKind Kind, int Length)[reader.Count(HeadBytes)];
        for (var i = 0; i < heads.Length; i++)
        {
            heads[i] = (reader.Number(), Kind(reader.Byte()), reader.Count(minItemBytes: 1));
        }

        if (heads.Length > MaxEntries || previous.Index > long.MaxValue - heads.Length)
        {
            throw new PeerProtocolException($"The message has too many entries ({heads.Length} after {previous}).");
        }

        var entries = new LogEntry[heads.Length];
        for (var i = 0; i < heads.Length; i++)
        {
            entries[i] = new LogEntry(new LogPosition(heads[i].Term, previous.Index + 1 + i), heads[i].Kind, reader.Take(heads[i].Length));
            if (heads[i].Kind == EntryKind.Members)
            {
                // Validate the membership now, because it is decoded and takes effect as soon as the entry is appended to the log.
                MessageReader.Members(entries[i].Payload.Span);
            }
        }

        return new AppendRequest(from, to, term, previous, commit, entries);
    }

    private static EntryKind Kind(byte kind) => (EntryKind)kind is EntryKind.Data or EntryKind.TermStart or EntryKind.Members
        ? (EntryKind)kind
        : throw new PeerProtocolException($"Unknown log entry type {kind}.");
}
