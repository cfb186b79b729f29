namespace RaftNode.Backups.Layout;

/// <summary>A reusable buffer for one object, so that transfers don't allocate a large array each.</summary>
internal sealed class ObjectBuffer
{
    private const int Capacity = BackupObject.FullBytes + ObjectCodec.ChecksumBytes;

    private MemoryStream? _stream;

    /// <summary>Returns the empty buffer, which invalidates its previous content. Memory for an oversized entry is released.</summary>
    public MemoryStream Reset()
    {
        _stream = _stream is { Capacity: Capacity } ? _stream : new MemoryStream(Capacity);
        _stream.SetLength(0);
        return _stream;
    }
}
