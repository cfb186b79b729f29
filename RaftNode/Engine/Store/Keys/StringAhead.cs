using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using RaftNode.Store.Memory;

namespace RaftNode.Store.Keys;

/// <summary>
/// A long string that is copied to where it will be stored before the command that stores it runs: little by little, so that others are
/// served in between. The command finds it there.
/// </summary>
internal sealed class StringAhead
{
    private ReadOnlyMemory<byte> _source;
    private Address _block;
    private int _room;
    private int _copied;

    /// <summary>Whether there is one.</summary>
    public bool IsBegun => !_block.IsNone;

    /// <summary>The memory that it takes, in bytes. It is no data yet, and no reason to refuse any.</summary>
    public int Bytes => IsBegun ? BlockBytes : 0;

    private int BlockBytes => _room + _source.Length;

    /// <summary>Begins with a string, in place of the one before it.</summary>
    /// <param name="source">The string, which stays where it is until <see cref="Clear"/>.</param>
    /// <param name="key">The key that is to have it.</param>
    public void Begin(ReadOnlyMemory<byte> source, ReadOnlySpan<byte> key)
    {
        Clear();
        _room = Entry.HeaderBytes + key.Length;
        _source = source;
        _block = Heap.Allocate(BlockBytes);
    }

    /// <summary>Copies up to so many more bytes of the string.</summary>
    /// <returns>Whether something is left.</returns>
    public bool Step(int bytes)
    {
        var count = Math.Min(bytes, _source.Length - _copied);
        _source.Span.Slice(_copied, count).CopyTo(_block.Span(BlockBytes)[(_room + _copied)..]);
        _copied += count;
        return _copied < _source.Length;
    }

    /// <summary>The block of an entry whose value is there already, or none: it is the caller's then.</summary>
    public Address Take(ReadOnlySpan<byte> key, ReadOnlySpan<byte> text)
    {
        if (!IsBegun || _copied < text.Length || text.Length != _source.Length || _room != Entry.HeaderBytes + key.Length
            || !Unsafe.AreSame(ref MemoryMarshal.GetReference(text), ref MemoryMarshal.GetReference(_source.Span)))
        {
            return Address.None;
        }

        var block = _block;
        Forget();
        return block;
    }

    /// <summary>Frees a string that no command has taken.</summary>
    public void Clear()
    {
        if (IsBegun)
        {
            Heap.Free(_block, BlockBytes);
            Forget();
        }
    }

    private void Forget() => (_block, _source, _copied) = (Address.None, default, 0);
}
