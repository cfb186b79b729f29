using RaftNode.Store.Keys;

namespace RaftNode.Persistence.Snapshots;

/// <summary>
/// A long string that is written little by little, and all that is left of it at once before it changes where it is. It is not compressed:
/// that would take several times its length in memory.
/// </summary>
internal sealed class OpenString : IOpenValue, IStringReader
{
    private readonly OpenStrings _open;
    private readonly int _length;
    private readonly int _pieceBytes;
    private int _written;

    public OpenString(SnapshotSection section, Entry entry, int pieceBytes, OpenStrings open)
    {
        Section = section;
        Entry = entry;
        _length = entry.ValueLength;
        _pieceBytes = pieceBytes;
        section.Writer.WriteLength(_length);
        _open = open;
        open.Add(this);
    }

    public SnapshotSection Section { get; }

    public Entry Entry { get; }

    public IStoredValue? Value => null;

    public bool Step()
    {
        if (_written == _length)
        {
            return false;
        }

        var count = Math.Min(_pieceBytes, _length - _written);
        Section.Writer.Write(Entry.Bytes.Slice(_written, count));
        Section.Cut();
        _written += count;
        return _written < _length;
    }

    public void TakeRest()
    {
        while (Step())
        {
        }
    }

    public void Close() => _open.Remove(this);
}
