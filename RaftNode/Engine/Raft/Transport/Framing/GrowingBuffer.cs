namespace RaftNode.Raft.Transport.Framing;

/// <summary>
/// A receive buffer for a payload of a declared length. The buffer grows as data arrives, so a false length can't force a large allocation.
/// </summary>
internal sealed class GrowingBuffer(int length)
{
    /// <summary>The maximum initial capacity, in bytes. It fits one full frame, so most buffers never need to grow.</summary>
    private const int InitialCapacity = FrameHeader.MaxPayloadBytes;

    private byte[] _bytes = GC.AllocateUninitializedArray<byte>(Math.Min(length, InitialCapacity));

    public int Count { get; private set; }

    public int Capacity => _bytes.Length;

    public int Remaining => length - Count;

    /// <summary>Gets the complete payload. The value is valid only after all bytes have been received.</summary>
    public ReadOnlyMemory<byte> Memory => _bytes;

    /// <summary>Appends received bytes. The total must not exceed the declared length.</summary>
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
