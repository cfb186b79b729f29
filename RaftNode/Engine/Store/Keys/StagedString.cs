using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using RaftNode.Store.Memory;

namespace RaftNode.Store.Keys;

/// <summary>
/// Copies a large string into its final memory block before the command that stores it runs. The copy is done in chunks so that other
/// clients can be served in between.
/// </summary>
internal sealed class StagedString
{
    private ReadOnlyMemory<byte> _source;
    private Address _block;
    private int _valueOffset;
    private int _copied;

    /// <summary>Gets a value indicating whether a string is currently staged.</summary>
    public bool IsActive => !_block.IsNone;

    /// <summary>
    /// Gets the memory used by the staged string, in bytes. This memory isn't part of the data set yet, so it must not cause writes to be
    /// rejected.
    /// </summary>
    public int Bytes => IsActive ? BlockBytes : 0;

    private int BlockBytes => _valueOffset + _source.Length;

    /// <summary>Starts staging a string, discarding any previously staged string.</summary>
    /// <param name="source">The string to copy. The memory must remain valid until <see cref="Clear"/> is called.</param>
    /// <param name="key">The key under which the string will be stored.</param>
    public void Begin(ReadOnlyMemory<byte> source, ReadOnlySpan<byte> key)
    {
        Clear();
        _valueOffset = Entry.HeaderBytes + key.Length;
        _source = source;
        _block = Heap.Allocate(BlockBytes);
    }

    /// <summary>Copies the next chunk of the string, up to the given number of bytes.</summary>
    /// <returns><see langword="true"/> if more bytes remain to be copied.</returns>
    public bool Step(int bytes)
    {
        var count = Math.Min(bytes, _source.Length - _copied);
        _source.Span.Slice(_copied, count).CopyTo(_block.Span(BlockBytes)[(_valueOffset + _copied)..]);
        _copied += count;
        return _copied < _source.Length;
    }

    /// <summary>
    /// Transfers the staged block to the caller if it holds a complete copy of the given string. Otherwise, returns
    /// <see cref="Address.None"/>.
    /// </summary>
    public Address Take(ReadOnlySpan<byte> key, ReadOnlySpan<byte> text)
    {
        if (!IsActive || _copied < text.Length || text.Length != _source.Length || _valueOffset != Entry.HeaderBytes + key.Length
            || !Unsafe.AreSame(ref MemoryMarshal.GetReference(text), ref MemoryMarshal.GetReference(_source.Span)))
        {
            return Address.None;
        }

        var block = _block;
        Reset();
        return block;
    }

    /// <summary>Frees the staged string if no command has taken it.</summary>
    public void Clear()
    {
        if (IsActive)
        {
            Heap.Free(_block, BlockBytes);
            Reset();
        }
    }

    private void Reset() => (_block, _source, _copied) = (Address.None, default, 0);
}
