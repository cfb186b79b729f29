using System.Buffers.Binary;

namespace RaftNode.Store.Packed;

/// <summary>Appends elements to a listpack whose block already has enough capacity.</summary>
internal ref struct ListpackWriter
{
    private readonly Span<byte> _block;
    private int _end;
    private int _added;

    private ListpackWriter(Span<byte> block, int end)
    {
        _block = block;
        _end = end;
    }

    /// <summary>Creates a writer that starts a new listpack in an uninitialized block.</summary>
    public static ListpackWriter Begin(Span<byte> block)
    {
        BinaryPrimitives.WriteUInt16LittleEndian(block[sizeof(int)..], 0);
        return new ListpackWriter(block, Listpack.HeaderBytes);
    }

    /// <summary>Creates a writer that appends to an existing listpack.</summary>
    public static ListpackWriter Continue(Span<byte> block) => new(block, BinaryPrimitives.ReadInt32LittleEndian(block) - 1);

    public void Write(ReadOnlySpan<byte> value)
    {
        _end += ListpackEntry.Write(_block[_end..], value);
        _added++;
    }

    public void Write(long number)
    {
        _end += ListpackEntry.Write(_block[_end..], number);
        _added++;
    }

    /// <summary>Completes the listpack by writing the terminator and updating the size and count in the header.</summary>
    public readonly void End()
    {
        _block[_end] = Listpack.EndMark;
        BinaryPrimitives.WriteInt32LittleEndian(_block, _end + 1);
        var count = BinaryPrimitives.ReadUInt16LittleEndian(_block[sizeof(int)..]);
        BinaryPrimitives.WriteUInt16LittleEndian(_block[sizeof(int)..], (ushort)Math.Min(Listpack.UnknownCount, count + _added));
    }
}
