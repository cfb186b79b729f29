using RaftNode.Store.Keys;

namespace RaftNode.Server.Sessions;

/// <summary>
/// A long string that a client is sent piece by piece, straight from the data: others are served in between, and there is no copy of it but
/// where it changes before all is sent.
/// </summary>
internal sealed class LongReply : IStringReader
{
    /// <summary>
    /// A string of this length is worth the rounds of the event loop that it takes, in bytes. A shorter one is copied in less than a
    /// millisecond.
    /// </summary>
    public const int LeastBytes = 1 << 20;

    /// <summary>Fits into the buffer that a writer keeps, in bytes.</summary>
    private const int PieceBytes = 512 * 1024;

    private readonly Session _session;
    private readonly OpenStrings _open;
    private int _taken;

    private LongReply(Session session, Entry entry, OpenStrings open)
    {
        _session = session;
        _open = open;
        Entry = entry;
    }

    public Entry Entry { get; }

    /// <summary>Begins the reply. The client's next request waits until all is sent.</summary>
    public static void Begin(Session session, Entry entry, OpenStrings open)
    {
        session.Output!.WriteBulkHeader(entry.ValueLength);
        session.LongReply = new LongReply(session, entry, open);
        session.Holds |= Hold.Output;
        open.Add(session.LongReply);
    }

    /// <summary>Writes the next piece where all before it is sent.</summary>
    public void TakePiece()
    {
        var output = _session.Output!;
        if (_session.SentBytes < output.WrittenCount)
        {
            return;
        }

        output.Clear();
        _session.SentBytes = 0;
        Take(Math.Min(PieceBytes, Entry.ValueLength - _taken));
    }

    /// <summary>Writes all that is left.</summary>
    public void TakeRest() => Take(Entry.ValueLength - _taken);

    /// <summary>Nothing more is to be sent of it.</summary>
    public void End()
    {
        _session.LongReply = null;
        _open.Remove(this);
    }

    private void Take(int count)
    {
        var output = _session.Output!;
        output.WriteRaw(Entry.Bytes.Slice(_taken, count));
        _taken += count;
        if (_taken == Entry.ValueLength)
        {
            output.WriteRaw("\r\n"u8);
            End();
        }
    }
}
