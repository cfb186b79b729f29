namespace RaftNode.Backups.Layout;

/// <summary>A reusable buffer for one backup object, which avoids allocating a large array for each transfer.</summary>
internal sealed class ObjectBuffer
{
    private const int Capacity = BackupObject.TargetBytes + ObjectCodec.ChecksumBytes;

    private MemoryStream? _stream;

    /// <summary>
    /// Clears and returns the buffer, invalidating its previous content. A buffer that grew for an oversized entry is replaced.
    /// </summary>
    public MemoryStream Reset()
    {
        _stream = _stream is { Capacity: Capacity } ? _stream : new MemoryStream(Capacity);
        _stream.SetLength(0);
        return _stream;
    }
}
