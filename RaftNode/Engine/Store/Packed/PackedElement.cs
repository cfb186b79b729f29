using System.Buffers.Text;
using RaftNode.Store.Numbers;

namespace RaftNode.Store.Packed;

/// <summary>
/// Represents an element of a compactly encoded value. The element is either a byte string or an integer that stands for its decimal form.
/// </summary>
internal readonly ref struct PackedElement
{
    /// <summary>The size of the buffer that <see cref="Text"/> needs to format an integer, in bytes.</summary>
    public const int ScratchBytes = IntegerText.MaxBytes;

    private readonly ReadOnlySpan<byte> _bytes;

    public PackedElement(ReadOnlySpan<byte> bytes) => _bytes = bytes;

    public PackedElement(long number)
    {
        IsNumber = true;
        Number = number;
    }

    public bool IsNumber { get; }

    /// <summary>Gets the integer value. This property is meaningful only if <see cref="IsNumber"/> is <see langword="true"/>.</summary>
    public long Number { get; }

    /// <summary>Returns the element as bytes. An integer is formatted into <paramref name="scratch"/>.</summary>
    public ReadOnlySpan<byte> Text(Span<byte> scratch)
    {
        if (!IsNumber)
        {
            return _bytes;
        }

        Utf8Formatter.TryFormat(Number, scratch, out var length);
        return scratch[..length];
    }

    /// <summary>
    /// Returns whether the element equals a value. The caller passes the result of parsing the value as an integer, so that it is parsed
    /// only once.
    /// </summary>
    public bool Matches(ReadOnlySpan<byte> value, bool isNumber, long number) =>
        IsNumber ? isNumber && Number == number : !isNumber && _bytes.SequenceEqual(value);
}
