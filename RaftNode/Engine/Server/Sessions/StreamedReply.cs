using RaftNode.Store.Keys;

namespace RaftNode.Server.Sessions;

/// <summary>
/// Streams a large string to a client in chunks, directly from the store, so that other clients are served in between. The string is copied
/// only if it is modified before it has been fully sent.
/// </summary>
internal sealed class StreamedReply : IStringReader
{
    /// <summary>The minimum length of a streamed string, in bytes. A shorter string can be copied in less than a millisecond.</summary>
    public const int MinBytes = 1 << 20;

    /// <summary>The size of each chunk, in bytes. A chunk fits in the buffer that a writer retains between replies.</summary>
    private const int ChunkBytes = 512 * 1024;

    private readonly Session _session;
    private readonly OpenStrings _open;
    private int _written;

    private StreamedReply(Session session, Entry entry, OpenStrings open)
    {
        _session = session;
        _open = open;
        Entry = entry;
    }

    public Entry Entry { get; }

    /// <summary>Starts streaming a reply. The client's next request waits until the whole reply has been sent.</summary>
    public static void Begin(Session session, Entry entry, OpenStrings open)
    {
        session.Output!.WriteBulkHeader(entry.ValueLength);
        session.StreamedReply = new StreamedReply(session, entry, open);
        session.Holds |= Hold.Output;
        open.Add(session.StreamedReply);
    }

    /// <summary>Writes the next chunk to the output buffer if all previous output has been sent.</summary>
    public void WriteChunk()
    {
        var output = _session.Output!;
        if (_session.SentBytes < output.WrittenCount)
        {
            return;
        }

        output.Clear();
        _session.SentBytes = 0;
        Write(Math.Min(ChunkBytes, Entry.ValueLength - _written));
    }

    /// <summary>Writes the rest of the string to the output buffer.</summary>
    public void ConsumeRemaining() => Write(Entry.ValueLength - _written);

    /// <summary>Stops streaming and releases the string.</summary>
    public void End()
    {
        _session.StreamedReply = null;
        _open.Remove(this);
    }

    private void Write(int count)
    {
        var output = _session.Output!;
        output.WriteRaw(Entry.Bytes.Slice(_written, count));
        _written += count;
        if (_written == Entry.ValueLength)
        {
            output.WriteRaw("\r\n"u8);
            End();
        }
    }
}
