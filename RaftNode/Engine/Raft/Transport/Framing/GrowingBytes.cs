namespace RaftNode.Raft.Transport.Framing;

/// <summary>A buffer of an announced length. Memory grows with the bytes that arrive, not with the announcement.</summary>
internal sealed class GrowingBytes(int length)
{
    /// <summary>The first piece of memory, unless fewer bytes are announced: as long as a frame, so most need no other.</summary>
    private const int FirstBytes = FrameHeader.MaxPayloadBytes;

    private byte[] _bytes = GC.AllocateUninitializedArray<byte>(Math.Min(length, FirstBytes));

    public int Count { get; private set; }

    public int Capacity => _bytes.Length;

    public int Missing => length - Count;

    /// <summary>The announced bytes, once none is missing.</summary>
    public ReadOnlyMemory<byte> Whole => _bytes;

    /// <summary>Adds bytes that have arrived. They must not be more than are missing.</summary>
    public void Add(ReadOnlySpan<byte> bytes)
    {
        if (Count + bytes.Length > _bytes.Length)
        {
            Grow(Count + bytes.Length);
        }

        bytes.CopyTo(_bytes.AsSpan(Count));
        Count += bytes.Length;
    }

    private void Grow(int needed)
    {
        var grown = GC.AllocateUninitializedArray<byte>((int)Math.Min(length, Math.Max(needed, _bytes.Length * 2L)));
        _bytes.AsSpan(0, Count).CopyTo(grown);
        _bytes = grown;
    }
}
