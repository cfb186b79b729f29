using System.Buffers.Text;
using RaftNode.Store.Numbers;

namespace RaftNode.Store.Packed;

/// <summary>An element of a small value: bytes, or a number that stands for its decimal digits.</summary>
internal readonly ref struct PackedElement
{
    /// <summary>The length of the buffer that <see cref="Text"/> needs to write a number, in bytes.</summary>
    public const int ScratchBytes = IntegerText.MaxBytes;

    private readonly ReadOnlySpan<byte> _bytes;

    public PackedElement(ReadOnlySpan<byte> bytes) => _bytes = bytes;

    public PackedElement(long number)
    {
        IsNumber = true;
        Number = number;
    }

    public bool IsNumber { get; }

    /// <summary>The element's value, where the element is a number.</summary>
    public long Number { get; }

    /// <summary>The element as bytes, those of a number in <paramref name="scratch"/>.</summary>
    public ReadOnlySpan<byte> Text(Span<byte> scratch)
    {
        if (!IsNumber)
        {
            return _bytes;
        }

        Utf8Formatter.TryFormat(Number, scratch, out var length);
        return scratch[..length];
    }

    /// <summary>Whether it is the same as a value whose number, if it is one, has been found already.</summary>
    public bool Is(ReadOnlySpan<byte> value, bool isNumber, long number) =>
        IsNumber ? isNumber && Number == number : !isNumber && _bytes.SequenceEqual(value);
}
