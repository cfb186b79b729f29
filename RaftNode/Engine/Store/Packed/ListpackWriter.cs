using System.Buffers.Binary;

namespace RaftNode.Store.Packed;

/// <summary>Writes elements at the end of a listpack whose block has room for them.</summary>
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

    /// <summary>Begins a listpack in a block of unknown content.</summary>
    public static ListpackWriter Begin(Span<byte> block)
    {
        BinaryPrimitives.WriteUInt16LittleEndian(block[sizeof(int)..], 0);
        return new ListpackWriter(block, Listpack.HeaderBytes);
    }

    /// <summary>Goes on behind the last element of a listpack.</summary>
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

    /// <summary>Makes it a listpack again, with what was written.</summary>
    public readonly void End()
    {
        _block[_end] = Listpack.EndMark;
        BinaryPrimitives.WriteInt32LittleEndian(_block, _end + 1);
        var count = BinaryPrimitives.ReadUInt16LittleEndian(_block[sizeof(int)..]);
        BinaryPrimitives.WriteUInt16LittleEndian(_block[sizeof(int)..], (ushort)Math.Min(Listpack.UnknownCount, count + _added));
    }
}
