using RaftNode.Store.Keys;

namespace RaftNode.Persistence.Snapshots;

/// <summary>
/// Writes a long string to a snapshot in chunks. If the string is about to be modified in place, the remainder is written immediately.
/// </summary>
/// <remarks>The string is not compressed, because compression would need several times its length in memory.</remarks>
internal sealed class IncrementalStringWriter : IIncrementalWriter, IStringReader
{
    private readonly OpenStrings _open;
    private readonly int _length;
    private readonly int _chunkBytes;
    private int _written;

    public IncrementalStringWriter(SnapshotSection section, Entry entry, int chunkBytes, OpenStrings open)
    {
        Section = section;
        Entry = entry;
        _length = entry.ValueLength;
        _chunkBytes = chunkBytes;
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

        var count = Math.Min(_chunkBytes, _length - _written);
        Section.Writer.Write(Entry.Bytes.Slice(_written, count));
        Section.FlushIfFull();
        _written += count;
        return _written < _length;
    }

    public void ConsumeRemaining()
    {
        while (Step())
        {
        }
    }

    public void Close() => _open.Remove(this);
}
